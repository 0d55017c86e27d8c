import ControllerRuntime
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes

/// The removal of one victim: it gets the condition `DisruptionTarget` (KEP-3329), and is then deleted.
struct VictimRemoval: Sendable {
  var victim: ObjectKey
  var victimUID: String
  var preemptor: ObjectKey
  var preemptorUID: String
  var profile: Int
  var node: String
}

/// Removes victims while other pods are scheduled (KEP-4832). The preemptor waits, nominated, until they are gone.
extension Scheduler {
  mutating func preempt(_ chosen: [PodInfo], on node: String, for pod: PendingPod) {
    metrics.countPreemption(victims: chosen.count)
    // Pods of lower priority that wait for this node may no longer fit there, and should look again.
    for rival in cluster.nominations[node] ?? [] where rival.priority < pod.priority {
      setNomination(of: rival.key, to: "")
      reportNomination(of: rival.key, for: "")
      if case .waiting = pending[rival.key]?.state { queue.add(rival.key, priority: rival.priority) }
    }
    for victim in chosen {
      let removal = VictimRemoval(
        victim: victim.key, victimUID: victim.uid, preemptor: pod.key, preemptorUID: pod.uid,
        profile: pod.profile, node: node)
      if pending[victim.key]?.isBeforeBinding == true {
        // It has not been bound, so it need only give up its room.
        abandonAttempt(victim.key, because: "preempted by DefaultPreemption")
        recordPreemption(removal)
        continue
      }
      let isLeaving = victim.isTerminating || victims[victim.key] == victim.uid
      victims[victim.key] = victim.uid
      place(victim, on: node)
      if !isLeaving { mark(removal, generation: victim.generation) }
    }
  }

  private mutating func mark(_ removal: VictimRemoval, generation: Int) {
    let condition = PodCondition.with {
      $0.type = PodConditionType.disruptionTarget
      $0.status = .true
      $0.observedGeneration = generation
      $0.reason = ObjectReader.preemptionReason
      $0.message =
        "\(configuration.profiles[removal.profile].name): preempting to accommodate a higher priority pod"
      $0.lastTransitionTime = time.now
    }
    let patch: JSONValue = ["status": ["conditions": [condition.json]]]
    send(
      .patch(
        Pod.resource, removal.victim, uid: removal.victimUID, .strategicMerge, patch, subresource: "status"),
      for: .markVictim(removal))
  }

  mutating func finishMarking(_ removal: VictimRemoval, _ failure: APIStatus?) {
    if let failure { return fail(removal, failure) }
    send(
      .delete(Pod.resource, removal.victim, DeleteOptions(uid: removal.victimUID)),
      for: .deleteVictim(removal))
  }

  mutating func finishDeleting(_ removal: VictimRemoval, _ failure: APIStatus?) {
    if let failure { fail(removal, failure) } else { recordPreemption(removal) }
  }

  /// Lets the preemptor choose its victims again.
  private mutating func fail(_ removal: VictimRemoval, _ failure: APIStatus) {
    guard !failure.isNotFound, victims[removal.victim] == removal.victimUID else { return }
    emit(.log(.warning, "cannot preempt pod \(removal.victim) for \(removal.preemptor): \(failure.message)"))
    spare(removal.victim)
    // Other pods may have counted on this victim too.
    let waiting = Set([removal.preemptor] + (cluster.nominations[removal.node] ?? []).map(\.key))
    for key in waiting.sorted() {
      guard let pod = pending[key], case .waiting = pod.state else { continue }
      queue.add(key, priority: pod.priority, notBefore: backoffEnd(after: pod.attempts))
    }
  }

  /// Forgets that a pod was chosen as a victim.
  mutating func spare(_ key: ObjectKey) {
    victims[key] = nil
    guard var pod = cluster.pod(key), !pod.info.isTerminating else { return }
    pod.info.isPreempted = false
    cluster.place(pod.info, on: pod.node)
  }

  private mutating func recordPreemption(_ removal: VictimRemoval) {
    record(
      .normal, "Preempted", action: "Preempting",
      "Preempted by pod \(removal.preemptorUID) on node \(removal.node)",
      about: removal.victim, uid: removal.victimUID, profile: removal.profile,
      related: .init(apiVersion: "v1", kind: "Pod", key: removal.preemptor, uid: removal.preemptorUID))
  }
}
