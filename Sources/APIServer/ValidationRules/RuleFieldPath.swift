internal import KubeObject

/// The `fieldPath` of a rule: steps of the forms `.name` and `['name']` through objects and maps.
enum RuleFieldPath {
  /// Returns the path as errors show it, or nil if it is empty, malformed or not in the schema.
  static func normalized(_ text: String, in schema: JSONValue) -> String? {
    var rest = Array(text.utf8)[...]
    var schema = schema
    var path = ""
    while !rest.isEmpty {
      guard let name = step(&rest) else { return nil }
      if let properties = schema["properties"]?.object, !properties.isEmpty {
        guard let inner = properties[name] else { return nil }
        path += path.isEmpty ? name : "." + name
        schema = inner
      } else {
        guard let inner = schema["additionalProperties"] else { return nil }
        path += "[\(name)]"
        schema = inner
      }
    }
    return path.isEmpty ? nil : path
  }

  private static let escapes = Dictionary(
    uniqueKeysWithValues: zip(#"abfnrtv'\"#.utf8, "\u{7}\u{8}\u{C}\n\r\t\u{B}'\\".utf8))

  private static func step(_ rest: inout ArraySlice<UInt8>) -> String? {
    if rest.first == UInt8(ascii: ".") {
      let name = rest.dropFirst().prefix { !".[]".utf8.contains($0) }
      rest = rest.dropFirst(name.count + 1)
      return name.isEmpty ? nil : String(decoding: name, as: UTF8.self)
    }
    guard rest.starts(with: "['".utf8) else { return nil }
    rest = rest.dropFirst(2)
    var name: [UInt8] = []
    while let byte = rest.popFirst(), byte != UInt8(ascii: "'") {
      guard let plain = byte == UInt8(ascii: "\\") ? rest.popFirst().flatMap({ escapes[$0] }) : byte else {
        return nil
      }
      name.append(plain)
    }
    return rest.popFirst() == UInt8(ascii: "]") ? String(decoding: name, as: UTF8.self) : nil
  }
}
