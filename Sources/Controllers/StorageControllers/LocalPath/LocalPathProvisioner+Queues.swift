internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Whoever may create claims decides how many helpers are wanted, so each node runs only a few at a time. One key
/// creates all helpers of a node, and so its count never lags behind its own writes.
extension LocalPathProvisioner {
  private static let maxHelpersPerNode = 4
  /// On one node. The slow deletions of one namespace leave room for the others.
  private static let maxHelpersPerNamespace = 2

  static func queueKey(_ nodeName: String) -> ObjectKey { ObjectKey(namespace: "node", name: nodeName) }

  mutating func startHelpers(on nodeName: String, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var queue = queues.removeValue(forKey: nodeName),
      let node = context.cache.get(Node.self, name: nodeName)
    else { return plan }
    let pods = context.cache.pods(onNode: nodeName)
    // A helper that has failed counts until it is retried, which limits the rate of failures.
    var served: [String] = pods.compactMap { pod in
      guard pod.namespace == LocalPathPod.namespace, pod.labels[LocalPathPod.label] != nil,
        pod.status.phase != .succeeded
      else { return nil }
      return pod.labels[LocalPathHelper.claimNamespaceLabel] ?? ""
    }
    var freePlaces = (node.status.allocatable["pods"]?.value ?? 0) - Int64(pods.count { !$0.isTerminal })
    let isUnderPressure = node.status.conditions.contains {
      ["DiskPressure", "PIDPressure"].contains($0.type) && $0.status == .true
    }
    while served.count < Self.maxHelpersPerNode,
      let name = queue.take(where: { next in served.count { $0 == next } < Self.maxHelpersPerNamespace })
    {
      // This brings the volume back if it gets no pod now.
      plan.enqueue(ObjectKey(name: name), after: .seconds(Self.retrySeconds))
      // The volume may have changed while it waited, for example to be retained.
      guard let helper = nextStep(of: name, in: context.cache)?.helper, helper.nodeName == nodeName,
        context.cache.get(Pod.self, helper.key) == nil
      else { continue }
      // A deletion must work on a node that is short of disk space, where other kubelets than Tern's admit only
      // critical pods. So a place that is free stays free, and nobody is preempted.
      let isCritical = helper.job == .delete && isUnderPressure && freePlaces > 0
      plan.send(
        .create(helper.pod(image: settings.localPathHelperImage, isCritical: isCritical)),
        onFailure: Self.creationFailure(of: helper, in: context.cache))
      served.append(helper.claimNamespace)
      freePlaces -= 1
    }
    if !queue.isEmpty { queues[nodeName] = queue }
    return plan
  }

  private static func creationFailure(of helper: LocalPathHelper, in cache: Cache) -> FailureEvent? {
    let (reason, prefix) = (helper.job.failureReason, "cannot create a helper pod: ")
    if let volume = cache.get(PersistentVolume.self, name: helper.volumeName) {
      return FailureEvent(volume, reason: reason, prefix: prefix)
    }
    return cache.list(.localPathClaims, helper.volumeName).first.map {
      FailureEvent($0, reason: reason, prefix: prefix)
    }
  }
}
