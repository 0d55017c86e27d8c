internal import Bytes
package import KubeObject

extension CELValue {
  /// A view of JSON without a schema. A number is an int if it is written as one, and a double otherwise.
  package init(_ json: JSONValue) {
    switch json {
    case .null: self = .null
    case .bool(let value): self = .bool(value)
    case .number(let number): self = number.int64.map(Self.int) ?? .double(number.double ?? 0)
    case .string(let text): self = .string(text)
    case .array(let elements): self = .list(CELList(json: elements))
    case .object(let object): self = .map(CELMap(json: object))
    }
  }

  /// A view of JSON of a declared type. Only the top level is read now.
  package init(_ json: JSONValue, as declared: DeclaredType?) throws(EvaluationError) {
    if case .number(let number) = json, number.text.utf8.count > Limits.numberLength {
      throw .failed("invalid data, a number has more than \(Limits.numberLength) digits")
    }
    guard let declared else {
      self.init(json)
      return
    }
    switch (json, declared.type) {
    case (.null, _), (_, .dyn), (.bool, .bool), (.string, .string): self.init(json)
    case (.array(let elements), .list): self = .list(CELList(json: elements, as: declared))
    case (.object(let object), .map), (.object(let object), .object):
      self = .map(CELMap(json: object, as: declared))
    case (.number(let number), .double): self = .double(number.double ?? 0)
    case (.number(let number), .int):
      guard let value = number.int64 ?? number.double.flatMap({ Int64(exactly: $0) }) else {
        throw Self.mismatch(json, declared.type)
      }
      self = .int(value)
    case (.string(let text), .timestamp) where text.utf8.count > Limits.timeLength,
      (.string(let text), .duration) where text.utf8.count > Limits.timeLength:
      throw .failed("invalid data, a timestamp or duration has more than \(Limits.timeLength) bytes")
    case (.string(let text), .timestamp), (.string(let text), .duration), (.string(let text), .bytes):
      self =
        if let parse = declared.parse { try parse(text) } else { try Self.parse(text, as: declared.type) }
    default: throw Self.mismatch(json, declared.type)
    }
  }

  private static func parse(_ text: String, as type: CELType) throws(EvaluationError) -> CELValue {
    switch type {
    case .timestamp:
      if let time = Timestamp(rfc3339: text) ?? Timestamp(rfc3339: text + "T00:00:00Z") {
        return .timestamp(time)
      }
      throw .failed("Invalid date-time formatted string \(text)")
    case .duration:
      if let duration = GoDuration.parse(text) { return .duration(duration) }
      throw .failed("Invalid duration \(text)")
    default:
      if let bytes = Base64.decode(text.utf8) { return .bytes(bytes) }
      throw .failed("Invalid byte formatted string \(text)")
    }
  }

  private static func mismatch(_ json: JSONValue, _ type: CELType) -> EvaluationError {
    .failed("invalid data, expected \(type.name), got \(CELValue(json).typeName)")
  }

  /// The value as JSON. Bytes become base64, and timestamps and durations strings; a view returns what it shows.
  package func json() throws(EvaluationError) -> JSONValue {
    let work = Work()
    let result = try json(work)
    // Parts that are shared here are written out one by one later.
    var pending = [result]
    while let next = pending.popLast() {
      try work.add(1 + (next.string?.utf8.count ?? 0) / 4)
      if case .array(let elements) = next { pending += elements }
      if case .object(let object) = next { for (key, value) in object { pending += [.string(key), value] } }
    }
    return result
  }

  func json(_ work: Work) throws(EvaluationError) -> JSONValue {
    try work.add(4)
    try work.add(reading: self)
    switch self {
    case .list(let list):
      if case .json(let elements, _) = list.storage { return .array(elements) }
      var elements: [JSONValue] = []
      for element in try list.elements() { elements.append(try element.json(work)) }
      return .array(elements)
    case .map(let map):
      if case .json(let object, _) = map.storage { return .object(object) }
      var object = JSONObject()
      for entry in try map.entries() {
        guard let key = entry.key.string else {
          throw .failed("a key of type \(entry.key.typeName) has no JSON form")
        }
        try work.add(reading: entry.key)
        object[key] = try entry.value.json(work)
      }
      return .object(object)
    case .optional(let value?): return try value.json(work)
    default: return try scalarJSON()
    }
  }

  private func scalarJSON() throws(EvaluationError) -> JSONValue {
    switch self {
    case .null: .null
    case .bool(let value): .bool(value)
    case .int(let value): .number(JSONNumber(text: String(value)))
    case .uint(let value): .number(JSONNumber(text: String(value)))
    case .double(let value) where value.isFinite: .number(JSONNumber(value))
    case .string(let text): .string(text)
    case .bytes(let bytes): .string(Base64.encode(bytes))
    case .timestamp, .duration: .string(description)
    default: throw .failed("the value \(self) of type \(typeName) has no JSON form")
    }
  }
}
