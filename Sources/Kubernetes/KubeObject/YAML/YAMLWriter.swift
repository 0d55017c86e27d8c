internal import Yams

extension YAML {
  /// Writes a value as `kubectl get -o yaml` does: with sorted keys, two spaces a level, lists not indented, and
  /// long strings folded after 80 columns.
  package static func write(_ value: JSONValue) throws(YAMLError) -> [UInt8] {
    do {
      var text = Array(try Yams.serialize(node: node(value), indent: 2, width: 80, allowUnicode: true).utf8)
      // libyaml ends the document explicitly after a string with trailing line breaks. Kubernetes does not.
      if text.suffix(5).elementsEqual("\n...\n".utf8) { text.removeLast(4) }
      return text
    } catch {
      throw YAMLError(message: "error converting JSON to YAML: \(error)")
    }
  }

  private static func node(_ value: JSONValue) -> Node {
    switch value {
    case .null: return Node("null", Tag(.null), .plain)
    case .bool(let flag): return Node(flag ? "true" : "false", Tag(.bool), .plain)
    case .number(let number):
      if let integer = YAMLScalar.integer(number.text) { return Node(integer, Tag(.int), .plain) }
      guard let value = number.double, value.isFinite else { return Node(number.text, Tag(.float), .plain) }
      return Node(YAMLScalar.floatText("\(value)"), Tag(.float), .plain)
    case .string(let text): return string(text)
    case .array(let items): return Node(items.map(node), Tag(.seq), items.isEmpty ? .flow : .block)
    case .object(let object):
      let members = object.map { (order: sortKey($0.key), member: $0) }
        .sorted { $0.order.lexicographicallyPrecedes($1.order) }
      return Node(
        members.map { (string($0.member.key), node($0.member.value)) }, Tag(.map),
        object.isEmpty ? .flow : .block)
    }
  }

  private static func string(_ text: String) -> Node {
    let style: Node.Scalar.Style =
      text.utf8.contains(0x0A) ? .literal : YAMLScalar.needsQuotes(text) ? .doubleQuoted : .any
    return Node(text, Tag(.str), style)
  }

  /// Orders keys naturally: punctuation comes before numbers, and those before letters. Numbers compare by
  /// value, so `a2` precedes `a10`.
  private static func sortKey(_ key: String) -> [UInt32] {
    var order: [UInt32] = []
    var rest = key.unicodeScalars[...]
    while let scalar = rest.first {
      let digits = rest.prefix { ("0"..."9").contains($0) }
      if digits.isEmpty {
        order += [scalar.properties.isAlphabetic ? 2 : 0, scalar.value]
      } else {
        let significant = digits.drop { $0 == "0" }.map(\.value)
        order += [1, UInt32(significant.count)] + significant + [UInt32(digits.count)]
      }
      rest = rest.dropFirst(max(digits.count, 1))
    }
    return order
  }
}
