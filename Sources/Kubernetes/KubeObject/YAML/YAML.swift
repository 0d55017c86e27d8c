internal import Yams

/// Why a text is no YAML that is taken.
package struct YAMLError: Error, Sendable, CustomStringConvertible {
  package let message: String
  package var description: String { message }
}

/// YAML as Kubernetes' tools read and write it: another spelling of JSON. The grammar is Yams' (libyaml's).
package enum YAML {
  /// libyaml holds each directive against all before it, and copies a directive's prefix for each tag.
  private static let maxDirectiveBytes = 1024

  /// The first document of a text in UTF-8; null for an empty one.
  package static func parse(_ bytes: [UInt8], limits: JSONLimits = .request) throws(YAMLError) -> JSONValue {
    guard bytes.count <= limits.maxBytes else {
      throw YAMLError(message: "the document is larger than \(limits.maxBytes) bytes")
    }
    // Programs apply JSON under YAML's name, with surrogate pairs that YAML doesn't have.
    if let tree = try? JSONTape(bytes, limits: limits).root.tree(), tree.duplicates.isEmpty {
      return withResolvedNumbers(tree.value)
    }
    let text = bytes.dropFirst(bytes.starts(with: "\u{FEFF}".utf8) ? 3 : 0)
    guard directiveBytes(text) <= maxDirectiveBytes else {
      throw YAMLError(message: "error converting YAML to JSON: yaml: too many %TAG directives")
    }
    return try text.withUnsafeBufferPointer { text throws(YAMLError) in try YAMLReader.read(text, limits) }
  }

  /// For YAML `1.0` and `1e3` are integers.
  private static func withResolvedNumbers(_ value: JSONValue) -> JSONValue {
    switch value {
    case .number(let number): return YAMLScalar.resolve(number.text) ?? value
    case .array(let items): return .array(items.map(withResolvedNumbers))
    case .object(var members):
      members.edit { _, member in
        member = withResolvedNumbers(member)
        return true
      }
      return .object(members)
    default: return value
    }
  }

  /// Of lines that begin with `%TAG`. Some of YAML's line breaks lie beyond ASCII, and no directive does.
  private static func directiveBytes(_ text: ArraySlice<UInt8>) -> Int {
    text.split { $0 == 0x0A || $0 == 0x0D || $0 >= 0x80 }
      .reduce(0) { $0 + ($1.starts(with: "%TAG".utf8) ? $1.count : 0) }
  }

  /// Keys sorted, two spaces a level, lists not indented, one line a text: as `kubectl get -o yaml` shows it.
  package static func write(_ value: JSONValue) throws(YAMLError) -> [UInt8] {
    do {
      let text = try Yams.serialize(
        node: node(value), indent: 2, width: -1, allowUnicode: true, sortKeys: true)
      return Array(text.utf8)
    } catch {
      throw YAMLError(message: "error converting JSON to YAML: \(error)")
    }
  }

  private static func node(_ value: JSONValue) -> Node {
    switch value {
    case .null: Node("null", Tag(.null), .plain)
    case .bool(let flag): Node(flag ? "true" : "false", Tag(.bool), .plain)
    case .number(let number): Node(number.text, Tag(number.int64 == nil ? .float : .int), .plain)
    case .string(let text): string(text)
    case .array(let items): Node(items.map(node), Tag(.seq), items.isEmpty ? .flow : .block)
    case .object(let object):
      Node(
        object.sorted().map { (string($0.key), node($0.value)) }, Tag(.map), object.isEmpty ? .flow : .block)
    }
  }

  /// Quoted where it would be read as something else; over several lines as it is.
  private static func string(_ text: String) -> Node {
    let style: Node.Scalar.Style
    if text.contains("\n") {
      style = .literal
    } else if let resolved = YAMLScalar.resolve(text), resolved.string == nil {
      style = .doubleQuoted
    } else if YAMLScalar.isUnspeakable(text) || text == "<<" || Timestamp(rfc3339: text) != nil
      || isDate(text)
    {
      style = .doubleQuoted
    } else {
      style = .any
    }
    return Node(text, Tag(.str), style)
  }

  /// `2001-01-01` is a time for YAML.
  private static func isDate(_ text: String) -> Bool {
    text.utf8.count == 10 && Timestamp(rfc3339: text + "T00:00:00Z") != nil
  }
}
