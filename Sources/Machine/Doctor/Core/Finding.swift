/// The result of one check, or one of the things that it has found wrong.
package struct Finding: Sendable, Equatable, Encodable {
  package enum Severity: String, Sendable, Encodable {
    case ok
    /// The cluster works, but is slow or at risk.
    case warning
    /// Something does not work, or would not.
    case error
  }

  /// A cure that gives up masters. Silent ones may be serving beyond a partition, so only a person can tell.
  package struct LossCure: Sendable, Equatable, Encodable {
    package let masters: [String]
    /// Like `Finding.command`, but only to be run if all of `masters` are lost for good.
    package let command: String
  }

  package let severity: Severity
  /// One word, such as `clock`, which is also the row in docs/operate/troubleshooting.md.
  package let check: String
  /// What was observed, as a clause without a full stop. With `.ok` it is no problem.
  package let problem: String
  /// Whole sentences, and then commands on lines of their own. Empty with `.ok`.
  package let remedy: String
  /// The cure as a line for `sh`, to be run as root on this machine. It asks nothing. Nil if the cure needs a
  /// person's decision, or another machine.
  package let command: String?
  package let ifLost: LossCure?

  package init(
    _ severity: Severity, _ check: String, _ problem: String, remedy: String = "", command: String? = nil,
    ifLost: LossCure? = nil
  ) {
    self.severity = severity
    self.check = check
    self.problem = problem
    self.remedy = remedy
    self.command = command
    self.ifLost = ifLost
  }
}

extension Finding {
  /// Silence would read as if the check had passed.
  static func unchecked(_ check: String, cause: String) -> Finding {
    Finding(
      .warning, check, "could not be checked: \(cause)",
      remedy: "Cure the other findings, and run `tern doctor` again.")
  }
}

extension [Finding] {
  /// These findings or, if there are none, that the check has passed.
  func orPassed(_ check: String, _ observation: String) -> [Finding] {
    isEmpty ? [Finding(.ok, check, observation)] : self
  }
}

extension Sequence<String> {
  var listed: String { joined(separator: ", ") }
}

extension Duration {
  /// In the largest unit of which there are at least two, such as `90 s` or `3 days`.
  var rounded: String {
    let seconds = components.seconds.magnitude
    let units: [(size: UInt64, name: String)] = [(86400, "days"), (3600, "hours"), (60, "minutes")]
    return units.first { seconds >= 2 * $0.size }.map { "\(seconds / $0.size) \($0.name)" } ?? "\(seconds) s"
  }
}
