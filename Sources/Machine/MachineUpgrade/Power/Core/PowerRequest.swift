/// What `tern reboot` or `tern shutdown` asks of a machine, as the annotation `PowerKey.request`.
///
/// It names the boot that is to end, so it is carried out once. It also names a ticket that the machine has just
/// issued, so it is carried out now or never: not when a partition heals, and not when a backup is restored.
package struct PowerRequest: Sendable, Equatable {
  package enum Action: Sendable, Equatable {
    case reboot
    /// After at most `seconds`. Those that go last serve the API until all machines have stopped their pods.
    case powerOff(goesLast: Bool, seconds: Int)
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
    } else if words.count == 5, words[0] == "poweroff", ["first", "last"].contains(words[3]),
      let seconds = Int(words[4]), Self.powerOffSeconds.contains(seconds)
    {
      action = .powerOff(goesLast: words[3] == "last", seconds: seconds)
    } else {
      return nil
    }
    (boot, ticket) = (words[1], words[2])
  }

  package var text: String {
    switch action {
    case .reboot: "reboot \(boot) \(ticket)"
    case .powerOff(let goesLast, let seconds):
      "poweroff \(boot) \(ticket) \(goesLast ? "last" : "first") \(seconds)"
    }
  }
}
