/// What `tern failover --machine --output json` writes. Fields are only ever added. Times are milliseconds.
package struct MachineReport: Encodable, Sendable {
  struct Measurement: Encodable, Sendable {
    /// Absent if a client did not recover in time.
    var gap: Double?
    /// Both count from the fault until the master is back and the cluster is healthy.
    var requests: Int
    var failures: Int
    var lastError: String?
  }

  struct Round: Encodable, Sendable {
    var fault: MachineFault
    /// In UTC, as in the servers' logs.
    var began: String
    var machine: String
    var processes: [String]
    /// Those of `processes` that led the store or held the Lease of an election.
    var leaders: [String]
    var probes: [ProbeKind: Measurement]
  }

  struct Summary: Encodable, Equatable, Sendable {
    var fault: MachineFault
    var probe: ProbeKind
    var rounds: Int
    /// The rounds without a gap. The median and the maximum are those of the others.
    var unrecovered: Int
    var median: Double?
    var max: Double?
    var requests: Int
    var failures: Int
  }

  struct Writes: Encodable, Sendable {
    var acknowledged: Int
    /// Those that were not found at the end.
    var lost: [String]

    init(acknowledged: Set<String>, found: Set<String>) {
      self.acknowledged = acknowledged.count
      lost = acknowledged.subtracting(found).sorted()
    }
  }

  let schema = 1
  let rounds: [Round]
  let summaries: [Summary]
  /// The reason for each probe or fault that was left out.
  let notMeasured: [String: String]
  let storeWrites: Writes
  let apiWrites: Writes

  init(rounds: [Round], notMeasured: [String: String], storeWrites: Writes, apiWrites: Writes) {
    self.rounds = rounds
    self.notMeasured = notMeasured
    self.storeWrites = storeWrites
    self.apiWrites = apiWrites
    summaries = MachineFault.allCases.flatMap { fault in
      ProbeKind.allCases.compactMap { probe -> Summary? in
        let measurements = rounds.filter { $0.fault == fault }.compactMap { $0.probes[probe] }
        return measurements.isEmpty ? nil : Summary(fault, probe, measurements)
      }
    }
  }

  /// No acknowledged write was lost, and every probe recovered in every round.
  package var hasPassed: Bool {
    storeWrites.lost.isEmpty && apiWrites.lost.isEmpty && summaries.allSatisfy { $0.unrecovered == 0 }
  }
}

extension MachineReport.Measurement {
  init(_ meter: GapMeter) {
    self.init(
      gap: meter.gap.map(Milliseconds.of), requests: meter.requests,
      failures: meter.failures, lastError: meter.failures > 0 ? meter.lastError : nil)
  }
}

extension MachineReport.Summary {
  fileprivate init(_ fault: MachineFault, _ probe: ProbeKind, _ measurements: [MachineReport.Measurement]) {
    let gaps = measurements.compactMap(\.gap).sorted()
    self.init(
      fault: fault, probe: probe, rounds: measurements.count, unrecovered: measurements.count - gaps.count,
      median: Milliseconds.median(of: gaps), max: gaps.last,
      requests: measurements.map(\.requests).reduce(0, +), failures: measurements.map(\.failures).reduce(0, +)
    )
  }
}
