internal import CLibYAML

/// Builds a value from libyaml's events, and limits its depth and the expansion of aliases as they arrive.
///
/// libyaml 0.2.5 has no nesting limit of its own, and its time per token grows with the depth. It scans at most
/// 1,024 characters ahead of the last event, so the limits on the depth and on `totalDepth` bound that cost too.
///
/// Invariant: `weight` is about the length of the JSON that stands for all that was read, aliases written out.
struct YAMLReader {
  private enum Event {
    /// `isPlain`: it has neither quotes nor a tag, so its text decides its type.
    case scalar(String, isPlain: Bool, tag: String?, anchor: String?)
    case sequence(anchor: String?)
    case mapping(anchor: String?)
    case alias(String)
    case end
  }

  private struct Node {
    var value: JSONValue
    /// Levels of containers in it.
    var height = 0
  }

  private static let maxDuplicateKeys = 100
  /// Enough for 250,000 keys and values at a mean depth of 32.
  private static let maxTotalDepth = 1 << 23

  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let limits: JSONLimits
  private var anchors: [String: (node: Node, weight: Int)] = [:]
  private let isStrict: Bool
  private var weight = 0
  /// The sum of the depths of all nodes so far.
  private var totalDepth = 0
  private var line = 1
  private var itemLines: [Int] = []
  private var replacedKeys: [String: Int] = [:]
  private var duplicateKeys: [String] = []

  private init(_ parser: UnsafeMutablePointer<yaml_parser_t>, _ limits: JSONLimits, isStrict: Bool) {
    self.isStrict = isStrict
    self.parser = parser
    self.limits = limits
  }

  /// The first document; null where there is none.
  static func read(_ text: UnsafeBufferPointer<UInt8>, _ limits: JSONLimits, isStrict: Bool) throws(YAMLError)
    -> YAML.Document
  {
    var document = YAML.Document(value: .null)
    try withReader(of: text, limits, isStrict: isStrict) { reader throws(YAMLError) in
      document.value =
        try isStrict ? reader.onlyDocument() : reader.node(reader.next(), depth: 0)?.value ?? .null
      if !isStrict { document.duplicateKeys = reader.duplicateKeys }
    }
    return document
  }

  static func readAll(_ text: UnsafeBufferPointer<UInt8>, _ limits: JSONLimits) throws(YAMLError)
    -> [YAML.LocatedDocument]
  {
    var documents: [YAML.LocatedDocument] = []
    try withReader(of: text, limits, isStrict: false) { reader throws(YAMLError) in
      while case let event = try reader.next(), case let line = reader.line,
        let value = try reader.node(event, depth: 0)?.value
      {
        if !value.isNull {
          documents.append(
            .init(value: value, line: line, itemLines: reader.itemLines, replacedKeys: reader.replacedKeys))
        }
        (reader.itemLines, reader.replacedKeys, reader.totalDepth) = ([], [:], 0)
      }
    }
    return documents
  }

  private static func withReader(
    of text: UnsafeBufferPointer<UInt8>, _ limits: JSONLimits, isStrict: Bool,
    _ body: (inout YAMLReader) throws(YAMLError) -> Void
  ) throws(YAMLError) {
    guard let start = text.baseAddress else { return }
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    defer { parser.deallocate() }
    guard yaml_parser_initialize(parser) == 1 else { throw YAMLError(message: "yaml: out of memory") }
    defer { yaml_parser_delete(parser) }
    yaml_parser_set_input_string(parser, start, text.count)
    // The only one in which `YAML.document` can count directives.
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    var reader = YAMLReader(parser, limits, isStrict: isStrict)
    try body(&reader)
  }

  private mutating func onlyDocument() throws(YAMLError) -> JSONValue {
    var value = JSONValue.null
    while true {
      let event = try next()
      let start = line
      guard let document = try node(event, depth: 0)?.value else { return value }
      if value.isNull {
        value = document
      } else if !document.isNull {
        let problem =
          "line \(start): a second YAML document begins, but the file must have only one; merge them"
        throw YAMLError(message: problem, redacted: problem)
      }
    }
  }

  private func failure(_ why: String) -> YAMLError {
    YAMLError(
      message: "error converting YAML to JSON: yaml: line \(line): \(why)",
      redacted: "line \(line): is not valid YAML or JSON")
  }

  private mutating func next() throws(YAMLError) -> Event {
    func text(_ bytes: UnsafeMutablePointer<UInt8>?) -> String? { bytes.map { String(cString: $0) } }
    var event = yaml_event_t()
    guard yaml_parser_parse(parser, &event) == 1 else {
      line = parser.pointee.problem_mark.line + 1
      throw failure(parser.pointee.problem.map { String(cString: $0) } ?? "out of memory")
    }
    defer { yaml_event_delete(&event) }
    line = event.start_mark.line + 1
    switch event.type {
    case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_DOCUMENT_END_EVENT: return try next()
    case YAML_SCALAR_EVENT:
      let scalar = event.data.scalar
      return .scalar(
        String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self),
        isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE && scalar.tag == nil, tag: text(scalar.tag),
        anchor: text(scalar.anchor))
    case YAML_SEQUENCE_START_EVENT: return .sequence(anchor: text(event.data.sequence_start.anchor))
    case YAML_MAPPING_START_EVENT: return .mapping(anchor: text(event.data.mapping_start.anchor))
    case YAML_ALIAS_EVENT: return .alias(text(event.data.alias.anchor) ?? "")
    default: return .end
    }
  }

  /// The node that begins with the event; nil at the end of a container.
  private mutating func node(_ event: Event, depth: Int, isKey: Bool = false) throws(YAMLError) -> Node? {
    guard depth <= limits.maxDepth else { throw failure("exceeded max depth") }
    totalDepth += depth
    guard totalDepth <= Self.maxTotalDepth else { throw failure("too many deeply nested values; use JSON") }
    let before = weight
    let (node, anchor): (Node, String?)
    switch event {
    case .end: return nil
    case .scalar(let text, let isPlain, let tag, let name):
      weight += text.utf8.count
      (node, anchor) = (Node(value: try scalar(text, isPlain: isPlain, tag: tag, isKey: isKey)), name)
    case .sequence(let name): (node, anchor) = (try sequence(depth), name)
    case .mapping(let name): (node, anchor) = (try mapping(depth), name)
    case .alias(let name):
      guard let known = anchors[name] else { throw failure("unknown anchor '\(name)' referenced") }
      guard depth + known.node.height <= limits.maxDepth else { throw failure("exceeded max depth") }
      weight += known.weight
      guard weight <= limits.maxBytes else { throw failure("document contains excessive aliasing") }
      return known.node
    }
    weight += 6
    if let anchor { anchors[anchor] = (node, weight - before) }
    return node
  }

  private func scalar(_ text: String, isPlain: Bool, tag: String?, isKey: Bool) throws(YAMLError) -> JSONValue
  {
    if let tag {
      do { return try YAMLScalar.resolve(text, tag: tag) } catch { throw failure(error.message) }
    }
    guard isPlain else { return .string(text) }
    if let name = YAMLScalar.nonFinite(text) {
      guard isKey else { throw failure("json: unsupported value: \(text)") }
      return .string(name)
    }
    let value = YAMLScalar.resolve(text)
    // Kubernetes names a key that is a float by its nearest 32-bit value.
    guard isKey, case .number(let number) = value, YAMLScalar.integer(text) == nil,
      let float = Float(number.text)
    else { return value }
    return .string(float.isFinite ? YAMLScalar.floatText("\(float)") : float < 0 ? "-.inf" : ".inf")
  }

  private mutating func sequence(_ depth: Int) throws(YAMLError) -> Node {
    var items: [JSONValue] = []
    var height = 0
    while case let event = try next(), case let start = line, let item = try node(event, depth: depth + 1) {
      if depth == 1 { itemLines.append(start) }
      items.append(item.value)
      height = max(height, item.height)
    }
    return Node(value: .array(items), height: height + 1)
  }

  private mutating func mapping(_ depth: Int) throws(YAMLError) -> Node {
    var object = JSONObject()
    // To override a merged key is the purpose of a merge, so strict reading looks only at the keys that are written out.
    var written: Set<ExactText> = []
    var height = 0
    while case let keyEvent = try next(), let key = try node(keyEvent, depth: depth + 1, isKey: true) {
      let keyLine = line
      let event = try next()
      let valueLine = line
      guard let member = try node(event, depth: depth + 1) else { throw failure("a key has no value") }
      height = max(height, member.height)
      if case .scalar("<<", let isPlain, let tag, _) = keyEvent,
        isPlain || tag == YAMLScalar.tagPrefix + "merge"
      {
        if isStrict {
          let merged = (member.value.array ?? [member.value]).flatMap { $0.object?.keys ?? [] }
          if let name = merged.first(where: { object[$0] != nil }) {
            throw Self.repeated(name, line: keyLine)
          }
        }
        try merge(member.value, into: &object, line: valueLine)
      } else {
        let name = try name(of: key.value)
        if isStrict || depth == 0, !written.insert(ExactText(name)).inserted {
          if isStrict { throw Self.repeated(name, line: keyLine) }
          if replacedKeys[name] == nil, object[name] != member.value { replacedKeys[name] = keyLine }
        }
        if object.insert(name, member.value) { noteDuplicate(key.value, line: valueLine) }
      }
    }
    return Node(value: .object(object), height: height + 1)
  }

  /// As in Kubernetes, and unlike the YAML specification, a merge also replaces the keys that precede it.
  private mutating func merge(_ value: JSONValue, into object: inout JSONObject, line: Int) throws(YAMLError)
  {
    for source in (value.array ?? [value]).reversed() {
      guard let members = source.object else {
        throw failure("map merge requires map or sequence of maps as the value")
      }
      // Merges within merges copy the same members at each level.
      weight += members.count
      guard weight <= limits.maxBytes else { throw failure("document contains excessive aliasing") }
      for (name, member) in members where object.insert(name, member) {
        noteDuplicate(.string(name), line: line)
      }
    }
  }

  private static func repeated(_ key: String, line: Int) -> YAMLError {
    func problem(_ key: String) -> String { "line \(line): \(key) already set in map; give it only once" }
    let message = problem("key " + goQuoted(shortened(key)))
    return YAMLError(message: message, redacted: YAML.isFieldName(key) ? message : problem("key"))
  }

  private mutating func noteDuplicate(_ key: JSONValue, line: Int) {
    guard duplicateKeys.count < Self.maxDuplicateKeys else { return }
    let name = key.string.map { goQuoted(shortened($0)) } ?? key.text
    duplicateKeys.append("line \(line): key \(name) already set in map")
  }

  /// Keys are resolved like values and then become strings, so `on` is "true" and `0x10` is "16".
  private func name(of key: JSONValue) throws(YAMLError) -> String {
    switch key {
    case .string(let text): return text
    case .bool, .number: return key.text
    case .null, .array, .object: throw failure("invalid map key: it must be a string, a number or a boolean")
    }
  }
}
