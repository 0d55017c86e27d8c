package import KubeObject
package import KubeTypes

/// What a kubelet says about its machine.
package struct NodeDescription: Sendable {
  static let operatingSystem = "linux"

  private static let conditions: [(type: String, status: ConditionStatus, reason: String, message: String)] =
    [
      ("MemoryPressure", .false, "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
      ("DiskPressure", .false, "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
      ("PIDPressure", .false, "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
      ("Ready", .true, "KubeletReady", "kubelet is posting ready status"),
    ]

  package var name: String
  package var address: IPAddress
  /// In addition to the host name, the operating system and the architecture.
  package var labels: FieldMap<String> = [:]
  package var capacity: FieldMap<Quantity> = [:]
  package var info = NodeSystemInfo()

  package init(name: String, address: IPAddress) {
    self.name = name
    self.address = address
  }

  var allLabels: FieldMap<String> {
    var all: FieldMap<String> = [
      "kubernetes.io/hostname": name, "kubernetes.io/os": Self.operatingSystem,
      "kubernetes.io/arch": info.architecture,
    ]
    all.merge(labels)
    return all
  }

  /// The object that registers the node.
  func node(now: Timestamp) -> Node {
    var node = Node()
    node.metadata.name = name
    node.metadata.labels = allLabels
    node.metadata.annotations = ["volumes.kubernetes.io/controller-managed-attach-detach": "true"]
    node.status = status(of: node, volumesInUse: [], now: now)
    return node
  }

  /// Its own resources, and those that others have added to the node.
  func capacity(of node: Node) -> FieldMap<Quantity> {
    var all = node.status.capacity
    all.merge(capacity)
    return all
  }

  /// The node's status with the kubelet's part brought up to date. A condition that still holds keeps its
  /// times: the Lease is the heartbeat.
  func status(of node: Node, volumesInUse: [String], now: Timestamp) -> NodeStatus {
    var status = node.status
    status.capacity = capacity(of: node)
    status.allocatable = status.capacity
    status.addresses = [("InternalIP", address.text), ("Hostname", name)].map { type, text in
      NodeAddress.with { ($0.type, $0.address) = (type, text) }
    }
    status.nodeInfo = info.with { $0.operatingSystem = Self.operatingSystem }
    status.volumesInUse = volumesInUse
    var conditions = status.conditions
    for own in Self.conditions {
      let index = conditions.firstIndex { $0.type == own.type }
      let old = index.map { conditions[$0] }
      if old?.status == own.status, old?.reason == own.reason { continue }
      let new = NodeCondition.with {
        ($0.type, $0.status, $0.reason, $0.message) = (own.type, own.status, own.reason, own.message)
        $0.lastHeartbeatTime = now
        $0.lastTransitionTime = old?.status == own.status ? old?.lastTransitionTime : now
      }
      if let index { conditions[index] = new } else { conditions.append(new) }
    }
    status.conditions = conditions
    return status
  }
}
