package import KubeObject
package import KubeStorage
internal import Strategies
internal import Synchronization

/// The allocator over the store that all replicas share.
package final class StoredServiceAllocator: ServiceAllocator {
  let store: any ObjectStore
  let servicePrefix: [UInt8]
  let environment: AllocationEnvironment
  let ranges: ServiceRanges
  let marks: IPAllocator
  let ports: NodePortAllocator
  /// Ports that were marked though no service had them, and since when, in seconds.
  let suspects = Mutex<[Int: Int64]>([:])

  /// `ranges`: of one family, or one of each, the default family's first. `prefix`: of all the cluster's keys.
  package init(
    _ store: any ObjectStore, prefix: String, ranges: [AddressRange],
    nodePorts: ClosedRange<Int> = 30000...32767,
    environment: AllocationEnvironment
  ) {
    self.store = store
    self.environment = environment
    func key(_ rest: String) -> [UInt8] { Array("\(prefix)/\(rest)".utf8) }
    servicePrefix = key("services/specs/")
    self.ranges = ServiceRanges(
      store: store, prefix: key("servicecidrs/"), environment: environment, configured: ranges)
    marks = IPAllocator(store: store, prefix: key("ipaddresses/"), environment: environment)
    ports = NodePortAllocator(store, key: key("ranges/servicenodeports"), nodePorts, environment)
  }

  package func claim(
    _ service: inout JSONValue, old: JSONValue?, isDryRun: Bool
  ) async throws(APIStatus) -> ServiceClaim {
    let errors = ServiceAllocation.decideFamilies(&service, old: old, families: .init(ranges.families))
    if !errors.isEmpty { throw .invalid(service: service.name, errors) }
    var claim = ServiceClaim()
    claim.owner = ServiceName(service)
    do throws(APIStatus) {
      try await claimAddresses(&service, old, isDryRun, &claim)
      try await claimPorts(&service, old, isDryRun, &claim)
    } catch {
      await release(claim)
      throw error
    }
    if isDryRun { return ServiceClaim() }
    if let old {
      let before = ServiceAllocation.held(old)
      let now = ServiceAllocation.held(service)
      let addresses = Set(now.addresses.map(ExactText.init))
      claim.freedAddresses = before.addresses.filter { !addresses.contains(ExactText($0)) }
      let numbers = Set(now.nodePorts.compactMap(\.wanted))
      claim.freedPorts = Set(before.nodePorts.compactMap(\.wanted)).subtracting(numbers).map { Int($0) }
    }
    return claim
  }

  package func keep(_ claim: ServiceClaim) async {
    if claim.freedAddresses.isEmpty, claim.freedPorts.isEmpty { return }
    await cleanUp { await self.free(claim.freedAddresses, claim.freedPorts, of: claim.owner) }
  }

  package func release(_ claim: ServiceClaim) async {
    await cleanUp {
      for (address, mark) in zip(claim.takenAddresses, claim.marks) {
        if let address = IPAddress(address) { await self.marks.free(address, markedAt: mark) }
      }
      await self.free([], claim.takenPorts, of: claim.owner)
    }
  }

  package func release(of service: JSONValue) async {
    await cleanUp {
      let held = ServiceAllocation.held(service)
      let ports = held.nodePorts.compactMap { $0.wanted.map { Int($0) } }
      await self.free(held.addresses, ports, of: ServiceName(service))
    }
  }

  /// Runs in a task of its own, because the request may have ended, and a cancelled task cannot write.
  private func cleanUp(_ body: @escaping @Sendable () async -> Void) async {
    await Task.detached(executorPreference: environment.executor, operation: body).value
  }

  /// What can't be freed now is found by a repair.
  private func free(_ addresses: [String], _ numbers: [Int], of owner: ServiceName) async {
    for address in addresses.compactMap({ IPAddress($0) }) { await marks.free(address, of: owner) }
    guard !numbers.isEmpty else { return }
    _ = try? await ports.carryOut { ports in
      for number in numbers { ports.free(number) }
      return .success(PortPlan())
    }
  }

  // MARK: Addresses

  private static let takenAddress = "provided IP is already allocated"

  /// Whether a Service was refused because the address that it asks for is held. As upstream, only the text tells.
  package static func isTakenAddress(_ status: APIStatus) -> Bool {
    status.reason == "Invalid" && status.message.hasSuffix(takenAddress)
  }

  private func claimAddresses(
    _ service: inout JSONValue, _ old: JSONValue?, _ isDryRun: Bool, _ claim: inout ServiceClaim
  ) async throws(APIStatus) {
    let requests = ServiceAllocation.addressRequests(service)
    // A headless service stays one; the checks that follow say so.
    let wasHeadless = old.map { ServiceAllocation.needsClusterIPs($0) && ServiceAllocation.isHeadless($0) }
    guard !requests.isEmpty, wasHeadless != true else { return }
    let held = old.map { ServiceAllocation.held($0).addresses } ?? []
    var ready: [AddressRange]?
    var addresses: [String] = []
    for (index, (family, wanted)) in requests.enumerated() {
      // What it has can't be changed for another; that, too, is for the checks to say.
      if index < held.count {
        addresses.append(wanted ?? held[index])
        continue
      }
      if ready == nil { ready = try await ranges.ready() }
      let candidates = (ready ?? []).filter { exactly($0.family.rawValue, family) }
      guard let wanted else {
        let (address, mark) = try await takeAny(candidates, isDryRun, claim.owner)
        addresses.append(address.mixedText)
        if let mark { claim.add(address, mark) }
        continue
      }
      addresses.append(wanted)
      // What is no address of its family is refused by the checks that follow.
      guard let address = IPAddress(wanted), exactly(address.family.rawValue, family) else { continue }
      if let mark = try await take(address, candidates, service, isDryRun, claim.owner) {
        claim.add(address, mark)
      }
    }
    ServiceAllocation.write(addresses: addresses, into: &service)
  }

  private func take(
    _ address: IPAddress, _ ranges: [AddressRange], _ service: JSONValue, _ isDryRun: Bool,
    _ owner: ServiceName
  ) async throws(APIStatus) -> Int64? {
    var why = "the provided network does not match the current range"
    if ranges.contains(where: { $0.contains(address) }) {
      if isDryRun { return nil }
      if let mark = try await marks.take(address, for: owner) { return mark }
      why = Self.takenAddress
    }
    throw .invalid(
      service: service.name,
      [
        .invalid(
          FieldPath("spec").child("clusterIPs"), service.at("spec", "clusterIPs") ?? .null,
          "failed to allocate IP \(address.mixedText): \(why)")
      ])
  }

  /// Chance finds a free one at once in all but a full range; only there is it worth reading which are taken.
  private static let blindTries = 8

  private func takeAny(
    _ ranges: [AddressRange], _ isDryRun: Bool, _ owner: ServiceName
  ) async throws(APIStatus) -> (IPAddress, mark: Int64?) {
    // Upstream gives the network's own address, which nobody gets.
    if isDryRun, let range = ranges.first { return (IPAddress(range.family, range.first - 1), nil) }
    var taken: Set<IPAddress> = []
    var tries = 0
    for range in ranges {
      for address in range.candidates(random: environment.random()) where !taken.contains(address) {
        if let mark = try await marks.take(address, for: owner) { return (address, mark) }
        tries += 1
        if tries % Self.blindTries == 0, let all = try? await marks.all() { taken = all }
      }
    }
    throw .internalError("failed to allocate a serviceIP: range is full")
  }

  // MARK: Ports

  private func claimPorts(
    _ service: inout JSONValue, _ old: JSONValue?, _ isDryRun: Bool, _ claim: inout ServiceClaim
  ) async throws(APIStatus) {
    let requested = RequestedPorts(service, old: old)
    if requested.isEmpty { return }
    let random = environment.random
    let plan = try await ports.carryOut { ports in
      var picker = PortPicker(ports, isDryRun: isDryRun, random: random)
      do throws(APIStatus) {
        let plan = try requested.plan(&picker)
        ports = picker.ports
        return .success(plan)
      } catch {
        return .failure(error)
      }
    }
    if !isDryRun { claim.takenPorts = plan.taken }
    ServiceAllocation.write(nodePorts: plan.numbers, into: &service)
    if let port = plan.healthCheck {
      service.set("spec", "healthCheckNodePort", to: .number(JSONNumber(Int(port))))
    }
  }
}

extension ServiceClaim {
  fileprivate mutating func add(_ address: IPAddress, _ mark: Int64) {
    takenAddresses.append(address.mixedText)
    marks.append(mark)
  }
}
