internal import KubeObject
internal import KubeTypes

/// What the Ready condition of a node says.
enum NodeReadiness: Sendable {
  /// The kubelet has never posted a status.
  case unreported
  case ready
  case notReady
  case unreachable

  init(_ condition: NodeCondition?) {
    guard let status = condition?.status else {
      self = .unreported
      return
    }
    self = status == .true ? .ready : status == .false ? .notReady : .unreachable
  }

  var isUnhealthy: Bool { self == .notReady || self == .unreachable }
}

extension Node {
  /// Identifies the node's zone. Zones of different regions may have the same name.
  var zoneKey: String {
    let labels = labels
    let region = labels["failure-domain.beta.kubernetes.io/region"] ?? labels["topology.kubernetes.io/region"]
    let zone = labels["failure-domain.beta.kubernetes.io/zone"] ?? labels["topology.kubernetes.io/zone"]
    return "\(region ?? "")/\(zone ?? "")"
  }

  /// Its pods are about to stop. Their objects stay, so nothing else takes them out of their Services beforehand.
  var isShuttingDown: Bool { readyCondition?.message.hasSuffix("node is shutting down") == true }

  /// Returns the node with the conditions that its kubelet reports set to Unknown.
  func withUnknownConditions(at now: Timestamp) -> Node {
    var conditions = status.conditions
    for type in ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"] {
      guard let index = conditions.firstIndex(where: { $0.type == type }) else {
        conditions.append(
          NodeCondition.with {
            $0.type = type
            $0.status = .unknown
            $0.reason = "NodeStatusNeverUpdated"
            $0.message = "Kubelet never posted node status."
            $0.lastHeartbeatTime = metadata.creationTimestamp
            $0.lastTransitionTime = now
          })
        continue
      }
      guard conditions[index].status != .unknown else { continue }
      conditions[index].status = .unknown
      conditions[index].reason = "NodeStatusUnknown"
      conditions[index].message = "Kubelet stopped posting node status."
      conditions[index].lastTransitionTime = now
    }
    var node = self
    node.status.conditions = conditions
    return node
  }

  /// Copies the operating system and architecture to the deprecated labels that old manifests select, and
  /// returns whether that changed anything.
  mutating func updateBetaLabels() -> Bool {
    var changed = false
    for key in ["kubernetes.io/os", "kubernetes.io/arch"] {
      guard let value = labels[key], labels["beta." + key] != value else { continue }
      metadata.labels["beta." + key] = value
      changed = true
    }
    return changed
  }
}
