internal import Reporting

/// The combined results of one or more seeds.
package struct ClusterReport: Sendable {
  private var outcomes: [SeedOutcome] = []
  var cpuSeconds = 0.0
  /// The flags that replay a seed with the same options, each after a space.
  var replayFlags = ""
  /// The flags of the smallest run that still fails, if it was searched for.
  var shrunk: String?

  /// Keeps the outcomes in the order of their seeds, whichever finished first.
  mutating func add(_ outcome: SeedOutcome) {
    outcomes.insert(outcome, at: outcomes.lastIndex { $0.seed < outcome.seed }.map { $0 + 1 } ?? 0)
  }

  var failures: [SeedOutcome] { outcomes.filter { $0.violation != nil } }

  package var hasFailures: Bool { !failures.isEmpty }

  /// Whether every coverage point was reached at least once.
  package var isComplete: Bool { missed.isEmpty }

  private var missed: [String] {
    CoveragePoint.allCases.filter { point in !outcomes.contains { $0.reached.contains(point) } }.map(
      \.rawValue)
  }

  private var simulatedSeconds: Double { outcomes.map(\.simulatedSeconds).reduce(0, +) }
  private var requests: Int { outcomes.map(\.requests).reduce(0, +) }
  private var writes: Int { outcomes.map(\.writes).reduce(0, +) }
  private var fingerprint: String { String(outcomes.map(\.fingerprint).reduce(0, ^), radix: 16) }

  private var faults: [String: Int] {
    Dictionary(outcomes.flatMap(\.faults).map { ($0.key.rawValue, $0.value) }, uniquingKeysWith: +)
  }

  var summary: String {
    "\(outcomes.count) seeds, \(Text.fixed(simulatedSeconds / 3600, 2)) simulated hours, "
      + "\(Int(simulatedSeconds / max(cpuSeconds, 0.001))) × real time per core"
  }

  package var text: String {
    var lines: [String] = []
    for failure in failures.prefix(3) {
      lines.append("seed \(failure.seed):")
      lines += (failure.story + [failure.violation?.description ?? ""]).map { "  \($0)" }
      lines += ["  replay: tern simulate --cluster --seed \(failure.seed)\(replayFlags) --story", ""]
    }
    if let shrunk { lines.append("minimal failing run: tern simulate --cluster \(shrunk)") }
    lines += [summary, "\(requests) requests and \(writes) writes, without those of Leases"]
    let injected = faults.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
    lines.append("faults: \(injected.isEmpty ? "none" : injected.joined(separator: ", "))")
    if outcomes.count > 1 {
      lines.append("coverage points not reached: \(missed.isEmpty ? "none" : missed.joined(separator: ", "))")
    }
    lines.append("fingerprint: \(fingerprint)")
    let failed = failures.map { "\($0.seed)" }.joined(separator: ", ")
    lines.append(failed.isEmpty ? "no invariant was violated" : "FAILED: seeds \(failed)")
    return lines.joined(separator: "\n")
  }

  private struct Encoded: Encodable {
    struct Failure: Encodable {
      var seed: UInt64
      var violations: [String]
    }

    var seeds: Int
    var simulatedSeconds: Double
    var cpuSeconds: Double
    var operations: Int
    var revisions: Int
    var faults: [String: Int]
    var neverReached: [String]
    var fingerprint: String
    var failures: [Failure]
  }

  /// The keys that the store's simulator also has mean the same.
  package func json() throws -> String {
    try JSONText.encode(
      Encoded(
        seeds: outcomes.count, simulatedSeconds: simulatedSeconds, cpuSeconds: cpuSeconds,
        operations: requests,
        revisions: writes, faults: faults, neverReached: missed, fingerprint: fingerprint,
        failures: failures.map {
          Encoded.Failure(seed: $0.seed, violations: [$0.violation?.description ?? ""])
        }))
  }
}
