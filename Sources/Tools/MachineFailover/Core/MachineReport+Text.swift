import Reporting

extension MachineReport {
  private static let lossesShown = 10

  package var text: String {
    var table = Table(
      [("fault", .left), ("probe", .left)]
        + ["rounds", "gap median", "max", "failed requests", "unrecovered"].map { ($0, .right) })
    for summary in summaries {
      let gaps = [summary.median, summary.max].map { $0.map(Milliseconds.text) ?? "-" }
      // A watch makes no request for each event.
      let failures =
        summary.probe == .watchEvents
        ? "\(summary.failures)" : "\(Text.grouped(summary.failures)) of \(Text.grouped(summary.requests))"
      table.add(
        [summary.fault.title, summary.probe.title, "\(summary.rounds)"] + gaps
          + [failures, "\(summary.unrecovered)"])
    }
    var lines = [table.text(), ""]
    for (name, reason) in notMeasured.sorted(by: { $0.key < $1.key }) {
      lines.append("\(ProbeKind(rawValue: name)?.title ?? name) was not measured: \(reason)")
    }
    for (name, writes) in [("store", storeWrites), ("API", apiWrites)] {
      lines.append(
        "\(Text.grouped(writes.acknowledged)) \(name) writes acknowledged, \(writes.lost.count) lost")
      lines += writes.lost.prefix(Self.lossesShown).map { "LOST: \($0)" }
    }
    return lines.joined(separator: "\n")
  }
}

extension MachineReport.Round {
  /// The gaps in one line.
  var text: String {
    ProbeKind.allCases.compactMap { kind -> String? in
      guard let probe = probes[kind] else { return nil }
      guard let gap = probe.gap else {
        return "\(kind.title) DID NOT RECOVER (\(probe.lastError ?? "no response"))"
      }
      return "\(kind.title) \(Milliseconds.text(gap))"
        + (probe.failures > 0 ? " (\(probe.failures) failed)" : "")
    }.joined(separator: ", ")
  }
}
