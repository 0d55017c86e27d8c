extension YAML {
  /// Writes a value as `kubectl get -o yaml` does: with sorted keys, two spaces a level, lists not indented, and
  /// long strings folded after 80 columns.
  package static func write(_ value: JSONValue) throws(YAMLError) -> [UInt8] {
    var text = try YAMLEmitter.document { emitter throws(YAMLError) in try emit(value, to: emitter) }
    // libyaml ends the document explicitly after a string with trailing line breaks. Kubernetes does not.
    if text.suffix(5).elementsEqual("\n...\n".utf8) { text.removeLast(4) }
    return text
  }

  private static func emit(_ value: JSONValue, to emitter: YAMLEmitter) throws(YAMLError) {
    switch value {
    case .null: try emitter.scalar("null", style: .plain)
    case .bool(let flag): try emitter.scalar(flag ? "true" : "false", style: .plain)
    case .number(let number): try emitter.scalar(numberText(number), style: .plain)
    case .string(let text): try emitter.scalar(text, style: style(of: text))
    case .array(let items):
      try emitter.beginSequence()
      for item in items { try emit(item, to: emitter) }
      try emitter.endSequence()
    case .object(let object):
      let members = object.map { (order: sortKey($0.key), member: $0) }
        .sorted { $0.order.lexicographicallyPrecedes($1.order) }
      try emitter.beginMapping()
      for (_, member) in members {
        try emitter.scalar(member.key, style: style(of: member.key))
        try emit(member.value, to: emitter)
      }
      try emitter.endMapping()
    }
  }

  private static func numberText(_ number: JSONNumber) -> String {
    if let integer = YAMLScalar.integer(number.text) { return integer }
    guard let value = number.double, value.isFinite else { return number.text }
    return YAMLScalar.floatText("\(value)")
  }

  private static func style(of text: String) -> YAMLEmitter.ScalarStyle {
    text.utf8.contains(0x0A) ? .literal : YAMLScalar.needsQuotes(text) ? .doubleQuoted : .automatic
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
