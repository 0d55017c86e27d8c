internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import Timing

extension HandlerTable {
  /// The handler of a custom resource whose CRD is in the store and on its way to this server: who
  /// has made one may use it with the next request, at any replica. Upstream answers 404 meanwhile.
  ///
  /// Throws 404 where no CRD is going to serve it, and 503 where that takes half a minute.
  func waitForCRD(of name: GroupVersionResource) async throws(APIStatus) -> ResourceHandler {
    // A custom group is a domain.
    guard name.group.contains("."), let crdHandler = current.handler(CRDController.resource) else {
      throw .noSuchPath
    }
    let other = current.handler(name.groupResource)
    if let other, other.served.custom == nil { throw .noSuchPath }
    let key = ObjectScope(crdHandler.served, name: "\(name.resource).\(name.group)").key
    let handler = try await wait(upTo: .seconds(30)) {
      $0[name]
    } check: { () async throws(APIStatus) in
      guard let stored = try await crdHandler.registry.storage.get(key) else { throw .noSuchPath }
      let crd = try crdHandler.registry.codec.decode(stored, key: key)
      let conditions = crd.at("status", "conditions")?.array ?? []
      let isReconciled = conditions.contains { $0["type"] == "NamesAccepted" }
      if isReconciled, try !CRD(crd).served.contains(where: { $0.kind.version == name.version }) {
        throw .noSuchPath
      }
    }
    guard let handler else {
      throw .serviceUnavailable(
        "the CustomResourceDefinition of this resource is not served yet, please try again", retryAfter: 1)
    }
    return handler
  }

  /// Returns the first result of `find`, or nil at the timeout. `check` throws if there will be none. It is repeated
  /// ever more rarely, because a CRD that is deleted or refused while we wait need not change the table.
  func wait<Value: Sendable>(
    upTo timeout: Duration, for find: @escaping @Sendable (State) -> Value?,
    check: () async throws(APIStatus) -> Void
  ) async throws(APIStatus) -> Value? {
    let backoff = Backoff(initial: .milliseconds(50), maximum: .seconds(4))
    let deadline = ContinuousClock.now + timeout
    var pause = Duration.zero
    while !Task.isCancelled, .now < deadline {
      try await check()
      pause = min(backoff.delay(after: pause), deadline - .now)
      let value = try? await withTimeout(pause, throwing: CancellationError()) { await self.first(find) }
      if let value { return value }
    }
    return nil
  }
}
