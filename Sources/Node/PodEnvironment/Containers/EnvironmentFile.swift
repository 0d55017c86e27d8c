/// The file of a `fileKeyRef` (KEP-3721): lines of `NAME='VALUE'`, where a value may span lines, and comments.
package enum EnvironmentFile {
  static let maxBytes = 1 << 20

  /// Returns the first value of the key. An empty value counts as none. Errors never quote the file.
  package static func value(of key: String, in bytes: [UInt8]) throws(PodEnvironmentError) -> String? {
    let (newline, quote, comment) = (UInt8(ascii: "\n"), UInt8(ascii: "'"), UInt8(ascii: "#"))
    func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 || byte == 0x0D }
    var rest = bytes[...]
    func malformed(_ problem: String) -> PodEnvironmentError {
      PodEnvironmentError("line \(bytes[..<rest.startIndex].count { $0 == newline } + 1): \(problem)")
    }
    while true {
      rest = rest.drop { isBlank($0) || $0 == newline }
      guard let first = rest.first else { return nil }
      let line = rest.prefix { $0 != newline }
      if first == comment {
        rest = rest[line.endIndex...]
        continue
      }
      guard let equals = line.firstIndex(of: UInt8(ascii: "=")), let last = line[..<equals].last,
        !isBlank(last)
      else { throw malformed("expected a name, and '=' right after it") }
      let isWanted = line[..<equals].elementsEqual(key.utf8)
      let start = line[(equals + 1)...].first
      var value: ArraySlice<UInt8> = []
      // A shell reads `NAME= text` as an empty value.
      if start.map(isBlank) == true {
        rest = rest[line.endIndex...]
      } else {
        guard start == quote, let end = rest[(equals + 2)...].firstIndex(of: quote) else {
          throw malformed("the value must be enclosed in single quotes")
        }
        value = rest[(equals + 2)..<end]
        rest = rest[(end + 1)...].drop(while: isBlank)
        guard [nil, newline, comment].contains(rest.first) else {
          throw malformed("text after the closing quote")
        }
      }
      if isWanted { return value.isEmpty ? nil : String(decoding: value, as: UTF8.self) }
    }
  }
}
