/// What `tern failover --machine --output json` writes. Fields are only ever added. Times are milliseconds.
package struct MachineReport: Encodable, Sendable {
  typealias Summary = ProbeSummary<ProbeKind>

  struct Round: Encodable, Sendable {
    var fault: MachineFault
    /// In UTC, as in the servers' logs.
    var began: String
    var machine: String
    var processes: [String]
    /// Those of `processes` that led the store or held the Lease of an election.
    var leaders: [String]
    var probes: [ProbeKind: ProbeMeasurement]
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
        return measurements.isEmpty ? nil : Summary(probe, fault: fault, of: measurements)
      }
    }
  }

  /// No acknowledged write was lost, and every probe recovered in every round.
  package var hasPassed: Bool {
    storeWrites.lost.isEmpty && apiWrites.lost.isEmpty && summaries.allSatisfy { $0.unrecovered == 0 }
  }
}
