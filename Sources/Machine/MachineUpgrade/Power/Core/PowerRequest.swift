/// What `tern reboot` or `tern shutdown` asks of a machine, as the annotation `PowerKey.request`.
///
/// It names the boot that is to end, so it is carried out once. It also names a ticket that the machine has just
/// issued, so it is carried out now or never: not when a partition heals, and not when a backup is restored.
package struct PowerRequest: Sendable, Equatable {
  /// The nodes go first. The masters go last, and serve the API until all machines have stopped their pods.
  package enum Turn: String, Sendable, CaseIterable { case first, last }

  package enum Action: Sendable, Equatable {
    case reboot
    /// After at most `seconds`.
    case powerOff(Turn, seconds: Int)
  }

  /// Well below `PowerKey.returnTime`.
  package static let powerOffSeconds = 1...600

  package var action: Action
  package var boot: String
  package var ticket: String

  package init(_ action: Action, answering report: PowerReport) {
    (self.action, boot, ticket) = (action, report.boot, report.ticket)
  }

  package init?(_ text: String) {
    let words = text.prefix(300).split(separator: " ").map(String.init)
    if words.count == 3, words[0] == "reboot" {
      action = .reboot
    } else if words.count == 5, words[0] == "poweroff", let turn = Turn(rawValue: words[3]),
      let seconds = Int(words[4]), Self.powerOffSeconds.contains(seconds)
    {
      action = .powerOff(turn, seconds: seconds)
    } else {
      return nil
    }
    (boot, ticket) = (words[1], words[2])
  }

  package var text: String {
    switch action {
    case .reboot: "reboot \(boot) \(ticket)"
    case .powerOff(let turn, let seconds): "poweroff \(boot) \(ticket) \(turn.rawValue) \(seconds)"
    }
  }
}
