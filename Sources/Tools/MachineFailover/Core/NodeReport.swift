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

  struct Measurement: Encodable, Sendable {
    /// From the fault until it had moved. Absent if it has not.
    var gap: Double?
    /// Both count while the node is cut off, and are 0 for pods.
    var requests = 0
    var failures = 0
    var lastError: String?
  }

  package struct Round: Encodable, Sendable {
    var node: String
    /// In UTC, as in the servers' logs.
    var began: String
    var probes: [Kind: Measurement] = [:]

    var hasRecovered: Bool { Kind.allCases.allSatisfy { probes[$0]?.gap != nil } }
  }

  struct Summary: Encodable, Sendable {
    var probe: Kind
    var rounds: Int
    /// The rounds without a gap. The median and the maximum are those of the others.
    var unrecovered: Int
    var median: Double?
    var max: Double?
    var requests: Int
    var failures: Int
  }

  let schema = 1
  let rounds: [Round]
  let summaries: [Summary]

  init(rounds: [Round]) {
    self.rounds = rounds
    summaries = Kind.allCases.map { kind -> Summary in
      let measurements = rounds.compactMap { $0.probes[kind] }
      let gaps = measurements.compactMap(\.gap)
      let requests = measurements.map(\.requests).reduce(0, +)
      let failures = measurements.map(\.failures).reduce(0, +)
      return Summary(
        probe: kind, rounds: rounds.count, unrecovered: rounds.count - gaps.count,
        median: Milliseconds.median(of: gaps), max: gaps.max(), requests: requests, failures: failures)
    }
  }

  package var hasPassed: Bool { rounds.allSatisfy(\.hasRecovered) }
}

extension NodeReport.Measurement {
  init(_ meter: TrafficMeter) {
    self.init(
      gap: meter.gap.map(Milliseconds.of), requests: meter.requests, failures: meter.failures,
      lastError: meter.lastError)
  }
}
