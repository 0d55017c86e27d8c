import Bytes
import KubeTypes
import ResourceClaims

/// What the algorithm decided for one pod.
enum Decision: Sendable {
  struct Failure: Sendable {
    var message: String
    var remedies: ClusterChanges
    /// The node that the pod is nominated for from now on, or an empty string.
    var nominatedNode = ""
    /// The pods to remove from that node, the most important first.
    var victims: [PodInfo] = []
    var triedPreemption = false
    var kind = PodProblem.Kind.unschedulable
    /// A ResourceClaim whose status is to be written. See `PodDevices.releasedClaim`.
    var releasedClaim: ResourceClaim?
    /// The attempt has decided nothing, and the next one is to go on with this.
    var pausedSearch: DeviceSearch?
  }

  case place(node: String, volumes: VolumePlan, claims: [PlannedClaim])
  case unschedulable(Failure)
}

/// Chooses a node for one pod at a time. It leaves the pods of the cluster as they are.
struct SchedulingAlgorithm: Sendable {
  private static let signatureLimit = 32
  private static let smallestSample = 100

  let profiles: [SchedulerProfile]
  private var random: SplitMix64
  private var results: [Interned<PodSignature>: SignatureResults] = [:]
  private var selectors = SelectorCache()
  /// Where the next search starts in the order of the nodes, so that every node gets its turn.
  private var cursor = 0

  init(profiles: [SchedulerProfile], seed: UInt64) {
    self.profiles = profiles
    random = SplitMix64(seed: seed)
  }

  mutating func decide(
    _ pod: PodRequest, nominatedNode: String = "", deviceSearch: DeviceSearch = DeviceSearch(),
    in cluster: inout ClusterState
  ) -> Decision {
    guard cluster.nodes.count > 0 else {
      return .unschedulable(.init(message: "no nodes available to schedule pods", remedies: .node))
    }
    var cycle: SchedulingCycle
    do {
      cycle = try beginCycle(for: pod, deviceSearch: deviceSearch, in: &cluster)
    } catch {
      return .unschedulable(failure(of: pod, because: error, nodeCount: cluster.nodes.count))
    }
    defer { endCycle(cycle) }

    var found = Candidates()
    if let slot = cluster.nodes.slot(ofNode: nominatedNode), cycle.rejection(by: slot, in: &cluster).isEmpty {
      found.slots = [slot]
    } else {
      found = search(&cycle, in: &cluster)
    }
    if let problem = cycle.devices?.problem {
      return .unschedulable(failure(of: pod, because: problem, nodeCount: cluster.nodes.count))
    }
    guard let first = found.slots.first else {
      return .unschedulable(failure(&cycle, found.rejected, nominatedNode: nominatedNode, in: &cluster))
    }
    let slot =
      found.slots.count == 1 ? first : cycle.scores(of: found.slots, in: &cluster).best(using: &random)
    guard cycle.devices?.confirm(slot, in: cluster.nodes) != false else {
      return .unschedulable(pause(cycle))
    }
    return .place(
      node: cluster.nodes.names[slot], volumes: cycle.volumes?.plan(on: slot, in: cluster) ?? .init(),
      claims: cycle.devices?.plan(on: slot, in: cluster.nodes) ?? [])
  }

  /// The cycle takes the cached results, so that it can change them in place, until `endCycle`.
  mutating func beginCycle(
    for pod: PodRequest, deviceSearch: DeviceSearch = DeviceSearch(), in cluster: inout ClusterState
  ) throws(PodProblem) -> SchedulingCycle {
    let profile = profiles[pod.signature.value.profile]
    let hasClasses = !pod.extendedRequests.isEmpty && profile.filters.contains(.dynamicResources)
    let classResources = hasClasses ? cluster.devices.classes(for: pod).keys.sorted() : []
    var known = results.removeValue(forKey: pod.signature)
    if known?.evaluator.classResources != classResources { known = nil }
    let cached =
      known.take() ?? SignatureResults(pod.signature.value, profile: profile, classResources: classResources)
    return try SchedulingCycle(
      pod, profile: profile, results: cached, selectors: selectors, deviceSearch: deviceSearch, in: &cluster)
  }

  mutating func endCycle(_ cycle: SchedulingCycle) {
    if let devices = cycle.devices { selectors = devices.allocator.selectors }
    guard cycle.results.evaluator.nodeNames == nil else { return }
    if results.count >= Self.signatureLimit { results.removeAll() }
    results[cycle.pod.signature] = cycle.results
  }

  /// Filters nodes until enough of them fit. If none does, every node has been looked at.
  private mutating func search(_ cycle: inout SchedulingCycle, in cluster: inout ClusterState) -> Candidates {
    if let names = cycle.results.evaluator.nodeNames {
      var named = Candidates(slots: names.compactMap(cluster.nodes.slot(ofNode:)))
      cycle.filter(&named, in: &cluster)
      return named
    }
    let order = cluster.nodeOrder()
    let wanted = Self.sampleSize(nodeCount: order.count, percentage: cycle.profile.percentageOfNodesToScore)
    var fitting: [NodeSlot] = []
    var batch = Candidates()
    var remaining = order.count
    while remaining > 0, fitting.count < wanted {
      if cursor >= order.count { cursor = 0 }
      let size = min(max(wanted - fitting.count, Self.smallestSample), remaining, order.count - cursor)
      batch.slots.removeAll(keepingCapacity: true)
      batch.slots += order[cursor..<cursor + size]
      // The reasons matter only if no node fits.
      if !fitting.isEmpty { batch.rejected.removeAll(keepingCapacity: true) }
      cycle.filter(&batch, in: &cluster)
      fitting += batch.slots
      cursor += size
      remaining -= size
    }
    return Candidates(slots: fitting, rejected: batch.rejected)
  }

  /// Returns how many fitting nodes are enough to choose from. Without a percentage, Kubernetes takes half of a
  /// small cluster and a tenth of one with 5,000 nodes.
  static func sampleSize(nodeCount: Int, percentage: Int) -> Int {
    let percentage = percentage > 0 ? percentage : max(50 - nodeCount / 125, 5)
    return min(max(nodeCount * percentage / 100, smallestSample), nodeCount)
  }

  // MARK: Failures

  private func pause(_ cycle: SchedulingCycle) -> Decision.Failure {
    Decision.Failure(message: "", remedies: .devices, kind: .notYet, pausedSearch: cycle.devices?.search)
  }

  private func failure(of pod: PodRequest, because problem: PodProblem, nodeCount: Int) -> Decision.Failure {
    guard problem.kind == .unschedulable else {
      return Decision.Failure(message: problem.message, remedies: problem.remedies, kind: problem.kind)
    }
    let profile = profiles[pod.signature.value.profile]
    var message = Diagnosis.summary(nodeCount: nodeCount, problem.message)
    if profile.preempts {
      let outcome = Preemption.outcomeWithoutCandidates(for: pod, nodeCount: nodeCount)
      message += Self.postFilterMessage(outcome, profile: profile)
    }
    return Decision.Failure(message: message, remedies: problem.remedies)
  }

  private mutating func failure(
    _ cycle: inout SchedulingCycle, _ rejected: [Candidates.Rejected], nominatedNode: String,
    in cluster: inout ClusterState
  ) -> Decision.Failure {
    guard cycle.devices?.isUnfinished != true else { return pause(cycle) }
    var diagnosis = Diagnosis()
    for node in rejected { diagnosis.add(node.reason) }
    diagnosis.add(.notNamed, nodes: cluster.nodes.count - rejected.count)
    var failure = Decision.Failure(
      message: diagnosis.summary(for: cycle.pod.info.footprint.value.requests), remedies: diagnosis.remedies)
    if cycle.devices?.hasExtendedClaim == true { failure.remedies.insert(.devices) }
    if cycle.profile.releasesClaims, let claim = cycle.devices?.releasedClaim(forPod: cycle.pod.info.uid) {
      // Some node fits the pod but for this claim, so no pod is preempted before the next attempt.
      failure.releasedClaim = claim
      failure.message += " releasing ResourceClaim \(claim.name)"
      return failure
    }
    // The claim for extended resources is about to be deleted, and then the pod may fit without victims.
    guard cycle.profile.preempts, cycle.devices?.hasExtendedClaim != true else { return failure }

    failure.triedPreemption = true
    let outcome = Preemption.run(&cycle, rejected, nominatedNode: nominatedNode, in: &cluster, using: &random)
    failure.message += Self.postFilterMessage(
      outcome, profile: cycle.profile, hasClaims: cycle.devices != nil)
    switch outcome {
    case .preempt(let slot, let victims):
      guard cycle.devices?.confirm(slot, in: cluster.nodes) != false else { return pause(cycle) }
      (failure.nominatedNode, failure.victims) = (cluster.nodes.names[slot], victims)
    case .notEligible: failure.nominatedNode = nominatedNode
    case .impossible(_, let remedies):
      guard cycle.devices?.isUnfinished != true else { return pause(cycle) }
      failure.remedies.formUnion(remedies)
    }
    return failure
  }

  private static func postFilterMessage(
    _ outcome: Preemption.Outcome, profile: SchedulerProfile, hasClaims: Bool = false
  ) -> String {
    let claims = hasClaims ? " still not schedulable," : " no new claims to deallocate,"
    return switch outcome {
    case .preempt: ""
    case .notEligible(let reason), .impossible(let reason, _):
      // Kubernetes' DynamicResources plugin puts these words into every summary, so readers expect them.
      (profile.releasesClaims ? claims : "") + " preemption: \(reason)"
    }
  }
}
