internal import HostNetworking
package import KubeObject
package import KubeTypes

/// What a kubelet says about its machine.
package struct NodeDescription: Sendable {
  package static let kubeletVersion = "v1.36.0+tern"
  static let operatingSystem = "linux"

  package var name: String
  package var address: IPAddress
  /// The address of the other family, on a dual-stack node.
  package var secondaryAddress: IPAddress?
  /// Where clients outside the cluster reach the machine. Behind NAT, no link has them.
  package var externalAddresses: [IPAddress] = []
  /// Of the kubelet's HTTPS API. 0 if it has none.
  package var port = 0
  /// A cloud controller manager initializes the Node and owns its addresses.
  package var usesExternalCloudProvider = false
  /// The cloud's name for the machine, or empty. It is set only when the Node is created.
  package var providerID = ""
  /// The operator has chosen the addresses, so the cloud provider is told to keep them.
  package var hasProvidedAddress = false
  /// They are set only when the Node is created.
  package var taints: [Taint] = []
  /// The features of the host (KEP-5328), beside those that every node declares.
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
      if let threshold = thresholds.first(where: { $0.signal == signals[resource] && $0.gracePeriod == .zero }
      ) {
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

  var annotations: FieldMap<String> {
    var all: FieldMap<String> = ["volumes.kubernetes.io/controller-managed-attach-detach": "true"]
    if usesExternalCloudProvider, hasProvidedAddress {
      all["alpha.kubernetes.io/provided-node-ip"] = addresses.map(\.text).joined(separator: ",")
    }
    return all
  }

  /// The object that registers the node, without its status.
  var node: Node {
    var node = Node()
    node.metadata.name = name
    node.metadata.labels = allLabels
    node.metadata.annotations = annotations
    if !providerID.isEmpty { node.spec.providerID = providerID }
    var taints = taints
    if usesExternalCloudProvider {
      let key = ExternalCloud.uninitializedTaint
      taints.removeAll { $0.key == key }
      taints.append(.with { ($0.key, $0.value, $0.effect) = (key, "true", .noSchedule) })
    }
    if !taints.isEmpty { node.spec.taints = taints }
    return node
  }

  /// Its own resources, and those that others have added to the node.
  func capacity(of node: Node) -> FieldMap<Quantity> {
    var all = node.status.capacity
    all.merge(capacity)
    return all
  }

  func allocatable(of node: Node) -> FieldMap<Quantity> {
    var all = capacity(of: node)
    all.merge(allocatable)
    return all
  }

  /// The node's status, with this description in it.
  func status(of node: Node) -> NodeStatus {
    var status = node.status
    status.capacity = capacity(of: node)
    status.allocatable = allocatable(of: node)
    if !usesExternalCloudProvider || status.addresses.isEmpty {
      let own = addresses.map { ("InternalIP", $0.text) } + externalAddresses.map { ("ExternalIP", $0.text) }
      status.addresses = (own + [("Hostname", name)]).map { type, text in
        NodeAddress.with { ($0.type, $0.address) = (type, text) }
      }
    }
    if port != 0 { status.daemonEndpoints.kubeletEndpoint.Port = port }
    status.nodeInfo = info.with {
      $0.operatingSystem = Self.operatingSystem
      if $0.containerRuntimeVersion.isEmpty {
        $0.containerRuntimeVersion = status.nodeInfo.containerRuntimeVersion
      }
    }
    return status
  }
}
