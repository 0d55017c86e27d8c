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
  private var unallocated: [ResourceClaim] = []
  private var extended: ExtendedResources?
  /// The requests of the claim for extended resources that the allocator has. Nil after it has refused them.
  private var extendedRequests: [ClaimRequest]? = []
  /// Preemption filters a node many times, and its victims change nothing for devices.
  private(set) var search: DeviceSearch
  /// Whether a node was passed over, so that a later attempt may find what this one has not.
  private(set) var isUnfinished = false
  /// Only those of this attempt.
  private var choices: [NodeSlot: DeviceChoice] = [:]

  init(_ pod: PodRequest, in devices: DeviceState, selectors: SelectorCache, search: DeviceSearch)
    throws(PodProblem)
  {
    self.search = search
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
    let classes = devices.classes(for: pod)
    if !classes.isEmpty || !devices.extendedClaims(of: pod.info).isEmpty {
      extended = try ExtendedResources(pod, classes: classes, in: devices)
    }
    do { allocator = try ClaimAllocator(unallocated, from: devices.inventory, selectors: selectors) } catch {
      throw Self.problem(after: error)
        ?? PodProblem(message: "cannot allocate all claims", remedies: .devices)
    }
  }

  /// Whether an earlier attempt's claim for extended resources limits the pod to some nodes.
  var hasExtendedClaim: Bool { extended?.reserved != nil }

  mutating func filter(_ candidates: inout Candidates, in nodes: NodeTable) {
    candidates.filter { slot in
      guard let node = nodes.infos[slot] else { preconditionFailure("a candidate has no Node") }
      if let reserved = extended?.reserved {
        guard extended?.claim(on: node)?.isMet(by: reserved) == true,
          let allocation = reserved.status.allocation,
          node.matches(NodeMatcher(allocation.nodeSelector))
        else { return .claimElsewhere }
      }
      if search[slot] == nil, problem == nil, !allocator.isTurnOver { allocate(on: node, at: slot) }
      switch search[slot] {
      case nil:
        isUnfinished = true
        return .deviceSearchLimit
      case .rejected(let reason): return reason
      case .fits:
        let unreachable = allocated.indices.filter { !node.matches(allocated[$0].nodes) }
        for index in unreachable { allocated[index].isInTheWay = true }
        return unreachable.isEmpty ? [] : .claimElsewhere
      }
    }
  }

  /// Returns whether a node that has passed the filter, perhaps in an earlier attempt, is known to have the devices now.
  mutating func confirm(_ slot: NodeSlot, in nodes: NodeTable) -> Bool {
    if choices[slot] == nil, !allocator.isTurnOver, let node = nodes.infos[slot] {
      allocate(on: node, at: slot)
    }
    return choices[slot] != nil
  }

  private mutating func allocate(on node: NodeInfo, at slot: NodeSlot) {
    do {
      if extended != nil, !hasExtendedClaim { try setExtendedClaim(for: node) }
      let choice = try allocator.allocate(on: node.name) { node.labels[$0] }
      choices[slot] = choice
      search[slot] = .fits(score: choice.score)
    } catch {
      search[slot] = .rejected(Self.rejection(after: error))
      problem = problem ?? Self.problem(after: error)
    }
  }

  private mutating func setExtendedClaim(for node: NodeInfo) throws(AllocationFailure) {
    let claim = extended?.claim(on: node)?.claim
    let requests = claim?.spec.devices.requests ?? []
    guard requests != extendedRequests else { return }
    extendedRequests = nil
    try allocator.setClaims(unallocated + (claim.map { [$0] } ?? []))
    extendedRequests = requests
  }

  /// Prefers the nodes that meet earlier entries of prioritized lists.
  func score(_ scores: inout Scores, weight: Int) {
    let points = scores.slots.map { slot -> Int in
      if case .fits(let score) = search[slot] { score } else { 0 }
    }
    guard let best = points.max(), best > 0 else { return }
    for position in points.indices { scores.totals[position] += weight * (100 * points[position] / best) }
  }

  /// Returns the plan for a node that is confirmed.
  mutating func plan(on slot: NodeSlot, in nodes: NodeTable) -> [PlannedClaim] {
    guard let choice = choices[slot], let node = nodes.infos[slot] else {
      preconditionFailure("the chosen node has no devices")
    }
    var plan = allocated.map {
      PlannedClaim(key: $0.claim.key, uid: $0.claim.uid, allocation: $0.allocation, isNew: false)
    }
    plan += choice.allocations.map { PlannedClaim(key: $0.key, uid: $0.uid, allocation: $1, isNew: true) }
    guard let wanted = extended?.claim(on: node) else { return plan }
    if let claim = extended?.reserved, let allocation = claim.status.allocation {
      plan.append(PlannedClaim(key: claim.key, uid: claim.uid, allocation: allocation, isNew: false))
    }
    // The allocator has it last too.
    plan[plan.count - 1].extended = wanted
    return plan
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

  static let notYet = PodProblem(message: "", remedies: .devices, kind: .notYet)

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

  private static func rejection(after failure: AllocationFailure) -> Rejection {
    switch failure {
    case .invalidPool: .invalidPool
    case .unsupportedDevices: [.noDevices, .unsupportedDevices]
    case .tooMuchWork: .deviceSearchLimit
    case .noDevices, .missingClass, .error: .noDevices
    }
  }

  /// Returns nil for a failure that concerns only one node.
  private static func problem(after failure: AllocationFailure) -> PodProblem? {
    switch failure {
    case .noDevices, .invalidPool, .unsupportedDevices, .tooMuchWork: nil
    case .missingClass(let message): PodProblem(message: message, remedies: .devices)
    case .error(let message):
      PodProblem(
        message: "running \"DynamicResources\" filter plugin: \(message)", remedies: [.devices, .node],
        kind: .error)
    }
  }
}
