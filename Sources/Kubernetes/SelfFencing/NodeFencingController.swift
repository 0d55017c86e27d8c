package import ControllerRuntime
internal import HostNetworking
package import KubeObject
internal import KubeTypes

/// Sets the out-of-service taint (KEP-2268) on a Node whose watchdog must have reset it, and removes it when the node is
/// back. It has no state and measures no time. Each write is conditional on the Node's resource version.
package struct NodeFencingController: Reconciler {
  /// This only decides when the witnesses are asked. The proof that a node is off rests on their reports alone.
  private static let unreachable = CacheIndex<Node>("fencing.unreachable") { $0.isOutOfContact ? [""] : [] }
  private static let involved = CacheIndex<Node>("fencing.involved") { node in
    if node.annotations[FencingKey.request] != nil || node.fencingTaint != nil { return [""] }
    return node.fencingPromise != nil && node.isOutOfContact ? [""] : []
  }

  package let name = "node-fencing-controller"
  package let serviceAccount = "node-controller"

  package init() {}

  package func register(_ watches: inout Watches) {
    watches.index(Self.unreachable)
    watches.index(Self.involved)
    watches.watch(Node.self) { _, _, cache in cache.keys(Self.involved, "") }
    watches.read(Pod.self)
    watches.read(VolumeAttachment.self)
  }

  package func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    let cache = context.cache
    guard var node = cache.get(Node.self, key) else { return plan }
    if let taint = node.fencingTaint { return Self.restore(node, from: taint, in: cache) }
    // When half are unreachable, the cause is likelier in the network, and the rest may not bear the load.
    guard let promise = node.fencingPromise, node.isOutOfContact, !node.isInClusterShutdown,
      cache.count(Self.unreachable, "") * 2 < cache.count(Node.self),
      !node.spec.taints.contains(where: { $0.key == FencingKey.taint })
    else {
      guard node.annotations[FencingKey.request] != nil else { return plan }
      node.metadata.annotations[FencingKey.request] = nil
      plan.send(.update(node))
      return plan
    }
    let names = promise.witnesses.map(\.name).joined(separator: ", ")
    guard let request = node.fencingRequest else {
      let id = "\(promise.id)-\(node.resourceVersion)"
      node.metadata.annotations[FencingKey.request] = id
      return Self.write(node, .normal, "FencingRequested", "is unreachable, so \(names) listen for its pings")
    }
    let entries = promise.witnesses.map { witness -> WitnessReport.Entry? in
      WitnessReport(cache.get(Node.self, name: witness.name)?.annotations[FencingKey.report]).entries[request]
    }
    guard let round = WitnessReport.round(of: entries.map { $0?.window }),
      entries.allSatisfy({ $0?.round == round })
    else { return plan }
    let taint = Taint.with {
      $0.key = FencingKey.taint
      $0.value = FencingKey.taintPrefix + promise.bootID
      $0.effect = .noExecute
      $0.timeAdded = context.now
    }
    node.spec.taints.append(taint)
    node.metadata.annotations[FencingKey.request] = nil
    return Self.write(node, .warning, "NodeFenced", "has reached none of \(names), so it is off or was reset")
  }

  private static func restore(_ node: Node, from taint: Taint, in cache: Cache) -> Plan {
    var plan = Plan()
    guard taint.value != FencingKey.taintPrefix + node.status.nodeInfo.bootID else { return plan }
    let pods = cache.pods(onNode: node.name)
    // The attachments of a pod that tolerates the taint never go.
    let hasClaims = pods.contains { pod in
      pod.spec.volumes.contains { $0.persistentVolumeClaim != nil || $0.ephemeral != nil }
    }
    guard !pods.contains(where: { $0.mustLeave(under: taint) }),
      hasClaims || !cache.list(VolumeAttachment.self).contains(where: { $0.spec.nodeName == node.name })
    else {
      plan.requeue(after: .seconds(1))
      return plan
    }
    var restored = node
    restored.spec.taints.removeAll { $0 == taint }
    return write(restored, .normal, "NodeUnfenced", "has booted again, and its former pods are gone")
  }

  private static func write(_ node: Node, _ type: EventType, _ reason: String, _ change: String) -> Plan {
    var plan = Plan()
    let event = SuccessEvent(node, type, reason: reason, message: "Node \(node.name) \(change)")
    plan.send(.update(node), onSuccess: event)
    return plan
  }
}
