internal import CYaml

/// Makes a value of libyaml's events. Yams' own tree has no bound on its depth or on what aliases stand for,
/// and neither can be told from the text without parsing it.
///
/// Invariant: `weight` is about the length of the JSON that stands for all that was read, aliases written out.
struct YAMLReader {
  private enum Event {
    case scalar(String, isPlain: Bool, anchor: String?)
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

  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let limits: JSONLimits
  private var anchors: [String: (node: Node, weight: Int)] = [:]
  private var weight = 0
  private var line = 1

  private init(_ parser: UnsafeMutablePointer<yaml_parser_t>, _ limits: JSONLimits) {
    self.parser = parser
    self.limits = limits
  }

  /// The first document; null where there is none.
  static func read(_ text: UnsafeBufferPointer<UInt8>, _ limits: JSONLimits) throws(YAMLError) -> JSONValue {
    guard let start = text.baseAddress else { return .null }
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    defer { parser.deallocate() }
    guard yaml_parser_initialize(parser) == 1 else { throw YAMLError(message: "yaml: out of memory") }
    defer { yaml_parser_delete(parser) }
    yaml_parser_set_input_string(parser, start, text.count)
    // The only one in which `YAML.parse` can count directives.
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    var reader = YAMLReader(parser, limits)
    return try reader.node(try reader.next(), depth: 0)?.value ?? .null
  }

  private func failure(_ why: String) -> YAMLError {
    YAMLError(message: "error converting YAML to JSON: yaml: line \(line): \(why)")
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
    case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT: return try next()
    case YAML_SCALAR_EVENT:
      let scalar = event.data.scalar
      return .scalar(
        String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self),
        isPlain: scalar.style == YAML_PLAIN_SCALAR_STYLE && text(scalar.tag) != "tag:yaml.org,2002:str",
        anchor: text(scalar.anchor))
    case YAML_SEQUENCE_START_EVENT: return .sequence(anchor: text(event.data.sequence_start.anchor))
    case YAML_MAPPING_START_EVENT: return .mapping(anchor: text(event.data.mapping_start.anchor))
    case YAML_ALIAS_EVENT: return .alias(text(event.data.alias.anchor) ?? "")
    default: return .end
    }
  }

  /// The node that begins with the event; nil at the end of a container.
  private mutating func node(_ event: Event, depth: Int) throws(YAMLError) -> Node? {
    guard depth <= limits.maxDepth else { throw failure("exceeded max depth") }
    let before = weight
    let (node, anchor): (Node, String?)
    switch event {
    case .end: return nil
    case .scalar(let text, let isPlain, let name):
      if isPlain, YAMLScalar.isUnspeakable(text) { throw failure("json: unsupported value: \(text)") }
      weight += text.utf8.count
      (node, anchor) = (Node(value: (isPlain ? YAMLScalar.resolve(text) : nil) ?? .string(text)), name)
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

  private mutating func sequence(_ depth: Int) throws(YAMLError) -> Node {
    var items: [JSONValue] = []
    var height = 0
    while let item = try node(try next(), depth: depth + 1) {
      items.append(item.value)
      height = max(height, item.height)
    }
    return Node(value: .array(items), height: height + 1)
  }

  private mutating func mapping(_ depth: Int) throws(YAMLError) -> Node {
    var object = JSONObject()
    var merged: [JSONValue] = []
    var height = 0
    while case let event = try next(), let key = try node(event, depth: depth + 1) {
      let name = try name(event, key.value)
      guard let member = try node(try next(), depth: depth + 1) else { throw failure("a key has no value") }
      height = max(height, member.height)
      if case .scalar("<<", isPlain: true, _) = event {
        merged += member.value.array ?? [member.value]
      } else if object.insert(name, member.value) {
        throw failure("key \(goQuoted(name)) already set in map")
      }
    }
    for source in merged.compactMap(\.object) {
      // Merges within merges copy the same members at each level.
      weight += source.count
      guard weight <= limits.maxBytes else { throw failure("document contains excessive aliasing") }
      for (name, value) in source where object[name] == nil { object.append(name, value) }
    }
    return Node(value: .object(object), height: height + 1)
  }

  /// A key is the text that stands there: `y` and `on` are names, where upstream makes "true" of them.
  private func name(_ event: Event, _ key: JSONValue) throws(YAMLError) -> String {
    if case .scalar(let text, _, _) = event { return text }
    guard let text = key.string else { throw failure("a mapping key is not a string") }
    return text
  }
}
