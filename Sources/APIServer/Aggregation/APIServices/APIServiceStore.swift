internal import KubeClient
package import KubeObject

/// Reads and writes the cluster's objects for aggregation.
package protocol APIServiceStore: Sendable {
  /// Does nothing if the APIService exists.
  func create(_ object: JSONValue) async throws(APIStatus)
  func update(
    _ name: String, subresource: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus)
  func delete(_ name: String, uid: String) async throws(APIStatus)
  /// Whether a CRD serves this version. The read is consistent.
  func hasCRD(group: String, version: String) async throws(APIStatus) -> Bool
}

extension APIServiceStore {
  /// Does nothing if the APIService has been replaced or pointed elsewhere since it was checked.
  func report(_ availability: Availability, of checked: APIService) async throws(APIStatus) {
    try await update(checked.name, subresource: "status") { object in
      let current = APIService(object)
      guard current.uid == checked.uid, current.target == checked.target else { return object }
      return availability.applied(to: object, now: .now())
    }
  }

  func perform(_ action: LocalAPIServices.Action) async throws(APIStatus) {
    switch action {
    case .create(let wanted): try await create(wanted.object)
    case .resetSpec(let wanted):
      try await update(wanted.name, subresource: "") { object in
        var object = object
        if APIService(object).management != nil { object["spec"] = wanted.spec }
        return object
      }
    case .delete(let service):
      // Another API server may have seen a new CRD before this one.
      guard try await !hasCRD(group: service.group, version: service.version) else { return }
      try await delete(service.name, uid: service.uid)
    case .markAvailable(let service): try await report(.local, of: service)
    }
  }
}
