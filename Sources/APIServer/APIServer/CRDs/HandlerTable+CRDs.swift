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
    let backoff = Backoff(initial: .milliseconds(1), maximum: .milliseconds(250))
    let deadline = ContinuousClock.now + .seconds(30)
    var pause = Duration.zero
    while !Task.isCancelled, .now < deadline {
      guard let stored = try await crdHandler.registry.storage.get(key) else { throw .noSuchPath }
      let crd = try crdHandler.registry.codec.decode(stored, key: key)
      let conditions = crd.at("status", "conditions")?.array ?? []
      let isReconciled = conditions.contains { $0["type"] == "NamesAccepted" }
      if isReconciled,
        try !CRD(crd).served.contains(where: { $0.kind.version == name.version })
      {
        throw .noSuchPath
      }
      pause = backoff.delay(after: pause)
      try? await Task.sleep(for: pause)
      if let handler = current[name] { return handler }
    }
    throw .serviceUnavailable(
      "the CustomResourceDefinition of this resource is not served yet, please try again", retryAfter: 1)
  }
}
