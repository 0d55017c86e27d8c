internal import Bytes
package import KubeSchema

/// Objects of built-in kinds in protobuf, by the tables of their types: proto2, fields by number, maps by key, as Go
/// writes them. Of what the JSON object leaves out only that is written which JSON from Go always has.
package enum Protobuf {
  static let maxDepth = 200

  /// A message without an envelope. Members that the type doesn't know are left out. Throws for a value that is not
  /// of its field's type.
  package static func encode(_ object: JSONValue, as type: TypeID) throws(CodecError) -> [UInt8] {
    var bytes = TextBuffer()
    try encode(object, as: type, into: &bytes)
    return bytes.array
  }

  static func encode(
    _ object: JSONValue, as type: TypeID, into bytes: inout TextBuffer
  ) throws(CodecError) {
    guard case .object(let members) = object else { throw CodecError("an object was expected") }
    try ProtobufEncoder(schema: .shared).message(members, type, &bytes, depth: 0)
  }
}

private struct ProtobufEncoder {
  let schema: Schema

  func message(
    _ object: JSONObject, _ type: TypeID, _ bytes: inout TextBuffer, depth: Int
  ) throws(CodecError) {
    let info = schema[type]
    // An object has few of its type's fields, so its keys are looked up in the type and not the reverse.
    let failure: CodecError? = withUnsafeTemporaryAllocation(of: Int.self, capacity: info.fields.count) {
      buffer in
      let positions = buffer.extracting(..<info.fields.count)
      positions.initialize(repeating: -1)
      for at in object.positions where !object.isGapOrNull(at: at) {
        if let index = info.fieldIndex(object.key(at: at)) { positions[index] = at }
      }
      do throws(CodecError) {
        try fields(object, positions, info, &bytes, depth: depth)
        return nil
      } catch {
        return error
      }
    }
    if let failure { throw failure }
  }

  /// - positions: for each of `info.fields`, its position in the object, or -1 if it is missing or null.
  private func fields(
    _ object: JSONObject, _ positions: UnsafeMutableBufferPointer<Int>, _ info: TypeInfo,
    _ bytes: inout TextBuffer, depth: Int
  ) throws(CodecError) {
    guard depth < Protobuf.maxDepth else { throw .nestedTooDeep }
    precondition(positions.count >= info.fields.count)
    let (known, alwaysWritten) = (info.fields, info.alwaysWritten)
    for wire in info.wire {
      switch wire.content {
      case .inlined(let inner, let first):
        try bytes.appendBlock(wire.number) { (bytes) throws(CodecError) in
          try fields(object, positions.extracting(first...), schema[inner], &bytes, depth: depth + 1)
        }
      case .field(let index):
        let at = positions[index]
        guard at >= 0 || alwaysWritten[index] else { continue }
        let field = known[index]
        guard let value = at >= 0 ? object.value(at: at) : zero(of: field) else { continue }
        do {
          try self.value(value, field.type, wire.number, &bytes, depth: depth)
        } catch {
          throw CodecError("\(field.name): \(error.message)")
        }
      }
    }
  }

  /// What is written for a missing field that JSON always has. It is read back as zero when it is left out, so it is
  /// written as that: an object has the same bytes before and after it was read.
  private func zero(of field: FieldInfo) -> JSONValue? {
    if field.isPointer { return nil }
    switch field.type {
    case .object: return .object(JSONObject())
    case .string, .boolean, .int32, .int64, .double: return ProtobufDecoder.zero(field.type)
    default: return nil
    }
  }

  private func value(
    _ value: JSONValue, _ type: ValueType, _ number: Int, _ bytes: inout TextBuffer, depth: Int
  ) throws(CodecError) {
    switch type {
    case .string: bytes.appendText(number, try text(value))
    case .boolean:
      guard let flag = value.bool else { throw mismatch("a boolean") }
      bytes.appendNumber(number, flag ? 1 : 0)
    case .int32, .int64:
      guard let integer = value.int64, Int32(exactly: integer) != nil || type == .int64 else {
        throw mismatch("an integer")
      }
      bytes.appendNumber(number, integer)
    case .double:
      guard let number64 = value.double else { throw mismatch("a number") }
      bytes.append(tag: number, wire: 1)
      for shift in stride(from: UInt64(0), to: 64, by: 8) {
        bytes.append(UInt8(truncatingIfNeeded: number64.bitPattern >> shift))
      }
    case .array(let element):
      guard case .array(let items) = value else { throw mismatch("a list") }
      for item in items { try self.value(item, element, number, &bytes, depth: depth) }
    case .map(let element):
      guard case .object(let members) = value else { throw mismatch("an object") }
      func entry(_ key: String, _ member: JSONValue) throws(CodecError) {
        try bytes.appendBlock(number) { (bytes) throws(CodecError) in
          bytes.appendText(1, key)
          try self.value(member, element, 2, &bytes, depth: depth)
        }
      }
      if members.isSorted {
        for (key, member) in members { try entry(key, member) }
      } else {
        for (key, member) in members.sorted() { try entry(key, member) }
      }
    case .object(let inner):
      var members = JSONObject()
      switch value {
      case .object(let object): members = object
      case .null: break
      default: throw mismatch("an object")
      }
      try bytes.appendBlock(number) { (bytes) throws(CodecError) in
        try message(members, inner, &bytes, depth: depth + 1)
      }
    case .bytes:
      let text = try text(value)
      try bytes.appendBlock(number) { (bytes) throws(CodecError) in
        var count: Int?
        bytes.append(atMost: Base64.maxDecodedCount(text.utf8.count)) { target in
          count = text.withBytes { Base64.decode(buffer: $0, .standard, into: target) }
          return count ?? 0
        }
        if count == nil { throw mismatch("base64") }
      }
    default:
      try bytes.appendBlock(number) { (bytes) throws(CodecError) in
        try special(value, type, &bytes, depth: depth)
      }
    }
  }

  /// The inside of a message that stands for a type of its own form.
  private func special(
    _ value: JSONValue, _ type: ValueType, _ bytes: inout TextBuffer, depth: Int
  ) throws(CodecError) {
    switch type {
    case .quantity:
      if case .number(let number) = value {
        bytes.appendText(1, number.text)
      } else {
        bytes.appendText(1, try text(value))
      }
    case .intOrString:
      let isText = value.string != nil
      guard isText || value.int64 != nil else { throw mismatch("an integer or a string") }
      bytes.appendNumber(1, isText ? 1 : 0)
      bytes.appendNumber(2, value.int64 ?? 0)
      bytes.appendText(3, value.string ?? "")
    case .time where value.isNull, .microTime where value.isNull: break
    case .time, .microTime:
      guard let time = Timestamp(rfc3339: try text(value)) else { throw mismatch("a time") }
      bytes.appendNumber(1, time.seconds)
      bytes.appendNumber(2, type == .time ? 0 : Int64(time.nanoseconds / 1000 * 1000))
    case .duration:
      guard let duration = GoDuration.parse(try text(value)) else { throw mismatch("a duration") }
      bytes.appendNumber(1, duration)
    case .rawExtension, .any, .fieldsV1: bytes.appendBlock(1) { value.write(into: &$0) }
    case .wrappedArray(let element): try self.value(value, .array(element), 1, &bytes, depth: depth)
    default: try schemaForm(value, type, &bytes, depth: depth)
    }
  }

  private func schemaForm(
    _ value: JSONValue, _ type: ValueType, _ bytes: inout TextBuffer, depth: Int
  ) throws(CodecError) {
    guard depth < Protobuf.maxDepth, let schemaType = ProtobufTypes.jsonSchema else { throw .nestedTooDeep }
    switch value {
    case .object:
      if type == .schemaOrBool { bytes.appendNumber(1, 1) }
      try self.value(value, .object(schemaType), type == .schemaOrBool ? 2 : 1, &bytes, depth: depth + 1)
    case .bool(let flag) where type == .schemaOrBool: bytes.appendNumber(1, flag ? 1 : 0)
    case .array(let items) where type != .schemaOrBool:
      let element: ValueType = type == .schemaOrArray ? .object(schemaType) : .string
      for item in items { try self.value(item, element, 2, &bytes, depth: depth + 1) }
    default: throw mismatch("a JSON schema")
    }
  }

  private func text(_ value: JSONValue) throws(CodecError) -> String {
    switch value {
    case .string(let text): return text
    case .null: return ""
    default: throw mismatch("a string")
    }
  }

  private func mismatch(_ expected: String) -> CodecError { CodecError("\(expected) was expected") }
}

enum ProtobufTypes {
  /// JSON schemas are the same message in both versions that definitions have.
  static let jsonSchema = Schema.shared.type(
    named: "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps")
}
