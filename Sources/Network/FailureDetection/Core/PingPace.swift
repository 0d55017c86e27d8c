/// Decides how long a server's clients should wait between pings, so that no number of them costs it much.
///
/// The rate of pings times the pace is the number of clients. Each of the first 2,000 adds 1 ms to the pace, which
/// makes 1,000 pings a second. Each further one adds 3 ms, because HTTP/2 keepalives soon do as well as pings: 20,000
/// clients get 56 s, and send 357 a second. Masters ignore the pace, so they count as more clients the slower it is.
/// It falls back all the same, as long as they send fewer than 333 a second.
struct PingPace: Sendable {
  static let minimum = Duration.milliseconds(200)
  static let maximum = Duration.seconds(60)
  private static let favoredClients = 2000.0

  private(set) var pace = minimum
  private var window = (start: Duration.zero, pings: 0)

  mutating func recordPing(at now: Duration) {
    window.pings += 1
    // A client learns the pace only from its next response, so a shorter window would see the same excess twice.
    let length = now - window.start
    guard length >= max(.seconds(1), pace * 2) else { return }
    let clients = Double(window.pings) * (pace / length)
    let needed = Duration.milliseconds(clients + 2 * max(clients - Self.favoredClients, 0))
    pace = min(max(needed, Self.minimum), Self.maximum)
    window = (now, 0)
  }
}
