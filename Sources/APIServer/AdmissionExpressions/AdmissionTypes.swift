internal import CEL

/// The types that the checker knows for `request`, `namespaceObject` and the results of mutations.
enum AdmissionTypes {
  private typealias Field = ObjectType.Field

  private static func object(_ name: String, strings: [String], _ others: [Field] = []) -> DeclaredType {
    .object("kubernetes." + name, strings.map { Field($0, .string) } + others)
  }

  static let request: CELType = {
    let kind = object("GroupVersionKind", strings: ["group", "version", "kind"])
    let resource = object("GroupVersionResource", strings: ["group", "version", "resource"])
    let user = object(
      "UserInfo", strings: ["username", "uid"],
      [Field("groups", .list(.string)), Field("extra", .map(.string, .list(.string)))])
    let others: [Field] = [
      Field("kind", kind), Field("requestKind", kind), Field("resource", resource),
      Field("requestResource", resource), Field("userInfo", user), Field("dryRun", .bool),
      Field("options", .dyn),
    ]
    let strings: [String] = ["subResource", "requestSubResource", "name", "namespace", "operation"]
    return object("AdmissionRequest", strings: strings, others).type
  }()

  static let namespace: CELType = {
    let (time, texts) = (DeclaredType(.timestamp), DeclaredType.map(.string, .string))
    let finalizers = Field("finalizers", .list(.string))
    let metadata = object(
      "NamespaceMetadata", strings: ["name", "generateName", "namespace", "UID", "resourceVersion"],
      [
        Field("labels", texts), Field("annotations", texts), Field("creationTimestamp", time),
        Field("deletionTimestamp", time), Field("deletionGracePeriodSeconds", .int),
        Field("generation", .int), finalizers,
      ])
    let condition = object(
      "NamespaceCondition", strings: ["status", "type", "message", "reason"],
      [Field("lastTransitionTime", time)])
    let status = object("NamespaceStatus", strings: ["phase"], [Field("conditions", .list(condition))])
    let spec = object("NamespaceSpec", strings: [], [finalizers])
    let parts: [Field] = [Field("metadata", metadata), Field("spec", spec), Field("status", status)]
    return object("Namespace", strings: [], parts).type
  }()

  static let jsonPatch: CELType = {
    let strings: [Field] = ["op", "path", "from"].map { Field($0, .string) }
    return DeclaredType.object("JSONPatch", strings + [Field("value", .dyn)]).type
  }()

  /// `Object`, `Object.spec` and so on have any field. Their schema is checked when the result is applied.
  static func openObject(_ name: String) -> CELType {
    .object(ObjectType(name, otherField: { Field($0, .dyn) }))
  }

  static func patchType(named name: String) -> CELType? {
    if name == jsonPatch.name { return jsonPatch }
    return name == "Object" || name.hasPrefix("Object.") ? openObject(name) : nil
  }

  /// The type of `variables.name`. As upstream, it keeps scalars, lists and maps, and all else is dynamic.
  static func variable(_ type: CELType) -> DeclaredType {
    switch type {
    case .list(let element): .list(variable(element))
    case .map(let key, let value): .map(variable(key), variable(value))
    case .null, .bool, .int, .uint, .double, .string, .bytes, .timestamp, .duration: DeclaredType(type)
    default: .dyn
    }
  }
}
