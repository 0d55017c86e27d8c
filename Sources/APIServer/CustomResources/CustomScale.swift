package import KubeObject

/// Where a custom resource has what `kubectl scale` reads and writes (`spec.versions[*].subresources.scale`).
package struct CustomScale: Sendable {
  package let replicas: [String]
  package let statusReplicas: [String]
  package let selector: [String]?

  /// Of paths as definitions have them, `.spec.replicas`.
  package init?(replicas: String, statusReplicas: String, selector: String?) {
    func steps(_ path: String) -> [String]? {
      guard path.hasPrefix("."), path.utf8.count > 1 else { return nil }
      let steps = path.dropFirst().split(separator: ".", omittingEmptySubsequences: false).map(String.init)
      return steps.contains("") ? nil : steps
    }
    guard let replicas = steps(replicas), let statusReplicas = steps(statusReplicas) else { return nil }
    self.replicas = replicas
    self.statusReplicas = statusReplicas
    self.selector = selector.flatMap(steps)
  }

  static func value(at steps: [String], in object: JSONValue) -> JSONValue? {
    var value = object
    for step in steps {
      guard let next = value[step] else { return nil }
      value = next
    }
    return value
  }

  /// Validates the desired number of replicas.
  func specErrors(in object: JSONValue) -> [FieldError] { Self.countErrors(at: replicas, in: object) }

  func statusErrors(in object: JSONValue) -> [FieldError] {
    var errors = Self.countErrors(at: statusReplicas, in: object)
    if let selector, let value = Self.value(at: selector, in: object), value.string == nil {
      errors.append(Self.wrongType(at: selector, value, "string", shown: ""))
    }
    return errors
  }

  private static func countErrors(at steps: [String], in object: JSONValue) -> [FieldError] {
    guard let value = value(at: steps, in: object) else {
      for count in 1..<steps.count {
        guard let outer = Self.value(at: Array(steps[..<count]), in: object), !outer.isNull else { break }
        if outer.object == nil { return [wrongType(at: steps, outer, "map[string]interface{}", shown: 0)] }
      }
      return []
    }
    guard let count = value.int64 else { return [wrongType(at: steps, value, "int64", shown: 0)] }
    if count < 0 { return [.invalid(field(steps), value, "should be a non-negative integer")] }
    if count > Int64(Int32.max) {
      return [.invalid(field(steps), value, "should be less than or equal to \(Int32.max)")]
    }
    return []
  }

  private static func field(_ steps: [String]) -> FieldPath { FieldPath("." + steps.joined(separator: ".")) }

  private static func wrongType(
    at steps: [String], _ value: JSONValue, _ wanted: String, shown: JSONValue
  ) -> FieldError {
    let type =
      switch value {
      case .null: "<nil>"
      case .bool: "bool"
      case .number(let number): number.int64 == nil ? "float64" : "int64"
      case .string: "string"
      case .array: "[]interface {}"
      case .object: "map[string]interface {}"
      }
    let field = field(steps)
    let text = value.isNull ? "<nil>" : CustomColumn.text(of: value)
    return .invalid(
      field, shown, "\(field) accessor error: \(text) is of the type \(type), expected \(wanted)")
  }
}

extension CustomVersion {
  /// The scale of an object, without desired replicas where it has none; nil where the resource has no
  /// scale.
  package func scale(of object: JSONValue) -> JSONValue? {
    guard let scale else { return nil }
    var metadata = JSONObject()
    for name in ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"] {
      metadata[name] = object.at("metadata", name)
    }
    func count(_ steps: [String]) -> Int { CustomScale.value(at: steps, in: object)?.int ?? 0 }
    var spec = JSONObject()
    let replicas = count(scale.replicas)
    if replicas != 0 { spec["replicas"] = .number(JSONNumber(replicas)) }
    var status = JSONObject()
    status["replicas"] = .number(JSONNumber(count(scale.statusReplicas)))
    if let selector = scale.selector, let text = CustomScale.value(at: selector, in: object)?.string,
      !text.isEmpty
    {
      status["selector"] = .string(text)
    }
    return [
      "kind": "Scale", "apiVersion": "autoscaling/v1", "metadata": .object(metadata), "spec": .object(spec),
      "status": .object(status),
    ]
  }

  /// Whether the resource has a scale, and the object doesn't say how many replicas it wants.
  package func lacksReplicas(_ object: JSONValue) -> Bool {
    scale.map { CustomScale.value(at: $0.replicas, in: object) == nil } ?? false
  }

  /// For those who read a scale: throws where the object doesn't say how many replicas it wants.
  package func readScale(of object: JSONValue) throws(APIStatus) -> JSONValue? {
    if let scale, lacksReplicas(object) {
      throw .internalError(
        "the spec replicas field \"." + scale.replicas.joined(separator: ".") + "\" does not exist")
    }
    return scale(of: object)
  }

  /// Writes the replicas that a scale asks for into an object.
  package func apply(_ asked: JSONValue, to object: inout JSONValue) {
    guard let scale else { return }
    let replicas = asked.at("spec", "replicas")?.int ?? 0
    Self.set(.number(JSONNumber(replicas)), at: scale.replicas[...], in: &object)
    if !asked.resourceVersion.isEmpty {
      object.set("metadata", "resourceVersion", to: .string(asked.resourceVersion))
    }
  }

  private static func set(_ value: JSONValue, at steps: ArraySlice<String>, in object: inout JSONValue) {
    guard let first = steps.first else {
      object = value
      return
    }
    var inner = object[first] ?? .null
    set(value, at: steps.dropFirst(), in: &inner)
    object[first] = inner
  }
}
