internal import CLibYAML

/// Flattens a YAML mapping into its values. It reads libyaml's events, because no tree is needed, and expands no
/// aliases, so the result is never much larger than the text.
struct YAMLEntries {
  struct Entry {
    /// The keys that lead to the value, in lower case: etcd ignores their case.
    var keys: [String]
    /// The items of a list are joined by commas. Null is empty.
    var text: String
    var line: Int
    /// Whether an item of the list has a comma of its own.
    var hasCommaInItem = false
  }

  private enum Event {
    case scalar(String)
    case sequence, mapping, end
  }

  private static let maximumDepth = 4

  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let file: String
  private var line = 1
  private var entries: [Entry] = []

  private init(_ parser: UnsafeMutablePointer<yaml_parser_t>, file: String) {
    self.parser = parser
    self.file = file
  }

  /// Refuses a repeated key and a further document, because part of the file would have no effect.
  static func read(_ text: String, file: String) throws(EtcdFlagError) -> [Entry] {
    let bytes = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: text.utf8.count + 1)
    defer { bytes.deallocate() }
    _ = bytes.initialize(from: text.utf8)
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    defer { parser.deallocate() }
    guard yaml_parser_initialize(parser) == 1 else { throw EtcdFlagError(file, "out of memory.") }
    defer { yaml_parser_delete(parser) }
    yaml_parser_set_input_string(parser, bytes.baseAddress, text.utf8.count)
    var reader = YAMLEntries(parser, file: file)
    switch try reader.next() {
    case .mapping: try reader.readMapping(under: [])
    case .end, .scalar(""): break
    case .scalar, .sequence:
      throw reader.failure("is not a YAML mapping. Write one key on each line, such as name: a.")
    }
    try reader.readEmptyDocuments()
    return reader.entries
  }

  private mutating func readEmptyDocuments() throws(EtcdFlagError) {
    while true {
      switch try next() {
      case .end: return
      case .scalar(""): continue
      default: throw failure("begins a second YAML document. Merge it into the first.")
      }
    }
  }

  private func failure(_ problem: String) -> EtcdFlagError { EtcdFlagError("\(file):\(line)", problem) }

  private mutating func readMapping(under parents: [String]) throws(EtcdFlagError) {
    guard parents.count < Self.maximumDepth else { throw failure("is nested too deeply.") }
    var seen: [String: Int] = [:]
    while let key = try scalar() {
      guard key != "<<" else {
        throw failure("has a merge key, which is not supported. Write its keys in its place.")
      }
      if let first = seen.updateValue(line, forKey: key.lowercased()) {
        throw failure("repeats the key '\(key.prefix(100))' of line \(first). Keep one of the two.")
      }
      let (keys, line) = (parents + [key.lowercased()], line)
      switch try next() {
      case .mapping: try readMapping(under: keys)
      case .scalar(let text): entries.append(Entry(keys: keys, text: text, line: line))
      case .sequence:
        var items: [String] = []
        while let item = try scalar() { items.append(item) }
        entries.append(
          Entry(
            keys: keys, text: items.joined(separator: ","), line: line,
            hasCommaInItem: items.contains { $0.contains(",") }))
      case .end: throw failure("ends after a key.")
      }
    }
  }

  /// Returns nil at the end of the mapping or list.
  private mutating func scalar() throws(EtcdFlagError) -> String? {
    switch try next() {
    case .scalar(let text): return text
    case .end: return nil
    case .mapping, .sequence: throw failure("has a list or mapping in place of a plain value.")
    }
  }

  private mutating func next() throws(EtcdFlagError) -> Event {
    var event = yaml_event_t()
    guard yaml_parser_parse(parser, &event) == 1 else {
      line = parser.pointee.problem_mark.line + 1
      throw failure("invalid YAML: \(parser.pointee.problem.map { String(cString: $0) } ?? "out of memory").")
    }
    defer { yaml_event_delete(&event) }
    line = event.start_mark.line + 1
    switch event.type {
    case YAML_STREAM_START_EVENT, YAML_DOCUMENT_START_EVENT, YAML_DOCUMENT_END_EVENT: return try next()
    case YAML_SCALAR_EVENT:
      let scalar = event.data.scalar
      let text = String(
        decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
      let isNull = scalar.style == YAML_PLAIN_SCALAR_STYLE && ["~", "null", "Null", "NULL"].contains(text)
      return .scalar(isNull ? "" : text)
    case YAML_SEQUENCE_START_EVENT: return .sequence
    case YAML_MAPPING_START_EVENT: return .mapping
    case YAML_ALIAS_EVENT:
      throw failure("has an alias, which is not supported. Write the value in its place.")
    default: return .end
    }
  }
}
