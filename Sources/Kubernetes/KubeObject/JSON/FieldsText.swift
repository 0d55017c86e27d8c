/// The text of a `fieldsV1`, which is a third of most objects.
enum FieldsText {
  /// Whether it is valid JSON of the usual form, and so can be copied into a response: ASCII, nothing but objects,
  /// no blanks, and no escape but that of a quote. Other valid JSON returns false.
  static func isPlain(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
    guard text.isASCII else { return false }
    var at = 0
    func take(_ mark: Unicode.Scalar) -> Bool {
      guard at < text.count, text[at] == UInt8(ascii: mark) else { return false }
      at += 1
      return true
    }
    var depth = 0
    while take("{"), depth < JSONLimits.stored.maxDepth {
      if take("}") {
        while depth > 0, take("}") { depth -= 1 }
        if depth == 0 { return at == text.count }
        guard take(",") else { return false }
      } else {
        depth += 1
      }
      guard take("\"") else { return false }
      at = JSONScanner.ordinaryEnd(text, at)
      while take("\\") {
        guard take("\"") else { return false }
        at = JSONScanner.ordinaryEnd(text, at)
      }
      guard take("\""), take(":") else { return false }
    }
    return false
  }
}
