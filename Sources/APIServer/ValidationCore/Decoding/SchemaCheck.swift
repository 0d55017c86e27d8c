internal import Bytes
package import KubeObject
package import KubeSchema

/// Reads a request's object by the tables of types as upstream's decoder reads it into Go structs: fields
/// that the type doesn't know fall away and are reported, values of another type refuse the whole.
package enum SchemaCheck {
  /// What strict decoding has to say, in the words of warnings and errors alike: `unknown field "spec.foo"`.
  /// At most a hundred, as upstream.
  package struct Findings: Sendable {
    package private(set) var messages: [String] = []
    private var seen: Set<ExactText> = []
    private var count = 0

    var isFull: Bool { count >= 100 }

    mutating func add(_ message: String) {
      guard !isFull else { return }
      count += 1
      if seen.insert(ExactText(message)).inserted { messages.append(message) }
    }
  }

  /// Drops from the object what its type doesn't know, and the nulls that Go would not write. Throws 400 for
  /// a value of another type, in the decoder's words.
  /// - isWhole: it is left as it would come back
  ///   from the store: without zeros and empty lists that stand for nothing, with what is always there. Else
  ///   `tty: false` would count as a change.
  package static func read(
    _ object: inout JSONValue, as kind: GroupVersionKind, isWhole: Bool = false
  ) throws(APIStatus) -> Findings {
    var reader = SchemaReader()
    reader.isWhole = isWhole
    return try read(&object, as: kind, with: &reader)
  }

  /// The same for an applied configuration, which keeps its nulls: its manager owns those fields, and unsets them.
  package static func read(applied object: inout JSONValue, as kind: GroupVersionKind) throws(APIStatus) {
    var reader = SchemaReader()
    reader.keepsNulls = true
    _ = try read(&object, as: kind, with: &reader)
  }

  private static func read(
    _ object: inout JSONValue, as kind: GroupVersionKind, with reader: inout SchemaReader
  ) throws(APIStatus) -> Findings {
    guard let type = Schema.shared.type(of: kind) else { return reader.findings }
    do {
      try reader.object(&object, type)
    } catch {
      throw .badRequest(refusal(kind, error.message))
    }
    return reader.findings
  }

  private static func refusal(_ kind: GroupVersionKind, _ why: String) -> String {
    "\(kind.kind) in version \"\(kind.version)\" cannot be handled as a \(kind.kind): \(why)"
  }
}

/// A value that is not of its type's form; the message is that of Go's decoder.
package struct SchemaMismatch: Error {
  package let message: String
}

/// The walk over an object and its type. The path is kept in two forms, as the decoder's messages have it:
/// with indices for unknown fields, and by names alone for mismatches.
package struct SchemaReader {
  private enum Step {
    /// A map's keys are no fields: a mismatch names the map alone, an unknown field the key too.
    case name(String), key(String), index(Int)
  }

  package var findings = SchemaCheck.Findings()
  package var isWhole = false
  var keepsNulls = false
  private var path: [Step] = []
  /// The struct that is being read.
  private var owner: TypeInfo?

  private var indexedPath: String {
    var text = ""
    for step in path {
      switch step {
      case .name(let name), .key(let name): text += (text.isEmpty ? "" : ".") + shortened(name)
      case .index(let index): text += "[\(index)]"
      }
    }
    return text
  }

  private func mismatch(_ what: String, _ type: String) -> SchemaMismatch {
    var names: [String] = []
    for case .name(let name) in path { names.append(name) }
    if names.isEmpty {
      return SchemaMismatch(message: "json: cannot unmarshal \(what) into Go value of type \(type)")
    }
    let field = names.joined(separator: ".")
    let structName = GoTypes.shortName(owner?.name ?? "")
    return SchemaMismatch(
      message: "json: cannot unmarshal \(what) into Go struct field \(structName).\(field) of type \(type)")
  }

  package init() { path.reserveCapacity(8) }

  package mutating func object(_ value: inout JSONValue, _ type: TypeID) throws(SchemaMismatch) {
    let info = Schema.shared[type]
    guard case .object(var fields) = value else {
      throw mismatch(Self.name(of: value), GoTypes.name(of: .object(type)))
    }
    // Taken out, so that it is changed in place instead of copied. A body that is refused is not read again.
    value = .null
    let outer = owner
    owner = info
    try fields.edit { (key, child) throws(SchemaMismatch) -> Bool in
      path.append(.name(key))
      defer { path.removeLast() }
      guard let field = info.field(key) else {
        if !findings.isFull { findings.add("unknown field \"\(indexedPath)\"") }
        return false
      }
      if case .null = child {
        if case .array = field.type, field.isAlwaysWritten { return true }
        return keepsNulls
      }
      try self.value(&child, field.type)
      return !isWhole || !Self.standsForNothing(child, field)
    }
    for index in info.fields.indices where isWhole && info.alwaysWritten[index] {
      let field = info.fields[index]
      guard fields[field.name] == nil else { continue }
      var zero = GoTypes.zero(of: field.type)
      if case .object(let inner) = field.type { try object(&zero, inner) }
      if case .array = field.type { zero = .null }
      fields[field.name] = zero
    }
    value = .object(fields)
    owner = outer
  }

  private static func standsForNothing(_ value: JSONValue, _ field: FieldInfo) -> Bool {
    // An empty list of managers asks for them to be forgotten. An empty list of scaling policies is an error,
    // while a missing one gets the default.
    if case .array = field.type {
      return value.array?.isEmpty == true && field.name != "managedFields" && field.name != "policies"
    }
    if field.isPointer || field.isAlwaysWritten { return false }
    switch field.type {
    case .string, .bytes: return value.string?.isEmpty == true
    case .boolean: return value.bool == false
    case .int32, .int64: return value.int64 == 0
    case .map: return value.object?.isEmpty == true
    default: return false
    }
  }

  private mutating func value(_ value: inout JSONValue, _ type: ValueType) throws(SchemaMismatch) {
    switch type {
    case .object(let id): try object(&value, id)
    case .array(let element), .wrappedArray(let element): try array(&value, element, type)
    case .map(let element): try map(&value, element, type)
    case .any, .fieldsV1, .rawExtension: return
    case .schemaOrArray, .schemaOrBool, .schemaOrStrings:
      // Only schemas hold these.
      if value.object != nil, let id = Schema.shared.type(named: owner?.name ?? "") { try object(&value, id) }
    case .string:
      guard case .string = value else { throw mismatch(Self.name(of: value), "string") }
    case .boolean:
      if value.bool == nil { throw mismatch(Self.name(of: value), "bool") }
    case .int32, .int64, .double: try number(&value, type)
    default: try special(&value, type)
    }
  }

  private mutating func array(
    _ value: inout JSONValue, _ element: ValueType, _ type: ValueType
  ) throws(SchemaMismatch) {
    guard case .array(var items) = value else {
      throw mismatch(Self.name(of: value), GoTypes.name(of: type))
    }
    if case .string = element, items.allSatisfy({ $0.string != nil }) { return }
    value = .null
    for index in items.indices {
      path.append(.index(index))
      if items[index].isNull { items[index] = GoTypes.zero(of: element) }
      try self.value(&items[index], element)
      path.removeLast()
    }
    value = .array(items)
  }

  private mutating func map(
    _ value: inout JSONValue, _ element: ValueType, _ type: ValueType
  ) throws(SchemaMismatch) {
    guard case .object(var fields) = value else {
      throw mismatch(Self.name(of: value), GoTypes.name(of: type))
    }
    value = .null
    try fields.edit { (key, child) throws(SchemaMismatch) -> Bool in
      if case .string = element, case .string = child { return true }
      if keepsNulls, case .null = child { return true }
      path.append(.key(key))
      defer { path.removeLast() }
      if case .null = child { child = GoTypes.zero(of: element) }
      try self.value(&child, element)
      // Lists of resources know nothing finer than thousandths.
      if case .quantity = element, let text = child.string,
        let amount = Quantity(text), amount != amount.roundedToMilli
      {
        child = .string(amount.roundedToMilli.canonical)
      }
      return true
    }
    value = .object(fields)
  }

  private func number(_ value: inout JSONValue, _ type: ValueType) throws(SchemaMismatch) {
    guard case .number(let number) = value else {
      throw mismatch(Self.name(of: value), GoTypes.name(of: type))
    }
    switch type {
    case .int32:
      guard let integer = number.int64, Int32(exactly: integer) != nil else {
        throw mismatch("number \(number.text)", "int32")
      }
    case .int64:
      if number.int64 == nil { throw mismatch("number \(number.text)", "int64") }
    default:
      if number.double?.isFinite != true { throw mismatch("number \(number.text)", "float64") }
    }
  }

  /// The types that read themselves; their refusals name no field.
  private func special(_ value: inout JSONValue, _ type: ValueType) throws(SchemaMismatch) {
    switch type {
    case .quantity:
      let text: String
      switch value {
      case .string(let string): text = string
      case .number(let number): text = number.text
      default: throw SchemaMismatch(message: QuantityError.format.message)
      }
      do throws(QuantityError) {
        value = .string(try Quantity(decoding: text).canonical)
      } catch {
        throw SchemaMismatch(message: error.message)
      }
    case .intOrString:
      if value.string != nil { return }
      guard case .number(let number) = value else { throw plain(value, "int32") }
      guard let integer = number.int64, Int32(exactly: integer) != nil else {
        throw SchemaMismatch(
          message: "json: cannot unmarshal number \(number.text) into Go value of type int32")
      }
    case .time, .microTime:
      guard let text = value.string else { throw plain(value, "string") }
      let isMicro = if case .microTime = type { true } else { false }
      guard let time = Timestamp(rfc3339: text) else {
        throw SchemaMismatch(message: GoTypes.timeRefusal(text, micro: isMicro))
      }
      // However it was written: a moment has one form.
      value = .string(isMicro ? time.microText : time.text)
    case .duration:
      if value.string == nil { throw plain(value, "string") }
    case .bytes:
      guard let text = value.string else { throw mismatch(Self.name(of: value), "[]uint8") }
      guard Base64.byteCount(of: text) != nil else {
        throw SchemaMismatch(message: "illegal base64 data at input byte \(GoTypes.base64Fault(text))")
      }
    default: return
    }
  }

  private func plain(_ value: JSONValue, _ type: String) -> SchemaMismatch {
    SchemaMismatch(message: "json: cannot unmarshal \(Self.name(of: value)) into Go value of type \(type)")
  }

  private static func name(of value: JSONValue) -> String {
    switch value {
    case .null: "null"
    case .bool: "bool"
    case .number: "number"
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }
}
