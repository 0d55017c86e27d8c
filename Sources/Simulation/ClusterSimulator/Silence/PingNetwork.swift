internal import Bytes
internal import KubeObject

/// Carries the pings among nodes, and records who has really missed whom.
final class PingNetwork {
  /// Whether a ping or its response is lost.
  var drops: (_ sender: String, _ target: String) -> Bool = { _, _ in false }
  let addresses: [String: IPAddress]
  private let nodes: [String]
  private var lossyNode: String?
  private var random: SplitMix64
  /// By target and sender: when the present series of failed pings began, and the longest series.
  private var silences: [String: [String: (since: Duration?, longest: Duration)]] = [:]

  init(_ nodes: [String], seed: UInt64) {
    self.nodes = nodes
    random = SplitMix64(seed: seed)
    addresses = Dictionary(
      uniqueKeysWithValues: nodes.indices.map { (nodes[$0], IPAddress(.v4, UInt128($0))) })
  }

  /// Returns whether the target responds.
  func ping(_ address: IPAddress, from sender: String, at now: Duration) -> Bool {
    let target = nodes[Int(address.number)]
    let isLossy = sender == lossyNode || target == lossyNode
    guard drops(sender, target) || (isLossy && !random.chance(0.8 * 0.8)) else {
      silences[target]?[sender]?.since = nil
      return true
    }
    let before = silences[target]?[sender]
    let since: Duration = before?.since ?? now
    let longest: Duration = max(before?.longest ?? .zero, now - since)
    silences[target, default: [:]][sender] = (since: since, longest: longest)
    return false
  }

  /// The node loses a fifth of its packets in each direction.
  func makeLossy(_ node: String) { lossyNode = node }

  func heal() {
    drops = { _, _ in false }
    lossyNode = nil
  }

  /// The longest silence of a node, for each other node that has missed it since `forgetSilences`.
  func longestSilences(of node: String) -> [Duration] {
    silences[node, default: [:]].values.map { $0.longest }
  }

  func forgetSilences() { silences = [:] }
}
