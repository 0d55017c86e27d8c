/// Decides how long a server's clients should wait between pings, so that any number of them costs it about the same.
struct PingPace: Sendable {
  static let minimum = Duration.milliseconds(200)
  static let maximum = Duration.seconds(10)
  /// Pings a second.
  static let budget = 1000

  private(set) var pace = minimum
  private var window = (start: Duration.zero, pings: 0)

  mutating func recordPing(at now: Duration) {
    window.pings += 1
    // A client learns the pace only from its next response, so a shorter window would see the same excess twice.
    let length = now - window.start
    guard length >= max(.seconds(1), pace * 2) else { return }
    let excess = Double(window.pings) / (length / .seconds(1)) / Double(Self.budget)
    pace = min(max(pace * excess, Self.minimum), Self.maximum)
    window = (now, 0)
  }
}
