package import KubeObject
internal import KubeTypes
package import Kubelet

extension SimulatedNodes {
  package struct Settings: Sendable {
    /// A node's number determines its address, of which there are this many.
    package static let numbers = 0...131_071

    package var count: Int
    package var namePrefix = "node-"
    package var firstIndex = 1
    package var cpu = Quantity(32)
    package var memory = Quantity(128 << 30, format: .binarySI)
    package var maxPods = 110
    /// The nodes are dealt out to `zone-1`, `zone-2` and so on. With 0 they have no zone.
    package var zones = 0
    package var labels: [String: String] = [:]
    package var leaseDuration = Duration.seconds(4)
    package var provisionsVolumes = true
    /// Without this, only warnings become Events.
    package var recordsNormalEvents = true

    package init(count: Int) { self.count = count }

    /// The kubelet of the node with this number.
    package func kubelet(number: Int) -> Kubelet {
      // RFC 2544 sets 198.18.0.0/15 aside for benchmarks.
      var node = NodeDescription(
        name: "\(namePrefix)\(number)", address: IPAddress(.v4, 0xc612_0000 + UInt128(number)))
      node.labels = FieldMap(labels.sorted { $0.key < $1.key })
      node.labels[SimulatedNodes.label] = "true"
      if zones > 0 {
        node.labels["topology.kubernetes.io/zone"] = "zone-\((number % zones + zones - 1) % zones + 1)"
      }
      node.capacity = [
        "cpu": cpu, "memory": memory, "pods": Quantity(Int64(maxPods)),
        "ephemeral-storage": Quantity(1 << 40, format: .binarySI),
      ]
      node.info = .with {
        ($0.architecture, $0.osImage, $0.kernelVersion) = ("amd64", "Simulated", "simulated")
        $0.kubeletVersion = NodeDescription.kubeletVersion
      }
      var settings = Kubelet.Settings()
      // Nothing is really mounted or set, so a pod may ask for whatever some real node could offer.
      settings.capabilities.assignsDevices = true
      settings.allowedUnsafeSysctls = ["*"]
      settings.leaseDuration = leaseDuration
      settings.leasePhase = Double(number - firstIndex) / Double(count)
      settings.recordsNormalEvents = recordsNormalEvents
      return Kubelet(node, settings: settings)
    }

    /// The runtime of the node with this number. Its own range is a /24 of 100.64.0.0/10 (RFC 6598), or once that
    /// is used up, of the reserved 240.0.0.0/4.
    package func runtime(number: Int) -> SimulatedRuntime {
      let first: UInt128 = number < 1 << 14 ? 0x6440_0000 : 0xf000_0000
      guard let range = CIDR(address: IPAddress(.v4, first + UInt128(number) << 8), prefix: 24) else {
        preconditionFailure("24 is a prefix length of IPv4")
      }
      return SimulatedRuntime(ownRange: range)
    }
  }
}
