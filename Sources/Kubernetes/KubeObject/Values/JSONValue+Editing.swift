/// In-place edits of single fields, as defaulting and conversion need them.
extension JSONValue {
  /// Sets the field if it is missing or null.
  package mutating func setDefault(_ name: String, _ value: @autoclosure () -> JSONValue) {
    if let present = self[name], !present.isNull { return }
    self[name] = value()
  }

  /// Sets the field if it is missing, null or the empty string: the default of a Go string that is not a pointer.
  package mutating func setDefaultIfEmpty(_ name: String, _ value: String) {
    if let present = self[name]?.string, !present.isEmpty { return }
    self[name] = .string(value)
  }

  /// Changes each element of an array in place. Does nothing if the field is not an array.
  package mutating func updateEach(_ name: String, _ body: (inout JSONValue) -> Void) {
    guard let at = position(of: name, where: { if case .array = $0 { true } else { false } }) else { return }
    updateField(at: at) { field in
      var elements = field.array ?? []
      field = .null
      for index in elements.indices { body(&elements[index]) }
      field = .array(elements)
    }
  }

  /// Changes the field in place, unless it is missing or null.
  package mutating func updateIfPresent(_ name: String, _ body: (inout JSONValue) -> Void) {
    guard let at = position(of: name, where: { if case .null = $0 { false } else { true } }) else { return }
    updateField(at: at, body)
  }

  package static func integer(_ value: Int64) -> JSONValue { .number(JSONNumber(Int(value))) }

  package static func strings(_ values: [String]) -> JSONValue { .array(values.map { .string($0) }) }
}
