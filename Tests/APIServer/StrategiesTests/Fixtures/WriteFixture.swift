import KubeObject
import KubePatch
import KubeSchema
import Strategies
import Testing
import ValidationCore

/// Takes objects of one kind, written as YAML flow mappings without the outer braces, through all pure steps of a
/// write: decoding, defaults, preparation and validation.
struct WriteFixture {
  struct Outcome {
    let object: JSONValue
    let errors: [FieldError]
    let warnings: [String]

    /// Each error as its field and reason, such as `spec.type Invalid`.
    var causes: [String] { errors.map { "\($0.path) \($0.kind.reason.replacing("FieldValue", with: ""))" } }
    var generation: Int64 { object.int64(at: "metadata", "generation") }
  }

  private let kind: GroupVersionKind

  init(_ kind: String, group: String = "", version: String = "v1") {
    self.kind = GroupVersionKind(group: group, version: version, kind: kind)
  }

  func create(_ yaml: String) throws -> Outcome {
    var object = try decoded(patched(["metadata": ["name": "a"]], yaml))
    var context = StrategyContext(now: try StrategyFixture.now(), kind: kind)
    context.generateUID = "uid"
    Preparation.create(&object, context)
    return Outcome(
      object: object, errors: Validation.create(object, isNamespaced: false, context),
      warnings: Strategy.of(kind).warnings(object, nil))
  }

  /// Applies a JSON merge patch to a stored object of generation 1.
  func update(_ stored: String, _ patch: String, subresource: String = "") throws -> Outcome {
    let metadata: JSONValue = ["name": "a", "uid": "uid", "resourceVersion": "1", "generation": 1]
    let old = try decoded(patched(["metadata": metadata], stored))
    var new = try decoded(patched(old, patch))
    let context = StrategyContext(now: try StrategyFixture.now(), kind: kind, subresource: subresource)
    Preparation.update(&new, old, context)
    return Outcome(
      object: new, errors: Validation.update(new, old, context),
      warnings: Strategy.of(kind).warnings(new, old))
  }

  private func patched(_ object: JSONValue, _ yaml: String) throws -> JSONValue {
    try MergePatch.apply(YAML.parse(Array("{\(yaml)}".utf8)), to: object)
  }

  private func decoded(_ object: JSONValue) throws -> JSONValue {
    var object = object
    let findings = try SchemaCheck.read(&object, as: kind, isWhole: true)
    #expect(findings.messages == [])
    Defaulting.apply(&object, as: kind)
    return object
  }
}
