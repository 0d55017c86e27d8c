/// The names that rules use for properties (KEP-2876).
enum FieldNames {
  private static let reserved: Set<String> = [
    "true", "false", "null", "in", "as", "break", "const", "continue", "else", "for", "function", "if",
    "import",
    "let", "loop", "package", "namespace", "return", "var", "void", "while",
  ]

  /// Returns the escaped name first. A reserved word may also be written as it is. A property with other
  /// characters than letters, digits and `_.-/` has no name.
  static func names(of property: String) -> [String] {
    if reserved.contains(property) { return ["__\(property)__", property] }
    var rest = Array(property.utf8)[...]
    guard let first = rest.first, first &- 48 >= 10 else { return [] }
    var name: [UInt8] = []
    while let byte = rest.popFirst() {
      switch Unicode.Scalar(byte) {
      case "_" where rest.first == byte:
        rest.removeFirst()
        name += "__underscores__".utf8
      case ".": name += "__dot__".utf8
      case "-": name += "__dash__".utf8
      case "/": name += "__slash__".utf8
      case "_", "0"..."9", "a"..."z", "A"..."Z": name.append(byte)
      default: return []
      }
    }
    return [String(decoding: name, as: UTF8.self)]
  }
}
