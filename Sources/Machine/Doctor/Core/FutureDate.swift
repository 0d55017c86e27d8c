internal import KubeObject

/// A date that lies ahead of this machine's clock. Either that is behind now, or some clock was ahead. A master without
/// peers has no other sign of a wrong clock.
struct FutureDate {
  /// Smaller differences are those of the check `clock` between machines.
  private static let tolerance: Int64 = 300

  private let lead: Duration

  /// Fails unless `date` is clearly after `now`.
  init?(_ date: Timestamp, at now: Timestamp) {
    guard date.seconds > now.seconds + Self.tolerance else { return nil }
    lead = .seconds(date.seconds - now.seconds)
  }

  /// `otherwise` is a clause that says what to do if this clock is right.
  func finding(_ check: String, of subject: String, otherwise: String) -> Finding {
    Finding(
      .warning, check, "\(subject) is dated \(lead.rounded) ahead of this machine's clock",
      remedy: "If a clock was only wrong earlier, \(otherwise). If `date` is wrong now, synchronize it:\n"
        + "timedatectl set-ntp true")
  }
}
