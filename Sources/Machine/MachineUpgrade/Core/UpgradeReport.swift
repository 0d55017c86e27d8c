internal import Reporting

/// The result of `tern upgrade`. The property names are the keys of `--output json`.
package struct UpgradeReport: Encodable, Sendable {
  struct Entry: Encodable, Sendable {
    enum State: String, Encodable {
      /// It ran the version already.
      case current
      case pending, restarted, failed, skipped, blocked
    }

    var name: String
    var kind: String
    /// What it ran when the command began.
    var from: String?
    var state: State
  }

  var version: String
  var snapshot: String?
  /// Those to restart come first, in the order of the first plan.
  var machines: [Entry] = []
  var problems: [UpgradePlan.Problem] = []
  /// Why the upgrade has not begun, or has stopped, and what to do.
  package var error: String?

  mutating func begin(_ plan: UpgradePlan, _ observed: [UpgradeFacts], skipping: Set<String>) {
    let order = Dictionary(plan.steps.enumerated().map { ($1.name, $0) }) { first, _ in first }
    let blocked = Set(plan.problems.map(\.machine))
    machines = observed.sorted { (order[$0.name] ?? .max, $0.name) < (order[$1.name] ?? .max, $1.name) }.map {
      let state: Entry.State =
        blocked.contains($0.name)
        ? .blocked : skipping.contains($0.name) ? .skipped : order[$0.name] == nil ? .current : .pending
      return Entry(
        name: $0.name, kind: $0.master == nil ? "node" : "master", from: $0.report.running, state: state)
    }
  }

  mutating func set(_ name: String, to state: Entry.State) {
    if let index = machines.firstIndex(where: { $0.name == name }) { machines[index].state = state }
  }

  /// Lists the problems, and says how to get past those of nodes.
  func refusal(skipping: Set<String>) -> String {
    var lines =
      ["the cluster is not ready for \(version):"] + problems.map { "  \($0.machine): \($0.message)" }
    let nodes = problems.filter { $0.canBeSkipped && $0.kind != .downgrade }.map(\.machine)
    if !nodes.isEmpty {
      let list = skipping.union(nodes).sorted().joined(separator: ",")
      lines.append("To leave these nodes as they are, pass --skip \(list).")
    }
    return lines.joined(separator: "\n")
  }

  /// What to do about a machine that has not come back.
  func remedy(for step: UpgradePlan.Step) -> String {
    let name = step.name
    let from = machines.first { $0.name == name }?.from
    let previous = from.flatMap { $0 == version ? nil : $0 } ?? "the previous version"
    return """
      No further machine was restarted. See `journalctl -u tern` on \(name).
      To go on, repair it and run `tern upgrade` again\(step.isMaster ? "" : ", or pass --skip \(name)").
      To go back, install \(previous) on every machine, run `systemctl restart tern` on \(name), and then \
      `tern upgrade --allow-downgrade`.
      """ + (snapshot.map { " That keeps the data, of which \($0) is a snapshot." } ?? "")
  }

  package var text: String {
    var table = Table([("NAME", .left), ("KIND", .left), ("FROM", .left), ("TO", .left), ("STATE", .left)])
    for machine in machines {
      table.add([machine.name, machine.kind, machine.from ?? "unknown", version, machine.state.rawValue])
    }
    return table.text()
  }
}
