internal import Admission
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import KubeStorage
internal import Registry

/// The verbs, for requests that are already authorized. Objects come and go in the version of the scope.
extension MemoryAPIServer {
  private static let success: JSONValue = ["kind": "Status", "apiVersion": "v1", "status": "Success"]

  func get(_ scope: ObjectScope) throws(APIStatus) -> JSONValue {
    guard let version = store.object(scope) else { throw scope.notFound() }
    if scope.subresource == "scale" { return try registry(scope.served).scale(version.json, scope) }
    return version.json(as: scope.served)
  }

  func list(_ items: [JSONValue], in scope: ObjectScope) -> JSONValue {
    [
      "apiVersion": .string(scope.served.kind.apiVersion), "kind": .string(scope.served.listKind),
      "metadata": ["resourceVersion": .string(String(store.revision))], "items": .array(items),
    ]
  }

  func create(_ body: JSONValue, _ scope: ObjectScope, user: UserInfo) throws(APIStatus) -> JSONValue {
    switch scope.subresource {
    case "": break
    case "binding": return try bind(body, scope, user: user)
    case "eviction": return try evict(body, scope, user: user)
    default: throw .methodNotSupported(scope.resource, "create \(scope.subresource)")
    }
    guard scope.served.isStored else { throw .methodNotSupported(scope.resource, "create") }
    let (registry, call, object) = (registry(scope.served), call(scope, user), try read(body, scope))
    return try respond(scope) { () async throws(APIStatus) in try await registry.create(object, call) }
  }

  func update(_ body: JSONValue, _ scope: ObjectScope, user: UserInfo) throws(APIStatus) -> JSONValue {
    if let renewed = renewLease(body, scope) { return renewed }
    let (registry, call) = (registry(scope.served), call(scope, user))
    if scope.subresource == "scale" {
      return try respond(scope) { () async throws(APIStatus) in
        try await registry.updateScale(call) { _ in body }
      }
    }
    let object = try read(body, scope)
    return try respond(scope) { () async throws(APIStatus) in try await registry.update(object, call) }
  }

  /// Most writes of a cluster renew a Lease. One that changes nothing but the renewal time skips the registry.
  private func renewLease(_ body: JSONValue, _ scope: ObjectScope) -> JSONValue? {
    guard fence == nil, scope.served.name.resource == "leases", let old = store.object(scope),
      let time = body.at("spec", "renewTime"), time != old.json.at("spec", "renewTime")
    else { return nil }
    var new = old.json
    new.set("spec", "renewTime", to: time)
    guard new["spec"] == body["spec"], new["metadata"] == body["metadata"] else { return nil }
    return store.replace(old, with: new).json
  }

  func patch(
    _ value: JSONValue, mediaType: String, _ scope: ObjectScope, user: UserInfo
  ) throws(APIStatus) -> JSONValue {
    guard let format = PatchBody.Format(rawValue: mediaType) else { throw .unsupportedMediaType(mediaType) }
    if format == .merge, scope.served.name.resource == "leases", let old = store.object(scope),
      let body = try? MergePatch.apply(value, to: old.json), let renewed = renewLease(body, scope)
    {
      return renewed
    }
    let (registry, call) = (registry(scope.served), call(scope, user, isPatch: true))
    guard scope.subresource == "scale" else {
      let patch = PatchBody(format: format, value: value)
      return try respond(scope) { () async throws(APIStatus) in try await registry.patch(patch, call) }
    }
    return try respond(scope) { () async throws(APIStatus) in
      try await registry.updateScale(call) { (scale) throws(APIStatus) in
        do throws(PatchError) {
          return format == .json
            ? try JSONPatch.apply(value, to: scale) : try MergePatch.apply(value, to: scale)
        } catch {
          throw error.status(scope.resource, scope.name)
        }
      }
    }
  }

  /// Returns the object if it still exists or is a pod, and a Status otherwise, much as the real server does.
  /// - options: a DeleteOptions object.
  func delete(_ scope: ObjectScope, options: JSONValue, user: UserInfo) throws(APIStatus) -> JSONValue {
    let (registry, options) = (registry(scope.served), deleteOptions(options))
    let deleted = try executor.run { () async throws(APIStatus) in
      try await registry.delete(scope, options, user: user)
    }
    guard let object = deleted.object, !deleted.isGone || scope.served.name.resource == "pods" else {
      var status = Self.success
      status["details"] = ["name": .string(scope.name), "uid": .string(deleted.object?.uid ?? "")]
      return status
    }
    return try registry.versioned(object, as: scope.served.kind)
  }

  func deleteCollection(
    _ scope: ObjectScope, _ selection: Selection, options: JSONValue, user: UserInfo
  ) throws(APIStatus) -> JSONValue {
    let selected = store.objects(in: scope).filter(selection.matches)
    for version in selected {
      _ = try delete(ObjectScope(scope.served, key: version.key.utf8), options: options, user: user)
    }
    return list(selected.map { $0.json(as: scope.served) }, in: scope)
  }

  private func bind(_ binding: JSONValue, _ scope: ObjectScope, user: UserInfo) throws(APIStatus) -> JSONValue
  {
    let (registry, call) = (registry(scope.served), call(scope, user))
    _ = try executor.run { () async throws(APIStatus) in
      try await registry.bind(try await Self.admit(binding, call, registry), call)
    }
    return Self.success
  }

  private func evict(_ body: JSONValue, _ scope: ObjectScope, user: UserInfo) throws(APIStatus) -> JSONValue {
    guard
      let served = BuiltInResources.resource(GroupResource(group: "policy", resource: "poddisruptionbudgets"))
    else { throw .noSuchPath }
    let budgets = MemoryBudgets(store: store, served: served, writer: registry(served))
    let (registry, call) = (registry(scope.served), call(scope, user))
    let options = deleteOptions(body["deleteOptions"] ?? [:])
    let pod = ObjectScope(scope.served, namespace: scope.namespace, name: scope.name)
    try executor.run { () async throws(APIStatus) in
      _ = try await Self.admit(body, call, registry)
      try await registry.evict(pod, options, user: user, budgets: budgets)
    }
    return Self.success
  }

  /// Admits a body that is posted to a subresource and never stored itself.
  private static func admit(
    _ body: JSONValue, _ call: WriteCall, _ registry: Registry
  ) async throws(APIStatus) -> JSONValue {
    var body = body
    let request = AdmissionRequest(
      operation: .create, scope: call.scope, user: call.user, isDryRun: false, old: nil, isNamedByPath: true)
    try await registry.environment.admission.mutate(&body, request)
    try await registry.environment.admission.validate(body, request)
    return body
  }

  private func call(_ scope: ObjectScope, _ user: UserInfo, isPatch: Bool = false) -> WriteCall {
    var options = WriteOptions()
    options.fieldValidation = .strict
    options.isPatch = isPatch
    options.isForced = true
    options.fence = fence
    return WriteCall(scope, options: options, user: user, manager: "test")
  }

  private func read(_ body: JSONValue, _ scope: ObjectScope) throws(APIStatus) -> JSONValue {
    var object = body
    var options = WriteOptions()
    options.fieldValidation = .strict
    try BodyCheck.checkKind(object, expected: scope.served.kind)
    _ = try BodyCheck.read(&object, served: scope.served, options)
    try BodyCheck.complete(&object, served: scope.served)
    return object
  }

  private func respond(
    _ scope: ObjectScope, _ write: @escaping @Sendable () async throws(APIStatus) -> WrittenObject
  ) throws(APIStatus) -> JSONValue {
    switch try executor.run(write).content {
    case .notStored(let object): return try registry(scope.served).versioned(object, as: scope.served.kind)
    case .stored(let stored):
      var written = ObjectScope(scope.served, key: stored.key)
      written.subresource = scope.subresource
      return try get(written)
    }
  }

  private func deleteOptions(_ body: JSONValue) -> DeleteOptions {
    var options = DeleteOptions()
    options.fence = fence
    options.gracePeriodSeconds = body["gracePeriodSeconds"]?.int64
    options.propagation = body["propagationPolicy"]?.string.flatMap { .init(rawValue: $0) }
    options.uid = body.at("preconditions", "uid")?.string
    options.resourceVersion = body.at("preconditions", "resourceVersion")?.string
    return options
  }
}
