import Host
import Reporting

extension StatusReport {
  /// A scheduler or a controller manager of `tern up`.
  package struct Component: Codable, Hashable, Sendable {
    package enum State: String, Codable, Sendable {
      /// It holds the Lease.
      case active
      case standby
      case stopped
      /// It runs, but the Lease cannot be read.
      case unknown
    }

    package var name: String
    /// `scheduler`, `controller-manager` or `cloud-controller-manager`.
    package var role: String
    package var state: State

    package init(name: String, role: String, state: State) {
      self.name = name
      self.role = role
      self.state = state
    }
  }

  /// A Node object, as the API servers have it.
  package struct Node: Codable, Hashable, Sendable {
    package var name: String
    package var ready: Bool
    package var simulated: Bool
    /// The pods that are bound to it and have not finished.
    package var pods: Int
    /// The name and version of its container runtime, such as `containerd://1.6.20`.
    package var runtime: String?
    /// Its InternalIP.
    package var address: String?

    package init(name: String, ready: Bool, simulated: Bool, pods: Int) {
      self.name = name
      self.ready = ready
      self.simulated = simulated
      self.pods = pods
    }
  }

  private static let nodesShown = 20

  func componentsText() -> String {
    guard let components else { return "" }
    var table = Table([("COMPONENT", .left), ("ROLE", .left), ("STATE", .left)])
    for component in components { table.add([component.name, component.role, component.state.rawValue]) }
    return "\n\n" + table.text()
  }

  /// Of a large cluster it shows only the first nodes, and prefers those that are not ready.
  func nodesText() -> String {
    guard let nodes, !nodes.isEmpty else { return "" }
    let isCut = nodes.count > Self.nodesShown
    let ordered = isCut ? nodes.filter { !$0.ready } + nodes.filter(\.ready) : nodes
    var table = Table([("NODE", .left), ("STATE", .left), ("RUNTIME", .left), ("PODS", .right)])
    for node in ordered.prefix(Self.nodesShown) {
      table.add([
        node.name, node.ready ? "ready" : "not ready",
        node.simulated ? "simulated" : node.runtime?.escapingControlCharacters ?? "-", "\(node.pods)",
      ])
    }
    guard isCut else { return "\n\n" + table.text() }
    let pods = nodes.reduce(0) { $0 + $1.pods }
    return "\n\n" + table.text()
      + "\n\(nodes.count(where: \.ready)) of \(nodes.count) nodes ready, with \(pods) pods; --output json lists all"
  }
}
