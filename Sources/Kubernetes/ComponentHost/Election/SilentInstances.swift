internal import ControllerRuntime
internal import HostNetworking
internal import KubeObject
internal import KubeTypes

/// Tells which candidates of an election run on a silent node.
struct SilentInstances: Sendable {
  static let id = SubscriptionID(2)
  static let subscription = Subscription(Node.resource, labelSelector: NodeSilence.label, onlyMetadata: true)

  private var nodes: Set<String> = []

  mutating func apply(_ update: WatchUpdate) {
    switch update {
    case .replace(let objects, _): nodes = Set(objects.map { Node($0).name })
    case .put(let object): nodes.insert(Node(object).name)
    case .remove(let object): nodes.remove(Node(object).name)
    case .bookmark, .synchronized, .connected, .disconnected: break
    }
  }

  /// Tern's identities are `NAME_PID_UUID`. Upstream's have two parts, and never count: their writes are not fenced.
  func contains(_ identity: String?) -> Bool {
    guard !nodes.isEmpty, let parts = identity?.split(separator: "_"), parts.count == 3 else { return false }
    return nodes.contains(String(parts[0]))
  }
}
