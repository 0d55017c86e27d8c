import KubeHelpers
import KubeObject
import KubeTypes
import PlantedBugs

/// Follows pods from their creation to a node and to their end.
extension Scheduler {
  mutating func setPod(_ key: ObjectKey, to pod: Pod?) {
    guard let pod, !pod.isTerminal else { return forgetPod(key) }
    var known = cluster.pod(key)?.info ?? pending[key]?.request.info
    // After a relist the name may belong to another pod.
    if let uid = known?.uid, uid != pod.uid {
      forgetPod(key)
      known = nil
    }
    let spec = pod.spec
    if !spec.nodeName.isEmpty {
      setBoundPod(reader.info(of: pod, known: known), on: spec.nodeName)
    } else if !pod.isDeleting, let profile = configuration.profile(named: spec.schedulerName) {
      setPendingPod(pod, profile: profile)
    } else {
      forgetPod(key)
    }
  }

  private mutating func forgetPod(_ key: ObjectKey) {
    removePending(key)
    victims[key] = nil
    if PlantedControllerBug.schedulerLeaksDeletedPod.isPlanted { return }
    if cluster.removePod(key) != nil { queue.wake(after: .podLeft) }
  }

  private mutating func setBoundPod(_ info: PodInfo, on node: String) {
    if let pod = pending[info.key] {
      if case .binding(let attempt) = pod.state, attempt.node == node, attempt.progress != .confirmed {
        recordSuccess(of: pod, on: node)
      }
      removePending(info.key)
    }
    place(info, on: node)
  }

  /// Puts a bound or assumed pod on its node, or updates it there.
  mutating func place(_ info: PodInfo, on node: String) {
    var info = info
    if victims[info.key] == info.uid { info.isPreempted = true }
    let old = cluster.pod(info.key)
    cluster.place(info, on: node)
    guard let old else { return queue.wake(after: .podArrived) }
    if old.node != node || old.info.footprint != info.footprint {
      queue.wake(after: [.podLeft, .podArrived])
    } else if old.info.labels != info.labels {
      queue.wake(after: .selectors)
    }
  }

  /// Leaves an assumed pod in the cluster state.
  private mutating func removePending(_ key: ObjectKey) {
    guard let pod = pending[key] else { return }
    setNomination(of: key, to: "")
    stopWaitingForVolumes(pod)
    stopWaitingForClaims(pod)
    queue.remove(key)
    pending[key] = nil
    // A dictionary keeps the storage of its largest size.
    if pending.isEmpty, pending.capacity > 1024 { pending = [:] }
  }

  private mutating func setPendingPod(_ object: Pod, profile: Int) {
    let request = reader.request(of: object, profile: profile)
    let (key, version) = (request.info.key, object.resourceVersion)
    let old = pending[key]
    // A store that was restored from a backup can take back a binding, or give a pod its gates again.
    if old == nil, cluster.pod(key) != nil { forgetPod(key) }
    let hasChanged = old?.request != request
    if hasChanged { setNomination(of: key, to: "") }

    arrivals += 1
    var pod = old ?? PendingPod(request: request, arrival: arrivals)
    pod.request = request
    pod.nominatedNode = pending[key]?.nominatedNode ?? ""
    pod.resourceVersion = version
    pod.generation = object.metadata.generation
    pod.status.observe(object.status, version: version)
    let isGated = configuration.profiles[profile].honorsGates && !object.spec.schedulingGates.isEmpty
    var needsAttempt = hasChanged
    switch pod.state {
    case .gated:
      needsAttempt = !isGated
      if !isGated { pod.state = .waiting }
    case .waiting:
      if isGated {
        (pod.state, needsAttempt) = (.gated, false)
        queue.remove(key)
      }
    case .bindingClaims, .bindingVolumes: break
    // The binding required the former version, so it can no longer take effect.
    case .binding: needsAttempt = true
    }
    pending[key] = pod

    if needsAttempt { forgetAssumption(key) }
    if pending[key]?.assumedNode == nil { setNomination(of: key, to: pod.status.latest.nominatedNode) }
    guard role == .active else { return }
    if needsAttempt { queue.add(key, priority: pod.priority) }
    if case .bindingClaims = pod.state { checkClaims(of: key) }
    writeStatus(key)
  }

  /// Reserves room for a pending pod on a node, or with an empty name on none.
  mutating func setNomination(of key: ObjectKey, to node: String) {
    guard let pod = pending[key], pod.nominatedNode != node else { return }
    pending[key]?.nominatedNode = node
    if !node.isEmpty { cluster.nominate(pod.request.info, for: node) }
    guard !pod.nominatedNode.isEmpty else { return }
    cluster.withdrawNomination(of: key, for: pod.nominatedNode)
    queue.wake(after: .podLeft)
  }

  /// Takes an assumed pod off its node. The caller queues it again.
  mutating func forgetAssumption(_ key: ObjectKey) {
    guard let pod = pending[key], pod.assumedNode != nil else { return }
    stopWaitingForVolumes(pod)
    stopWaitingForClaims(pod)
    pending[key]?.state = .waiting
    cluster.removePod(key)
    queue.wake(after: .podLeft)
  }
}
