import KubeObject
import KubeSchema
import Testing

@testable import CustomResources

/// Custom objects tried by a schema, or by a whole definition, written as JSON.
struct CustomTrial {
  let version: CustomVersion

  static func value(_ text: String) throws -> JSONValue { try JSONValue.parse(Array(text.utf8)) }

  static let moment = Timestamp(rfc3339: "2026-05-01T12:00:00Z") ?? Timestamp(seconds: 0)

  /// A kind whose `spec` has this schema.
  init(spec: String) throws {
    try self.init(root: #"{"type":"object","properties":{"spec":\#(spec)}}"#)
  }

  init(root: String) throws {
    version = CustomVersion(
      kind: GroupVersionKind(group: "x.io", version: "v1", kind: "Thing"),
      schema: StructuralSchema(try Self.value(root)), hasStatus: true, scale: nil)
  }

  private static func object(spec: JSONValue) -> JSONValue {
    [
      "apiVersion": "x.io/v1", "kind": "Thing",
      "metadata": ["name": "t", "namespace": "n", "uid": "u", "resourceVersion": "1"], "spec": spec,
    ]
  }

  /// What creating an object with this spec is refused for.
  func problems(_ spec: String) throws -> [String] {
    version.validateCreate(Self.object(spec: try Self.value(spec))).map(\.message)
  }

  /// What changing an object is refused for.
  func problems(from old: String, to new: String) throws -> [String] {
    let old = Self.object(spec: try Self.value(old))
    return version.validateUpdate(Self.object(spec: try Self.value(new)), old, subresource: "").map(\.message)
  }

  /// The spec as it is kept, and what was told of it.
  func read(_ spec: String) throws -> (spec: String, warnings: [String]) {
    var object = Self.object(spec: try Self.value(spec))
    let warnings = try version.prune(&object)
    version.applyDefaults(&object)
    return (object["spec"].map { String(decoding: $0.encodedSorted(), as: UTF8.self) } ?? "", warnings)
  }
}
