internal import KubeObject
internal import KubeTypes
internal import NFTables

struct NamedPort: Hashable, Sendable {
  var name: String
  var transport: TransportProtocol
}

/// What policies look at in a pod.
struct PodRecord: Equatable, Sendable {
  var labels: [String: String]
  var ports: [NamedPort: UInt16] = [:]
  var addresses: [IPAddress] = []

  func matches(_ selector: LabelSelector) -> Bool { selector.matches { labels[$0] } }
}

extension PodRecord {
  /// Nil for a pod that has ended, and for one with its node's addresses: no policy selects those or admits them.
  init?(_ pod: Pod) {
    let (spec, status) = (pod.spec, pod.status)
    guard !spec.hostNetwork, status.phase != .succeeded, status.phase != .failed else { return nil }
    self.init(labels: pod.labels.dictionary)
    for container in spec.containers + spec.initContainers.filter({ $0.restartPolicy == "Always" }) {
      for port in container.ports where !port.name.isEmpty {
        guard let transport = TransportProtocol(field: port.protocol) else { continue }
        let name = NamedPort(name: port.name, transport: transport)
        ports[name] = ports[name] ?? UInt16(exactly: port.containerPort)
      }
    }
    // The address of a sandbox that has stopped may be another pod's by now.
    if !status.conditions.contains(where: { $0.type == "PodReadyToStartContainers" && $0.status == .false }) {
      addresses = status.podIPs.prefix(2).compactMap { IPAddress($0.ip) }
    }
  }
}

/// A pod of this node. Its addresses are those of its `PodAttachment`, and not those of its status.
struct LocalPod: Equatable, Sendable {
  var record: PodRecord
  var uid: String
  /// The UID that the runtime knows. That of a static pod differs from its mirror pod's.
  var sandboxUID: String
  /// Whether its status says that it has a sandbox.
  var hasAddress: Bool

  init?(_ pod: Pod) {
    guard var record = PodRecord(pod) else { return nil }
    hasAddress = !exchange(&record.addresses, with: []).isEmpty
    self.record = record
    uid = pod.uid
    sandboxUID = pod.annotations["kubernetes.io/config.mirror"] ?? pod.uid
  }
}
