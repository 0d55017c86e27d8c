extension JSONValue {
  /// Returns bytes that two values share only if they differ in nothing but strings of two or more bytes outside of
  /// arrays. Returns nil if that takes more than about `limit` bytes.
  package func shape(limit: Int) -> [UInt8]? {
    var bytes = TextBuffer(capacity: 2048)
    return writeShape(into: &bytes, limit: limit, isInArray: false) ? bytes.array : nil
  }

  /// Each value has a tag for its type, and its length before its content.
  private func writeShape(into bytes: inout TextBuffer, limit: Int, isInArray: Bool) -> Bool {
    switch self {
    case .null: bytes.appendNumber(1, 0)
    case .bool(let flag): bytes.appendNumber(2, flag ? 1 : 0)
    case .number(let number): bytes.appendText(3, number.text)
    case .string(let text) where !isInArray && text.utf8.count > 1: bytes.appendNumber(4, 0)
    case .string(let text):
      guard text.utf8.count <= limit else { return false }
      bytes.appendText(5, text)
    case .array(let items):
      bytes.appendNumber(6, Int64(items.count))
      for item in items where !item.writeShape(into: &bytes, limit: limit, isInArray: true) { return false }
    case .object(let fields):
      bytes.appendNumber(7, Int64(fields.count))
      for (name, value) in fields {
        bytes.appendText(8, name)
        guard value.writeShape(into: &bytes, limit: limit, isInArray: isInArray) else { return false }
      }
    }
    return bytes.count <= limit
  }
}
