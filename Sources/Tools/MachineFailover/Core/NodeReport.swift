/// What `tern failover --node --output json` writes. Fields are only ever added. Times are milliseconds.
package struct NodeReport: Encodable, Sendable {
  /// What has to move away from a lost node.
  enum Kind: String, Codable, CodingKeyRepresentable, Sendable, CaseIterable {
    /// Requests to a node port of another node.
    case traffic
    /// Requests to the LoadBalancer address that the node held.
    case address
    /// The node's pod, until its replacement is ready.
    case pods
  }

  typealias Summary = ProbeSummary<Kind>

  package struct Round: Encodable, Sendable {
    var node: String
    /// In UTC, as in the servers' logs.
    var began: String
    var probes: [Kind: ProbeMeasurement] = [:]

    var hasRecovered: Bool { Kind.allCases.allSatisfy { probes[$0]?.gap != nil } }
  }

  let schema = 1
  let rounds: [Round]
  let summaries: [Summary]

  init(rounds: [Round]) {
    self.rounds = rounds
    summaries = Kind.allCases.map { kind -> Summary in
      Summary(kind, of: rounds.map { $0.probes[kind] ?? ProbeMeasurement() })
    }
  }

  package var hasPassed: Bool { rounds.allSatisfy(\.hasRecovered) }
}
