internal import CLibYAML

/// Writes one YAML document through libyaml's emitter, which chooses the quotes and folds long lines.
struct YAMLEmitter {
  enum ScalarStyle {
    /// Plain if the syntax allows it, and quoted otherwise.
    case automatic
    case plain
    case doubleQuoted
    case literal
  }

  private let emitter: UnsafeMutablePointer<yaml_emitter_t>

  /// Returns the text of the document whose root node `body` emits. The emitter must not outlive `body`.
  static func document(_ body: (YAMLEmitter) throws(YAMLError) -> Void) throws(YAMLError) -> [UInt8] {
    let text = UnsafeMutablePointer<[UInt8]>.allocate(capacity: 1)
    text.initialize(to: [])
    defer { text.deinitialize(count: 1).deallocate() }
    let pointer = UnsafeMutablePointer<yaml_emitter_t>.allocate(capacity: 1)
    defer { pointer.deallocate() }
    guard yaml_emitter_initialize(pointer) == 1 else { throw failure("out of memory") }
    defer { yaml_emitter_delete(pointer) }
    yaml_emitter_set_output(
      pointer,
      { context, bytes, count in
        context?.assumingMemoryBound(to: [UInt8].self).pointee
          .append(contentsOf: UnsafeBufferPointer(start: bytes, count: count))
        return 1
      }, text)
    yaml_emitter_set_indent(pointer, 2)
    yaml_emitter_set_width(pointer, 80)
    yaml_emitter_set_unicode(pointer, 1)

    let emitter = YAMLEmitter(emitter: pointer)
    try emitter.emit { yaml_stream_start_event_initialize($0, YAML_UTF8_ENCODING) }
    try emitter.emit { yaml_document_start_event_initialize($0, nil, nil, nil, 1) }
    try body(emitter)
    try emitter.emit { yaml_document_end_event_initialize($0, 1) }
    try emitter.emit { yaml_stream_end_event_initialize($0) }
    return text.pointee
  }

  func scalar(_ text: String, style: ScalarStyle) throws(YAMLError) {
    guard let length = Int32(exactly: text.utf8.count) else { throw Self.failure("a string is too long") }
    let style =
      switch style {
      case .automatic: YAML_ANY_SCALAR_STYLE
      case .plain: YAML_PLAIN_SCALAR_STYLE
      case .doubleQuoted: YAML_DOUBLE_QUOTED_SCALAR_STYLE
      case .literal: YAML_LITERAL_SCALAR_STYLE
      }
    try emit { yaml_scalar_event_initialize($0, nil, nil, text, length, 1, 1, style) }
  }

  /// Begins a sequence in block style. libyaml writes an empty one as `[]`.
  func beginSequence() throws(YAMLError) {
    try emit { yaml_sequence_start_event_initialize($0, nil, nil, 1, YAML_BLOCK_SEQUENCE_STYLE) }
  }

  func endSequence() throws(YAMLError) {
    try emit { yaml_sequence_end_event_initialize($0) }
  }

  /// Begins a mapping in block style, whose keys and values then alternate. libyaml writes an empty one as `{}`.
  func beginMapping() throws(YAMLError) {
    try emit { yaml_mapping_start_event_initialize($0, nil, nil, 1, YAML_BLOCK_MAPPING_STYLE) }
  }

  func endMapping() throws(YAMLError) {
    try emit { yaml_mapping_end_event_initialize($0) }
  }

  /// The emitter takes ownership of the event, even if it fails.
  private func emit(_ initialize: (UnsafeMutablePointer<yaml_event_t>) -> Int32) throws(YAMLError) {
    var event = yaml_event_t()
    guard initialize(&event) == 1, yaml_emitter_emit(emitter, &event) == 1 else {
      throw Self.failure(emitter.pointee.problem.map { String(cString: $0) } ?? "out of memory")
    }
  }

  private static func failure(_ reason: String) -> YAMLError {
    YAMLError(message: "error converting JSON to YAML: \(reason)")
  }
}
