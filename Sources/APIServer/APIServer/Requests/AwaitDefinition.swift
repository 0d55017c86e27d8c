internal import CustomResources
internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema

extension EndpointTable {
  /// The endpoint of a custom resource whose definition is in the store and on its way to this replica: who
  /// has made one may use it with the next request, at any replica. Upstream answers 404 meanwhile.
  ///
  /// Throws 404 where no definition is going to serve it, and 503 where that takes seconds.
  func awaitDefinition(of name: GroupVersionResource) async throws(APIStatus) -> ResourceEndpoint {
    // A custom group is a domain.
    guard name.group.contains("."), let definitions = current.endpoint(DefinitionKeeper.resource) else {
      throw .noSuchPath
    }
    let other = current.endpoint(name.groupResource)
    if let other, other.served.custom == nil { throw .noSuchPath }
    let key = ObjectScope(definitions.served, name: "\(name.resource).\(name.group)").key
    for attempt in 0..<12 where !Task.isCancelled {
      guard let kept = try await definitions.registry.keeper.current(key) else { throw .noSuchPath }
      let definition = try definitions.registry.codec.decode(kept, key: key)
      let conditions = definition.at("status", "conditions")?.array ?? []
      let isSettled = conditions.contains { $0["type"] == "NamesAccepted" }
      if isSettled,
        try !CustomDefinition(definition).served.contains(where: { $0.kind.version == name.version })
      {
        throw .noSuchPath
      }
      try? await Task.sleep(for: .milliseconds(1 << attempt))
      if let endpoint = current[name] { return endpoint }
    }
    throw .serviceUnavailable("the resource's definition isn't served yet, please try again", retryAfter: 1)
  }
}
