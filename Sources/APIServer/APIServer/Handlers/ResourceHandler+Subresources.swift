internal import Catalog
internal import Conversions
internal import HTTP
internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import Registry

/// What hangs below an object and is answered from the store. Those that lead to a node (`log`, `exec`, …)
/// are `ForwardedConnections`'.
extension ResourceHandler {
  func subresource(
    _ subresource: ServedResource.Subresource, _ call: APICall, budgets: any DisruptionBudgets
  ) async throws(APIStatus) -> WebResponse {
    switch subresource.name {
    case "scale": return try await scale(call)
    case "binding": return try await bind(call, name: call.info.name)
    case "eviction": return try await evict(call, budgets)
    default: break
    }
    // The others are the object itself, of which each may write its part.
    switch call.info.verb {
    case "get": return try await get(call, subresource: subresource.name)
    case "update": return try await update(call, subresource: subresource.name)
    case "patch": return try await patch(call, subresource: subresource.name)
    default: throw .methodNotSupported(served.groupResource, call.info.verb)
    }
  }

  // MARK: Scale

  private func scale(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let format = try call.format(Offer(.one))
    let writer = try writer(format, call.query)
    let scope = scope(call.info, subresource: "scale")
    let (object, warnings) =
      switch call.info.verb {
      case "get": (try await registry.codec.load(try await registry.read(scope), key: scope.key), [String]())
      case "patch": try await patchScale(call, scope)
      default: try await updateScale(call)
      }
    let body = try writer.body(scale: try registry.scale(object, scope))
    return Responses.body(200, contentType: format.contentType(stream: false), body, warnings: warnings)
  }

  /// The workload as it was written, and the warnings.
  private func updateScale(_ call: APICall) async throws(APIStatus) -> (JSONValue, [String]) {
    let options = try WriteOptions(call.query, for: .update)
    guard let body = try await call.body(as: ScaleConversion.kind, options) else {
      throw .badRequest("the request body must be a Scale")
    }
    let written = try await registry.updateScale(writeCall(call, options, "scale")) { _ in body.object }
    return (try await written.converted(registry.codec), body.warnings)
  }

  private func patchScale(
    _ call: APICall, _ scope: ObjectScope
  ) async throws(APIStatus) -> (JSONValue, [String]) {
    let patch = try PatchBody(try await call.body(), contentType: call.contentType, isBuiltIn: true)
    let options = try WriteOptions(call.query, for: .patch, isApply: patch.format == .apply)
    let isApply = patch.format == .apply && patch.value.at("spec", "replicas") != nil
    let findings = PatchFindings()
    let written = try await registry.updateScale(writeCall(call, options, "scale"), isApply: isApply) {
      (current) throws(APIStatus) in
      var patched = try Self.patched(current, patch, scope)
      try findings.note(of: patch) { () throws(APIStatus) in
        try BodyCheck.read(&patched, as: ScaleConversion.kind, options, parsed: patch.findings)
      }
      return patched
    }
    return (try await written.converted(registry.codec), findings.messages)
  }

  private static func patched(
    _ scale: JSONValue, _ patch: PatchBody, _ scope: ObjectScope
  ) throws(APIStatus) -> JSONValue {
    do throws(PatchError) {
      switch patch.format {
      case .json: return try JSONPatch.apply(patch.value, to: scale)
      case .merge, .apply: return try MergePatch.apply(patch.value, to: scale)
      case .strategic:
        guard let type = Schema.shared.type(of: ScaleConversion.kind) else { return scale }
        return try StrategicMergePatch.apply(patch.value, to: scale, type: type)
      }
    } catch {
      throw error.status(scope.resource, scope.name)
    }
  }

  // MARK: Pods

  /// - addressed: the handler of `bindings`, if the request went there and not to a pod's subresource.
  func bind(_ call: APICall, name: String, addressed: ResourceHandler? = nil) async throws(APIStatus)
    -> WebResponse
  {
    let format = try call.format(Offer(.objectAlone))
    let options = try WriteOptions(call.query, for: .create)
    let kind = GroupVersionKind(group: "", version: "v1", kind: "Binding")
    guard let body = try await call.body(as: kind, options) else {
      throw .badRequest("the request body must be a Binding")
    }
    var binding = body.object
    let write = writeCall(call, options, "binding")
    var scope = write.scope
    scope.name = name.isEmpty ? binding.name : name
    if !binding.name.isEmpty, binding.name != scope.name {
      throw .badRequest("name in URL does not match name in Binding object")
    }
    try binding.place(in: scope.namespace)
    let seen = addressed.map { ObjectScope($0.served, namespace: scope.namespace, name: scope.name) }
    try await registry.admit(&binding, write.with(seen ?? scope))
    _ = try await registry.bind(binding, write.with(scope))
    return try Self.respond(201, Self.success, format, warnings: body.warnings)
  }

  private func evict(_ call: APICall, _ budgets: any DisruptionBudgets) async throws(APIStatus) -> WebResponse
  {
    let format = try call.format(Offer(.objectAlone))
    let kind = GroupVersionKind(group: "policy", version: "v1", kind: "Eviction")
    var creation = try WriteOptions(call.query, for: .create)
    let body = try await call.body(as: kind, creation)
    var eviction = body?.object ?? [:]
    guard eviction.name == call.info.name else {
      throw .badRequest("name in URL does not match name in Eviction object")
    }
    try eviction.place(in: call.info.namespace)
    creation.isDryRun = creation.isDryRun || !eviction.array(at: "deleteOptions", "dryRun").isEmpty
    try await registry.admit(&eviction, writeCall(call, creation, "eviction"))
    var options = try DeleteOptions(body: eviction["deleteOptions"] ?? [:], of: call)
    options.isDryRun = options.isDryRun || creation.isDryRun
    try await registry.evict(scope(call.info), options, user: call.user, budgets: budgets)
    return try Self.respond(201, Self.success, format, warnings: body?.warnings ?? [])
  }

  static let success: JSONValue = [
    "kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "code": 201,
  ]

  static func respond(
    _ code: Int, _ object: JSONValue, _ format: ResponseFormat, warnings: [String] = []
  ) throws(APIStatus) -> WebResponse {
    let body = try ResponseEncoding.encode(object, format)
    return Responses.body(code, contentType: format.contentType(stream: false), body, warnings: warnings)
  }
}
