internal import KubeAccess
internal import KubeObject

/// A request as the spec of a SubjectAccessReview.
struct ReviewSpec {
  /// The form for match conditions, in which fields are present even if they are empty.
  let complete: JSONValue

  init(_ request: RequestAttributes) {
    let user = request.user
    var spec: JSONValue = [
      "user": .string(user.name), "groups": .strings(user.groups), "extra": user.json["extra"] ?? [:],
      "uid": .string(user.uid),
    ]
    if request.isResource {
      spec["resourceAttributes"] = Self.resourceAttributes(request)
    } else {
      spec["nonResourceAttributes"] = ["path": .string(request.path), "verb": .string(request.verb)]
    }
    complete = spec
  }

  /// The review that a webhook gets.
  func review(version: String) -> JSONValue {
    var spec = Self.withoutEmptyFields(complete)
    for key in ["resourceAttributes", "nonResourceAttributes"] {
      spec[key] = spec[key].map(Self.withoutEmptyFields)
    }
    if let labels = spec["resourceAttributes"]?["labelSelector"]?["requirements"]?.array {
      spec.set(
        "resourceAttributes", "labelSelector", "requirements", to: .array(labels.map(Self.withoutEmptyFields))
      )
    }
    if version == "v1beta1" { (spec["group"], spec["groups"]) = (spec["groups"], nil) }
    return [
      "kind": "SubjectAccessReview", "apiVersion": .string("authorization.k8s.io/" + version),
      "metadata": [:],
      "spec": spec, "status": ["allowed": false],
    ]
  }

  private static func withoutEmptyFields(_ object: JSONValue) -> JSONValue {
    let empty: [JSONValue] = ["", [], [:]]
    var result = object
    for (key, value) in object.object ?? JSONObject() where empty.contains(value) { result[key] = nil }
    return result
  }

  private static func resourceAttributes(_ request: RequestAttributes) -> JSONValue {
    var attributes: JSONValue = [
      "namespace": .string(request.namespace), "verb": .string(request.verb), "group": .string(request.group),
      "version": .string(request.version), "resource": .string(request.resource),
      "subresource": .string(request.subresource), "name": .string(request.name),
    ]
    let fields = request.fieldSelector.requirements.map {
      requirement($0.path, $0.isNegated ? "NotIn" : "In", [$0.value.text])
    }
    if !fields.isEmpty { attributes["fieldSelector"] = ["requirements": .array(fields)] }
    // Leaving out a requirement only makes the request look wider than it is (KEP-4601).
    let parsed = (try? LabelSelector.parse(request.labelSelector))?.requirements ?? []
    let labels = parsed.sorted { $0.key < $1.key }.compactMap { label in
      name(of: label.comparison).map { requirement(label.key, $0, label.values.sorted().map(\.text)) }
    }
    if !labels.isEmpty { attributes["labelSelector"] = ["requirements": .array(labels)] }
    return attributes
  }

  private static func requirement(_ key: String, _ comparison: String, _ values: [String]) -> JSONValue {
    ["key": .string(key), "operator": .string(comparison), "values": .strings(values)]
  }

  private static func name(of comparison: LabelRequirement.Operator) -> String? {
    switch comparison {
    case .equals, .isIn: "In"
    case .notEquals, .notIn: "NotIn"
    case .exists: "Exists"
    case .notExists: "DoesNotExist"
    case .greaterThan, .lessThan: nil
    }
  }
}
