internal import Admission
internal import KubeDiscovery
internal import KubeObject
internal import KubeRules
internal import KubeSchema
internal import Web

/// What hangs below an object and is answered from the store. Those that lead to a node (`log`, `exec`, …)
/// are `Connecting`'s.
extension ResourceEndpoint {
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
    case "update": return try await replace(call, subresource: subresource.name)
    case "patch": return try await patch(call, subresource: subresource.name)
    default: throw .methodNotSupported(served.groupResource, call.info.verb)
    }
  }

  // MARK: Scale

  private func scale(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let form = try call.form(Offer(.objectAlone))
    let scope = scope(call.info, subresource: "scale")
    if call.info.verb == "get" {
      let object = try registry.codec.decode(try await registry.read(scope), key: scope.key)
      return try Self.answer(200, try registry.scale(object, scope), form)
    }
    let isPatch = call.info.verb == "patch"
    let bytes = try await call.body()
    let patch = isPatch ? try PatchBody(bytes, contentType: call.contentType, isBuiltIn: true) : nil
    let options = try WriteOptions(
      call.query, for: isPatch ? .patch : .update, isApply: patch?.form == .apply)
    var whole: JSONValue?
    if !isPatch {
      whole = try ReadBody.other(bytes, contentType: call.contentType, kind: ScaleConversion.kind)
      if whole == nil { throw .badRequest("a Scale was expected") }
    }
    let sent = whole
    let isApply = patch?.form == .apply && patch?.value.at("spec", "replicas") != nil
    let written = try await registry.updateScale(writeCall(call, options, "scale"), isApply: isApply) {
      (current) throws(APIStatus) in
      if let sent { return sent }
      guard let patch else { return current }
      var patched = try Self.patched(current, patch, scope)
      // What is no number must not be taken for zero.
      _ = try SchemaCheck.read(&patched, as: ScaleConversion.kind)
      return patched
    }
    return try Self.answer(200, try registry.scale(written.object, scope), form)
  }

  private static func patched(
    _ scale: JSONValue, _ patch: PatchBody, _ scope: ObjectScope
  ) throws(APIStatus) -> JSONValue {
    do throws(PatchError) {
      switch patch.form {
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

  func bind(_ call: APICall, name: String) async throws(APIStatus) -> WebResponse {
    let form = try call.form(Offer(.objectAlone))
    let options = try WriteOptions(call.query, for: .create)
    let kind = GroupVersionKind(group: "", version: "v1", kind: "Binding")
    guard var binding = try ReadBody.other(try await call.body(), contentType: call.contentType, kind: kind)
    else {
      throw .badRequest("a Binding was expected")
    }
    var write = writeCall(call, options, "binding")
    write.scope.name = name.isEmpty ? binding.name : name
    if !binding.name.isEmpty, binding.name != write.scope.name {
      throw .badRequest("name in URL does not match name in Binding object")
    }
    try await admit(&binding, write.scope, call, isDryRun: options.isDryRun)
    _ = try await registry.bind(binding, write)
    return try Self.answer(201, Self.success, form)
  }

  private func evict(_ call: APICall, _ budgets: any DisruptionBudgets) async throws(APIStatus) -> WebResponse
  {
    let form = try call.form(Offer(.objectAlone))
    let kind = GroupVersionKind(group: "policy", version: "v1", kind: "Eviction")
    var eviction =
      try ReadBody.other(try await call.body(), contentType: call.contentType, kind: kind)
      ?? ["metadata": ["name": .string(call.info.name)]]
    if !eviction.name.isEmpty, eviction.name != call.info.name {
      throw .badRequest("name in URL does not match name in Eviction object")
    }
    var options = try DeleteOptions(body: eviction["deleteOptions"] ?? [:], query: call.query)
    let dryRun = try WriteOptions(call.query, for: .create)
    options.isDryRun = options.isDryRun || dryRun.isDryRun
    try await admit(
      &eviction, scope(call.info, subresource: "eviction"), call, isDryRun: options.isDryRun)
    try await registry.evict(scope(call.info), options, user: call.user, budgets: budgets)
    return try Self.answer(201, Self.success, form)
  }

  /// What is created below an object, and never stored itself, is admitted as it is.
  func admit(
    _ object: inout JSONValue, _ scope: ObjectScope, _ call: APICall, isDryRun: Bool = false
  ) async throws(APIStatus) {
    let request = AdmissionRequest(
      operation: .create, scope: scope, user: call.user, isDryRun: isDryRun, old: nil)
    try await registry.environment.admission.mutate(&object, request)
    try await registry.environment.admission.validate(object, request)
  }

  static let success: JSONValue = [
    "kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "code": 201,
  ]

  static func answer(_ code: Int, _ object: JSONValue, _ form: AnswerForm) throws(APIStatus) -> WebResponse {
    Answer.body(code, contentType: form.contentType(stream: false), try AnswerEncoding.encode(object, form))
  }
}
