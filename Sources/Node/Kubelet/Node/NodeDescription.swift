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
  /// The address of the other family, on a dual-stack node.
  package var secondaryAddress: IPAddress?
  /// Of the kubelet's HTTPS API. 0 if it has none.
  package var port = 0
  /// A cloud controller manager initializes the Node and owns its addresses.
  package var usesExternalCloudProvider = false
  /// The operator has chosen the addresses, so the cloud provider is told to keep them.
  package var hasProvidedAddress = false
  /// They are set only when the Node is created.
  package var taints: [Taint] = []
  /// The features of the host (KEP-5328), such as `ExtendWebSocketsToKubelet`. The core adds its own.
  package var declaredFeatures: [String] = []
  /// In addition to the host name, the operating system and the architecture.
  package var labels: FieldMap<String> = [:]
  /// `pods` is the greatest number of pods.
  package var capacity: FieldMap<Quantity> = [:]
  /// What pods may use of a resource, where that is less than its capacity.
  package var allocatable: FieldMap<Quantity> = [:]
  package var info = NodeSystemInfo()

  package init(name: String, address: IPAddress) {
    self.name = name
    self.address = address
  }

  package var addresses: [IPAddress] { [address] + (secondaryAddress.map { [$0] } ?? []) }

  /// Sets `allocatable` for every resource: its capacity, less what is reserved and what eviction keeps free.
  package mutating func setAllocatable(reserved: FieldMap<Quantity> = [:], thresholds: [EvictionThreshold]) {
    let signals: [String: EvictionThreshold.Signal] = ["memory": .memory, "ephemeral-storage": .nodeBytes]
    allocatable = capacity
    for (resource, total) in capacity {
      var rest = total - (reserved[resource] ?? Quantity(0))
      if let threshold = thresholds.first(where: { $0.signal == signals[resource] }) {
        rest = rest - Quantity(Int64(threshold.value(capacity: Int(total.value))))
      }
      for (name, pages) in capacity where resource == "memory" && name.hasPrefix("hugepages-") {
        rest = rest - pages
      }
      allocatable[resource] = rest.sign < 0 ? Quantity(0) : rest
    }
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
