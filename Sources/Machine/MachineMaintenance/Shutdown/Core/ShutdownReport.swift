internal import Reporting

/// The result of `tern shutdown`. The property names are the keys of `--output json`.
package struct ShutdownReport: Encodable, Sendable {
  enum State: String, Encodable, Sendable {
    /// It has responded, and can be asked to switch itself off.
    case ready
    /// These two switch themselves off, whatever becomes of the command. The second has stopped its pods.
    case stopping, stopped
    case silent, earlierRelease, failed
  }

  struct Entry: Encodable, Sendable {
    var name: String
    var kind: String
    var state: State
  }

  /// Nodes come first.
  var machines: [Entry] = []
  /// Why the other machines could not be reached.
  var apiFailure: String?
  /// Which machines stay on, and what to do.
  package var error: String?

  /// Sets `error`.
  mutating func conclude(isDryRun: Bool) {
    let lines = machines.compactMap { machine -> String? in
      let cause: String? =
        switch machine.state {
        case .stopping, .stopped: nil
        case .ready: isDryRun ? nil : "it has not accepted the request"
        case .silent: "it does not respond. It is off, cut off, or tern.service does not run there"
        case .earlierRelease: "it runs an earlier release, or separate units, and does not know the request"
        case .failed: "it could not switch itself off. `journalctl -u tern` there says why"
        }
      return cause.map { "  \(machine.name): \(apiFailure == nil ? $0 : "it could not be asked")" }
    }
    guard !lines.isEmpty || apiFailure != nil else { return }
    let title =
      isDryRun ? "a shutdown would not switch all machines off" : "not all machines are switched off"
    let cause = apiFailure.map { ", because the API does not work: \($0)" } ?? ""
    let remedy = "Run `systemctl poweroff` on each of the others that is still on."
    error = (["\(title)\(cause)\(lines.isEmpty ? "." : ":")"] + lines + (isDryRun ? [] : [remedy]))
      .joined(separator: "\n")
  }

  package var text: String {
    var table = Table([("NAME", .left), ("KIND", .left), ("STATE", .left)])
    for machine in machines { table.add([machine.name, machine.kind, machine.state.rawValue]) }
    return table.text()
  }
}
