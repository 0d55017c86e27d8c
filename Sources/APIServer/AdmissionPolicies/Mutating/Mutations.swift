internal import AdmissionExpressions
internal import CEL
internal import KubeObject
internal import KubePatch

/// The mutations of a mutating admission policy (KEP-3962).
struct Mutations: PolicyRules {
  let mutations: [Mutation]
  let wantsReinvocation: Bool

  init(spec: JSONValue, _ compiler: AdmissionCompiler) {
    mutations = spec.array(at: "mutations").map { json in
      let isJSONPatch = json.string(at: "patchType") == "JSONPatch"
      let source = json.string(at: isJSONPatch ? "jsonPatch" : "applyConfiguration", "expression")
      return Mutation(
        isJSONPatch: isJSONPatch,
        expression: compiler.compile(source, as: isJSONPatch ? .jsonPatch : .applyConfiguration))
    }
    wantsReinvocation = spec.string(at: "reinvocationPolicy") == "IfNeeded"
  }

  var expressions: [AdmissionExpression] { mutations.map(\.expression) }
}

/// An expression whose value is a JSON patch, or a configuration that is merged as by server-side apply.
struct Mutation: Sendable {
  struct Failure: Error {
    let message: String
    var type = PolicyMetrics.ErrorType.invalid
  }

  /// No request could have made a larger object, and the store would refuse it.
  private static let maxBytes = 3 * 1024 * 1024

  let isJSONPatch: Bool
  let expression: AdmissionExpression

  /// Returns the object as the expression's value changes it.
  func apply(_ value: CELValue, to object: JSONValue, _ schema: any MergeSchema) throws(Failure) -> JSONValue
  {
    let json: JSONValue
    do { json = try value.json() } catch { throw Failure(message: "the result is not JSON: \(error)") }
    // The value shares what it repeats, so it may be far larger than its cost suggests.
    var room = Self.maxBytes
    guard Self.fits(json, in: &room, levels: JSONLimits.request.maxDepth) else {
      throw Failure(message: "the result is larger than \(Self.maxBytes) bytes, or nested too deeply")
    }
    guard isJSONPatch else {
      try Self.checkTypeNames(value, expected: "Object")
      return try Self.merge(json, into: object, schema)
    }
    for operation in (try? value.list?.elements()) ?? [] {
      guard let inner = try? operation.map?.value(for: .string("value")), let name = inner.map?.typeName
      else {
        continue
      }
      try Self.checkTypeNames(inner, expected: name)
    }
    do {
      return try JSONPatch.apply(json, to: object)
    } catch {
      // A `test` is how a patch makes itself conditional.
      guard error.fault == .testFailed else {
        throw Failure(message: "JSON Patch: \(error.message)")
      }
      return object
    }
  }

  private static func merge(
    _ configuration: JSONValue, into object: JSONValue, _ schema: any MergeSchema
  ) throws(Failure) -> JSONValue {
    var configuration = configuration
    for field in ["apiVersion", "kind"] { configuration[field] = nil }
    if let problem = ApplyTypeCheck.failure(in: configuration, schema) {
      throw Failure(
        message: "error applying patch: failed to convert patch object to typed object: \(problem)")
    }
    // Replacing one of these would drop the fields that the policy's author does not know of.
    let atomics = atomicPaths(in: configuration, schema, at: "")
    guard atomics.isEmpty else {
      throw Failure(
        message:
          "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: "
          + atomics.joined(separator: ", "))
    }
    return FieldMerge.merged(object, configuration, schema)
  }

  private static func atomicPaths(in value: JSONValue, _ schema: any MergeSchema, at path: String) -> [String]
  {
    var paths: [String] = []
    switch (value, schema.form) {
    case (.object, .leaf) where schema.valueKind == .object, (.array, .leaf), (.array, .object):
      paths = [path]
    default: break
    }
    for (name, member) in value.object ?? [:] where schema.names(name) {
      if let field = schema.field(name) { paths += atomicPaths(in: member, field, at: "\(path).\(name)") }
    }
    for (index, item) in (value.array ?? []).enumerated() where item.object != nil {
      paths += atomicPaths(in: item, schema.element, at: "\(path)[\(index)]")
    }
    return paths
  }

  /// The type of a constructed object must name its place, as `Object.spec` does for the field `spec` of `Object`.
  private static func checkTypeNames(_ value: CELValue, expected: String) throws(Failure) {
    let name = value.map?.typeName
    if let name, name != expected {
      throw Failure(
        message: "type mismatch: unexpected type name \(goQuoted(name)), expected \(goQuoted(expected)), "
          + "which matches field name path from root Object type")
    }
    for element in (try? value.list?.elements()) ?? [] { try checkTypeNames(element, expected: expected) }
    for entry in (try? value.map?.entries()) ?? [] where entry.value.map != nil || entry.value.list != nil {
      try checkTypeNames(entry.value, expected: name == nil ? expected : "\(expected).\(entry.key)")
    }
  }

  private static func fits(_ value: JSONValue, in room: inout Int, levels: Int) -> Bool {
    room -= 1 + (value.string?.utf8.count ?? 0)
    guard room >= 0, levels >= 0 else { return false }
    for item in value.array ?? [] where !fits(item, in: &room, levels: levels - 1) { return false }
    for (key, member) in value.object ?? [:] {
      room -= key.utf8.count
      if !fits(member, in: &room, levels: levels - 1) { return false }
    }
    return true
  }
}
