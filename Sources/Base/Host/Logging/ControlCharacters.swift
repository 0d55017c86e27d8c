extension String {
  /// This text with escapes such as `\n` and `\u001b` in place of all characters that end a line, control a
  /// terminal or reorder the display. Whoever chose the text cannot forge other output with it.
  package var escapingControlCharacters: String { escaped(forJSON: false) }

  /// This text as a JSON string (RFC 8259, section 7), with the same characters escaped.
  var quotedAsJSON: String { "\"\(escaped(forJSON: true))\"" }

  /// Works on scalars, because `\r\n` is a single `Character` that equals neither of its parts.
  private func escaped(forJSON: Bool) -> String {
    var result = ""
    for scalar in unicodeScalars {
      switch scalar.value {
      case 0x22 where forJSON: result += "\\\""
      case 0x5C where forJSON: result += "\\\\"
      case 0x0A: result += "\\n"
      case 0x0D: result += "\\r"
      case 0x09: result += "\\t"
      // C0, DEL and C1; the line and paragraph separators; the bidirectional overrides and isolates.
      case 0..<0x20, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069:
        let digits = String(scalar.value, radix: 16)
        result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: result.unicodeScalars.append(scalar)
      }
    }
    return result
  }
}
