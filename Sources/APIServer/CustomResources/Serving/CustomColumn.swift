internal import KubeObject
internal import KubeSchema
internal import Printers

/// A column of `kubectl get`, and where its value is.
struct CustomColumn: Sendable {
  let info: ColumnInfo
  let query: JSONPath

  static let name = ColumnInfo(
    name: "Name", type: "string", format: "name", priority: 0,
    description: "The name of the object, unique within its namespace.")

  /// What a definition has in `additionalPrinterColumns`; the age alone where it has none. Those behind one
  /// that can't be understood fall away with it, as upstream.
  static func all(_ columns: [JSONValue]) -> [CustomColumn] {
    guard !columns.isEmpty else {
      return all([
        [
          "name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp",
          "description": "The time since the object was created.",
        ]
      ])
    }
    var result: [CustomColumn] = []
    for column in columns {
      let path = column["jsonPath"]?.string ?? ""
      guard let query = JSONPath(path) else { break }
      let description = column["description"]?.string ?? ""
      let info = ColumnInfo(
        name: column["name"]?.string ?? "", type: column["type"]?.string ?? "",
        format: column["format"]?.string ?? "", priority: column["priority"]?.int ?? 0,
        description: description.isEmpty
          ? "Custom resource definition column (in JSONPath format): \(path)" : description)
      result.append(CustomColumn(info: info, query: query))
    }
    return result
  }

  /// Null where the object has nothing, or something of another type.
  func cell(of object: JSONValue, now: Timestamp) -> JSONValue {
    guard let value = query.values(in: object).first else { return .null }
    switch info.type {
    case "string": return .string(Self.text(of: value))
    case "integer":
      if let integer = value.int64 { return .number(JSONNumber(Int(integer))) }
      return value.double.flatMap { Int(exactly: $0.rounded(.towardZero)) }.map { .number(JSONNumber($0)) }
        ?? .null
    case "number": return value.double == nil ? .null : value
    case "boolean": return value.bool == nil ? .null : value
    case "date":
      guard let text = value.string else { return .null }
      if text.isEmpty || text == "null" { return "<unknown>" }
      guard let moment = Timestamp(rfc3339: text) else { return "<invalid>" }
      return .string(HumanDuration.text(from: moment, to: now))
    default: return .null
    }
  }

  static func text(of value: JSONValue) -> String {
    switch value {
    case .null: "<no value>"
    case .bool(let flag): flag ? "true" : "false"
    case .number(let number): GoText.number(number)
    case .string(let text): text
    case .array, .object: GoText.json(value)
    }
  }
}
