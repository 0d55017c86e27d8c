import KubeHelpers
import KubeObject
import KubeTypes
import ResourceClaims

/// The plugin DynamicResources, prepared for one pod.
struct PodDevices: Sendable {
  private struct AllocatedClaim {
    var claim: ResourceClaim
    var allocation: AllocationResult
    var nodes: NodeMatcher
    /// Its allocation is all that has kept the pod off some node.
    var isInTheWay = false
  }

  private(set) var allocator: ClaimAllocator
  /// An error on any node fails the attempt, so that a faulty selector does not go unnoticed.
  private(set) var problem: PodProblem?
  private var allocated: [AllocatedClaim] = []
  /// Preemption filters a node many times, and its victims change nothing for devices.
  private var choices: [NodeSlot: Result<DeviceChoice, AllocationFailure>] = [:]

  init(_ pod: PodRequest, in devices: DeviceState, selectors: SelectorCache) throws(PodProblem) {
    var unallocated: [ResourceClaim] = []
    for claim in try Self.claims(of: pod, in: devices) {
      if let allocation = claim.status.allocation {
        guard claim.canBeReserved || claim.isReserved(for: pod.info.uid) else {
          throw PodProblem(message: "resourceclaim in use", remedies: .devices)
        }
        allocated.append(
          AllocatedClaim(claim: claim, allocation: allocation, nodes: NodeMatcher(allocation.nodeSelector)))
      } else {
        guard devices.assumptions[claim.key] == nil else { throw Self.notYet }
        unallocated.append(claim)
      }
    }
    do { allocator = try ClaimAllocator(unallocated, from: devices.inventory, selectors: selectors) } catch {
      throw Self.problem(after: error)
        ?? PodProblem(message: "cannot allocate all claims", remedies: .devices)
    }
  }

  mutating func filter(_ candidates: inout Candidates, in nodes: NodeTable) {
    candidates.filter { slot in
      guard let node = nodes.infos[slot] else { preconditionFailure("a candidate has no Node") }
      switch choice(on: node, at: slot) {
      case .failure(.invalidPool): return .invalidPool
      case .failure(.tooMuchWork): return .deviceSearchLimit
      case .failure: return .noDevices
      case .success:
        let unreachable = allocated.indices.filter { !node.matches(allocated[$0].nodes) }
        for index in unreachable { allocated[index].isInTheWay = true }
        return unreachable.isEmpty ? [] : .claimElsewhere
      }
    }
  }

  private mutating func choice(on node: NodeInfo, at slot: NodeSlot) -> Result<
    DeviceChoice, AllocationFailure
  > {
    if let known = choices[slot] { return known }
    guard problem == nil else { return .failure(.noDevices) }
    let result: Result<DeviceChoice, AllocationFailure>
    do { result = .success(try allocator.allocate(on: node.name) { node.labels[$0] }) } catch {
      result = .failure(error)
      problem = Self.problem(after: error)
    }
    choices[slot] = result
    return result
  }

  /// Prefers the nodes that meet earlier entries of prioritized lists.
  func score(_ scores: inout Scores, weight: Int) {
    let points = scores.slots.map { (try? choices[$0]?.get().score) ?? 0 }
    guard let best = points.max(), best > 0 else { return }
    for position in points.indices { scores.totals[position] += weight * (100 * points[position] / best) }
  }

  /// Returns the plan for a node that has passed the filter.
  func plan(on slot: NodeSlot) -> [PlannedClaim] {
    guard case .success(let choice) = choices[slot] else {
      preconditionFailure("the chosen node has no devices")
    }
    return allocated.map {
      PlannedClaim(key: $0.claim.key, uid: $0.claim.uid, allocation: $0.allocation, isNew: false)
    }
      + choice.allocations.map { PlannedClaim(key: $0.key, uid: $0.uid, allocation: $1, isNew: true) }
  }

  /// For a pod that fits nowhere: a claim that is in its way, without the pod's reservation. If that leaves no consumer,
  /// the claim is deallocated too, so that the next attempt can allocate it on another node.
  func releasedClaim(forPod uid: String) -> ResourceClaim? {
    for claim in allocated.filter(\.isInTheWay).map(\.claim) {
      let others = claim.status.reservedFor.filter { $0.uid != uid }
      if others.isEmpty { return claim.with { $0.status = ResourceClaimStatus() } }
      if claim.isReserved(for: uid) { return claim.with { $0.status.reservedFor = others } }
    }
    return nil
  }

  private static let notYet = PodProblem(message: "", remedies: .devices, kind: .notYet)

  /// Returns each of the pod's claims once.
  private static func claims(of pod: PodRequest, in devices: DeviceState) throws(PodProblem)
    -> [ResourceClaim]
  {
    guard devices.isSynced else { throw notYet }
    var claims: [ResourceClaim] = []
    var seen: Set<ObjectKey> = []
    for reference in pod.resourceClaims {
      // As upstream, a missing claim is not reported: it is usually created together with its pod.
      guard let key = reference.key, let claim = devices.inventory.claims[key] else { throw notYet }
      if claim.isDeleting {
        throw PodProblem(message: "resourceclaim \"\(key.name)\" is being deleted", remedies: .devices)
      }
      if let mismatch = reference.ownershipProblem(of: claim, for: pod.info.reference) {
        throw PodProblem(message: mismatch, remedies: .devices)
      }
      if seen.insert(key).inserted { claims.append(claim) }
    }
    return claims
  }

  /// Returns nil for a failure that concerns only one node.
  private static func problem(after failure: AllocationFailure) -> PodProblem? {
    switch failure {
    case .noDevices, .invalidPool, .tooMuchWork: nil
    case .missingClass(let message): PodProblem(message: message, remedies: .devices)
    case .error(let message):
      PodProblem(
        message: "running \"DynamicResources\" filter plugin: \(message)", remedies: [.devices, .node],
        kind: .error)
    }
  }
}
