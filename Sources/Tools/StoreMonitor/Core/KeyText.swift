/// Keys as printable ASCII, whatever bytes they have.
enum KeyText {
  static func key(_ bytes: [UInt8]) -> String {
    bytes.map { byte in
      (0x20..<0x7F).contains(byte) && byte != UInt8(ascii: "\\")
        ? String(UnicodeScalar(byte)) : (byte < 16 ? "\\x0" : "\\x") + String(byte, radix: 16)
    }.joined()
  }

  /// Returns `key`, `prefix*`, `[from, to)` or `[from, ...)`.
  static func range(_ start: [UInt8], end: [UInt8]) -> String {
    if end.isEmpty { return key(start) }
    if end == [0] { return start.isEmpty || start == [0] ? "*" : "[\(key(start)), ...)" }
    if let last = start.last, last < 0xFF, end == Array(start.dropLast()) + [last + 1] {
      return key(start) + "*"
    }
    return "[\(key(start)), \(key(end)))"
  }
}
