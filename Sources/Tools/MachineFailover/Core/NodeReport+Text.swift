import StoreAdministration

extension NodeReport {
  package var text: String {
    var table = Summary.table(labels: ["probe"], median: "moved median")
    for summary in summaries {
      table.add([summary.probe.rawValue] + summary.cells(failed: summary.requests == 0 ? "-" : nil))
    }
    return table.text()
  }
}

extension NodeReport.Round {
  /// A line for each time.
  var lines: [String] {
    NodeReport.Kind.allCases.map { kind -> String in
      kind.rawValue + " " + (probes[kind]?.text ?? "DID NOT MOVE (\(probes[kind]?.lastError ?? "timed out"))")
    }
  }
}
