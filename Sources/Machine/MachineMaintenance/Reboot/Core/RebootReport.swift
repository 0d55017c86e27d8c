internal import Reporting

/// The result of `tern reboot`. The property names are the keys of `--output json`.
package struct RebootReport: Encodable, Sendable {
  struct Entry: Encodable, Sendable {
    var name: String
    var kind: String
    var state: RebootRound.State
  }

  /// Those that are finished come first, and then the others in their order.
  var machines: [Entry] = []
  var problems: [RebootFacts.Problem] = []
  var warnings: [String] = []
  /// How the command has ended, unless it has failed.
  var result: String?
  /// Why the round has not begun, or has stopped, and what to do.
  package var error: String?

  mutating func list(_ entries: [RebootRound.Entry]) {
    machines = entries.map { Entry(name: $0.name, kind: $0.isMaster ? "master" : "node", state: $0.state) }
  }

  /// Lists the problems, and the flags that get past them.
  var refusal: String {
    var lines = ["the cluster is not ready for a reboot:"] + problems.map { "  \($0.machine): \($0.message)" }
    let forced: [RebootFacts.Problem.Kind] = [.pods, .tooFewMasters]
    if problems.contains(where: { forced.contains($0.kind) }) {
      lines.append("To accept the loss of such pods, or a pause of the API, pass --force.")
    }
    let names = Set(problems.filter { !forced.contains($0.kind) && $0.kind != .quorum }.map(\.machine))
    if !names.isEmpty {
      lines.append("To leave these machines out, pass --skip \(names.sorted().joined(separator: ",")).")
    }
    return lines.joined(separator: "\n")
  }

  package var text: String {
    var table = Table([("NAME", .left), ("KIND", .left), ("STATE", .left)])
    for machine in machines { table.add([machine.name, machine.kind, machine.state.rawValue]) }
    let lines = (machines.isEmpty ? [] : [table.text()]) + warnings.map { "warning: \($0)" }
    return (lines + [result].compactMap(\.self)).joined(separator: "\n")
  }
}
