import Console
import Reporting
import StoreAdministration

extension MachineReport {
  private static let lossesShown = 10

  package var text: String {
    var table = Summary.table(labels: ["fault", "probe"], median: "gap median")
    for summary in summaries {
      // A watch makes no request for each event.
      let cells = summary.cells(failed: summary.probe == .watchEvents ? "\(summary.failures)" : nil)
      table.add([summary.fault?.title ?? "", summary.probe.title] + cells)
    }
    var lines = [table.text(), ""]
    for (name, reason) in notMeasured.sorted(by: { $0.key < $1.key }) {
      lines.append(Message.wrapped("\(ProbeKind(rawValue: name)?.title ?? name) was not measured: \(reason)"))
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
  /// A line for each gap.
  var lines: [String] {
    ProbeKind.allCases.compactMap { kind -> String? in
      guard let probe = probes[kind] else { return nil }
      return kind.title + " " + (probe.text ?? "DID NOT RECOVER (\(probe.lastError ?? "no response"))")
    }
  }
}
