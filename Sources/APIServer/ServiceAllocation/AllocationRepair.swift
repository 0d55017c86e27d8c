package import KubeObject
internal import KubeStorage
internal import Strategies
internal import Synchronization

/// What a replica that died between two steps left behind, and what an operator changed by hand.
extension StoredServiceAllocator {
  /// Seconds. A service that is being made holds its addresses and ports for less than this before it is
  /// stored.
  private static let grace: Int64 = 120

  /// What a cluster has before its first service. Any number of replicas may call it, at each start.
  package func ensureDefaults() async throws(APIStatus) {
    try await ranges.ensureDefault()
    try await repairPorts()
  }

  /// Frees what no service has held for two minutes, and marks again what one holds. To be called every few
  /// minutes, by any replica or all.
  package func repair() async throws(APIStatus) {
    try await repairPorts()
    try await repairAddresses()
  }

  /// Every service that is stored now; a failure where one can't be read, for nobody knows what it holds.
  private func storedServices() async throws(APIStatus) -> [JSONValue] {
    var services: [JSONValue] = []
    for object in try await all(servicePrefix) {
      guard let service = StoredForm.decode(object.value, StoredForm.service) else {
        throw .internalError("failed to decode \(String(decoding: object.key, as: UTF8.self))")
      }
      services.append(service)
    }
    return services
  }

  private func all(_ prefix: [UInt8]) async throws(APIStatus) -> [StoredObject] {
    do throws(StoreFailure) {
      return try await store.page(prefix: prefix, from: nil, limit: 0, revision: 0).objects
    } catch {
      throw APIStatus(error, "failed to repair service IP and node port allocations")
    }
  }

  private func repairPorts() async throws(APIStatus) {
    // Each write of a port by another replica comes in between once.
    for _ in 0..<20 {
      let isDone = try await ports.replace { (ports) async throws(APIStatus) in
        // Read after the ports, so that what was given out before them is either stored or a suspect.
        let services = try await self.storedServices()
        let numbers = services.flatMap { ServiceAllocation.held($0).nodePorts.compactMap(\.wanted) }
        let held = Set(numbers.map { Int($0) })
        self.free(&ports, but: held)
        for port in held { _ = ports.take(port) }
      }
      if isDone { return }
    }
  }

  /// Nothing tells when a port was taken: it is free once it was found without a service twice, a while
  /// apart.
  private func free(_ ports: inout PortBitmap, but held: Set<Int>) {
    let now = environment.now().seconds
    suspects.withLock { suspects in
      var remaining: [Int: Int64] = [:]
      for port in ports.taken where !held.contains(port) {
        let since = suspects[port] ?? now
        if now - since >= Self.grace { ports.free(port) } else { remaining[port] = since }
      }
      suspects = remaining
    }
  }

  private func repairAddresses() async throws(APIStatus) {
    let marked = try await all(marks.prefix)
    var missing: [IPAddress: ServiceName] = [:]
    for service in try await storedServices() {
      for address in ServiceAllocation.held(service).addresses.compactMap({ IPAddress($0) }) {
        missing[address] = ServiceName(service)
      }
    }
    for mark in marked {
      guard let address = marks.address(mark.key),
        let object = StoredForm.decode(mark.value, StoredForm.address)
      else { continue }
      let owner = ServiceName(parentOf: object)
      if owner != nil, owner == missing[address] {
        missing[address] = nil
      } else if object.labels[IPAllocator.managedBy]?.string == IPAllocator.manager, isOld(object) {
        _ = try? await store.delete(mark.key, at: mark.modRevision)
      }
    }
    for (address, owner) in missing { _ = try await marks.take(address, for: owner) }
  }

  private func isOld(_ object: JSONValue) -> Bool {
    let made = object.at("metadata", "creationTimestamp")?.string.flatMap { Timestamp(rfc3339: $0) }
    return made.map { environment.now().seconds - $0.seconds >= Self.grace } ?? true
  }
}
