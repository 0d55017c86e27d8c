/// How many nodes were rejected for which reasons.
struct Diagnosis: Sendable {
  /// There are few different reasons, so a list is faster than a dictionary.
  private var counts: [(reason: Rejection, nodes: Int)] = []

  mutating func add(_ reason: Rejection, nodes: Int = 1) {
    guard nodes > 0 else { return }
    for index in counts.indices where counts[index].reason == reason {
      counts[index].nodes += nodes
      return
    }
    counts.append((reason, nodes))
  }

  var remedies: ClusterChanges { counts.reduce(.node) { $0.union($1.reason.remedies) } }

  /// Returns the summary that people and autoscalers know from Kubernetes, such as
  /// `0/3 nodes are available: 1 Too many pods, 2 Insufficient cpu.`
  func summary(for requests: Resources) -> String {
    var nodesByMessage: [String: Int] = [:]
    for (reason, nodes) in counts {
      for message in reason.messages(for: requests) { nodesByMessage[message, default: 0] += nodes }
    }
    let parts = nodesByMessage.map { "\($0.value) \($0.key)" }.sorted()
    return Self.summary(nodeCount: counts.reduce(0) { $0 + $1.nodes }, parts.joined(separator: ", "))
  }

  static func summary(nodeCount: Int, _ reasons: String) -> String {
    "0/\(nodeCount) nodes are available: \(reasons)."
  }
}

/// Something about the pod itself that keeps it off every node.
struct PodProblem: Error, Sendable {
  enum Kind: Sendable {
    case unschedulable
    case error
    /// The pod waits for something that is under way. It is not reported, so that no autoscaler acts on it.
    case notYet
  }

  var message: String
  var remedies: ClusterChanges
  var kind = Kind.unschedulable
}
