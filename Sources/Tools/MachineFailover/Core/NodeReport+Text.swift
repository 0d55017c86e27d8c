import Reporting

extension NodeReport {
  package var text: String {
    var table = Table([
      ("probe", .left), ("rounds", .right), ("moved median", .right), ("max", .right),
      ("failed requests", .right), ("unrecovered", .right),
    ])
    for summary in summaries {
      let gaps = [summary.median, summary.max].map { $0.map(Milliseconds.text) ?? "-" }
      let failures =
        summary.requests == 0 ? "-" : "\(Text.grouped(summary.failures)) of \(Text.grouped(summary.requests))"
      table.add([
        summary.probe.rawValue, "\(summary.rounds)", gaps[0], gaps[1], failures, "\(summary.unrecovered)",
      ])
    }
    return table.text()
  }
}

extension NodeReport.Round {
  /// The times in one line.
  var text: String {
    NodeReport.Kind.allCases.map { kind -> String in
      guard let probe = probes[kind], let gap = probe.gap else {
        return "\(kind.rawValue) DID NOT MOVE (\(probes[kind]?.lastError ?? "timed out"))"
      }
      let failures = probe.failures > 0 ? " (\(probe.failures) failed)" : ""
      return "\(kind.rawValue) \(Milliseconds.text(gap))\(failures)"
    }.joined(separator: ", ")
  }
}
