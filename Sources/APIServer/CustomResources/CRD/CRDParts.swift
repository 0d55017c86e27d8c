internal import KubeObject
internal import ValidationCore

/// What a version of a custom resource has, or all versions have alike: schema, subresources, columns and
/// selectable fields.
struct CRDParts {
  private let values: JSONValue
  private let path: FieldPath
  private let schemaName: String
  /// The same place before an update: a schema that stays isn't looked at again.
  private let old: JSONValue?
  var hasStatus = false
  /// The schema that counts where there is none here.
  var commonSchema: JSONValue = .null

  init(_ values: JSONValue, _ path: FieldPath, schema: String, _ old: JSONValue?) {
    self.values = values
    self.path = path
    self.old = old
    schemaName = schema
  }

  private var schema: JSONValue { values.value(at: schemaName, "openAPIV3Schema") }

  func check(_ errors: inout FieldErrors) {
    let schemaPath = path.child(schemaName).child("openAPIV3Schema")
    if !schema.isNull, schema != old?.value(at: schemaName, "openAPIV3Schema") {
      CRDSchemaCheck.check(schema, schemaPath, hasStatus: hasStatus, &errors)
    }
    if let scale = values.optionalValue(at: "subresources", "scale") {
      checkScale(scale, path.child("subresources"), &errors)
    }
    for (index, column) in values.array(at: "additionalPrinterColumns").enumerated() {
      checkColumn(column, path.child("additionalPrinterColumns").index(index), &errors)
    }
    checkSelectable(&errors)
  }

  private func checkPath(_ text: String, _ path: FieldPath, _ errors: inout FieldErrors) -> Bool {
    if text.hasPrefix(".") { return true }
    errors.invalid(path, .string(text), "must be a simple json path starting with .")
    return false
  }

  private func checkScale(_ scale: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    for (key, part) in [("specReplicasPath", ".spec"), ("statusReplicasPath", ".status")] {
      let text = scale.string(at: key)
      let path = path.child("scale").child(key)
      if text.isEmpty {
        errors.required(path, "")
      } else if checkPath(text, path, &errors), !text.hasPrefix(part + ".") {
        errors.invalid(path, .string(text), "should be a json path under \(part)")
      }
    }
    let text = scale.string(at: "labelSelectorPath")
    let path = path.child("scale").child("labelSelectorPath")
    if !text.isEmpty, checkPath(text, path, &errors), !text.hasPrefix(".spec."), !text.hasPrefix(".status.") {
      errors.invalid(path, .string(text), "should be a json path under either .spec or .status")
    }
  }

  private func checkColumn(_ column: JSONValue, _ path: FieldPath, _ errors: inout FieldErrors) {
    if column.string(at: "name").isEmpty { errors.required(path.child("name"), "") }
    let types = ["boolean", "date", "integer", "number", "string"]
    let formats = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"]
    let type = column.string(at: "type")
    if type.isEmpty {
      errors.required(path.child("type"), "must be one of \(types.commaJoined())")
    } else if !types.contains(type) {
      errors.invalid(path.child("type"), .string(type), "must be one of \(types.commaJoined())")
    }
    let format = column.string(at: "format")
    if !format.isEmpty, !formats.contains(format) {
      errors.invalid(path.child("format"), .string(format), "must be one of \(formats.commaJoined())")
    }
    let text = column.string(at: "JSONPath")
    if text.isEmpty {
      errors.required(path.child("JSONPath"), "")
    } else {
      _ = checkPath(text, path.child("JSONPath"), &errors)
    }
  }

  private func checkSelectable(_ errors: inout FieldErrors) {
    let path = path.child("selectableFields")
    let fields = values.array(at: "selectableFields")
    let schema = schema.isNull ? commonSchema : schema
    var known: Set<ExactText> = []
    for (index, field) in fields.enumerated() {
      let path = path.index(index).child("jsonPath")
      let text = field.string(at: "jsonPath")
      if text.isEmpty {
        errors.required(path, "")
        continue
      }
      switch Self.type(at: text, in: schema) {
      case .failure(let problem): errors.invalid(path, .string(text), "is an invalid path: \(problem.text)")
      case .success(let type):
        if text == ".metadata" || text.hasPrefix(".metadata.") {
          errors.invalid(path, .string(text), "must not point to fields in metadata")
        }
        if !["string", "boolean", "integer"].contains(type) {
          errors.invalid(
            path, .string(text),
            "must point to a field of type string, boolean or integer. Enum string fields and strings with formats "
              + "are allowed.")
        }
        if !known.insert(ExactText(text)).inserted { errors.duplicate(path, .string(text)) }
      }
    }
    if known.count > 8, values.value(at: "selectableFields") != old?.value(at: "selectableFields") {
      errors.tooMany(path, known.count, 8)
    }
  }

  private struct Problem: Error {
    let text: String
  }

  /// The type of what `.spec.color` leads to; lists can't be gone into.
  private static func type(at text: String, in schema: JSONValue) -> Result<String, Problem> {
    var rest = Array(text.utf8)[...]
    /// A dot, a bracket, a quoted string, or the text up to the next dot or bracket.
    func token() -> String? {
      guard let first = rest.first else { return nil }
      var length = max(rest.prefix { !".[]".utf8.contains($0) }.count, 1)
      if first == UInt8(ascii: "'") {
        let inner = zip(rest, rest.dropFirst()).prefix { $1 != first || $0 == UInt8(ascii: "\\") }
        length = inner.count + 2
      }
      defer { rest = rest.dropFirst(length) }
      return String(decoding: rest.prefix(length), as: UTF8.self)
    }
    var schema = schema
    while let separator = token() {
      if separator == "[" { return .failure(Problem(text: "array notation is not allowed")) }
      guard separator == "." else { return .failure(Problem(text: "expected [ or . but got: \(separator)")) }
      guard let name = token() else { return .failure(Problem(text: "unexpected end of JSON path")) }
      guard
        let next = schema.object(at: "properties")[name] ?? schema.optionalValue(at: "additionalProperties")
      else {
        return .failure(Problem(text: "does not refer to a valid field"))
      }
      schema = next
    }
    return .success(schema.string(at: "type"))
  }
}
