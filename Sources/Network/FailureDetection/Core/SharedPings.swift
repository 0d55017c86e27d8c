import NIOCore
internal import Timing

/// Pings servers for all processes of one machine, so that these can sleep while nothing changes.
///
/// It judges nothing. A client whose servers are all healthy leaves a `PingSubscription`, and is woken by a `PingAlert`
/// as soon as one of them is not as the client last saw it. The client then pings and judges by itself. So a wrong alert
/// costs only some pings.
///
/// Suppose that a server dies at 30 ms. The ping of 100 ms gets no response, which is noticed at 200 ms. The clients
/// take over that silence of 100 ms, and suspect the server at 300 ms, as they would have done alone.
///
/// Invariant: a client gets at most one alert, which ends its subscription.
struct SharedPings: Sendable {
  enum Output: Equatable {
    case ping(SocketAddress, token: UInt64)
    case alert(client: Int, PingAlert)
  }

  private struct Server {
    let address: SocketAddress
    let token: UInt64
    var lastPingAt: Duration?
    /// To the last ping.
    var response: Ping.Response?
  }

  /// Half of the shortest timeout. A client learns nothing from a shorter delay.
  static let patience = PingPace.minimum / 2

  private let jitter: Double
  private var clients: [(id: Int, subscription: PingSubscription)] = []
  private var servers: [Server] = []
  private var lastToken: UInt64
  private var nextRoundAt = Duration.zero
  /// Nil while there is no client.
  private(set) var deadline: Duration?

  /// Whoever does not see the pings must not be able to guess `firstToken`. `PeerLiveness` explains `jitter`.
  init(firstToken: UInt64, jitter: Double = 1) { (lastToken, self.jitter) = (firstToken, jitter) }

  var serverCount: Int { servers.count }

  mutating func add(_ subscription: PingSubscription, of client: Int, at now: Duration) {
    clients.append((client, subscription))
    let due = now.nextMultiple(of: subscription.isUrgent ? Self.patience : PingPace.minimum)
    guard deadline == nil || subscription.isUrgent else { return }
    nextRoundAt = deadline == nil ? due : min(nextRoundAt, due)
    deadline = min(deadline ?? due, due)
  }

  mutating func remove(_ client: Int) { clients.removeAll { $0.id == client } }

  mutating func receive(_ ping: Ping) {
    guard let response = ping.response, let index = servers.firstIndex(where: { $0.token == ping.token })
    else {
      return
    }
    servers[index].response = response
  }

  /// The responses that have arrived must be received first. Nothing needs them earlier.
  mutating func tick(at now: Duration) -> [Output] {
    guard let due = deadline else { return [] }
    var outputs: [Output] = []
    for client in clients {
      guard let alert = alert(for: client.subscription, due: due, at: now) else { continue }
      outputs.append(.alert(client: client.id, alert))
      remove(client.id)
    }
    guard !clients.isEmpty else {
      (servers, deadline) = ([], nil)
      return outputs
    }
    guard now >= nextRoundAt else {
      deadline = nextRoundAt
      return outputs
    }
    let interval = interval
    nextRoundAt = interval > PingPace.minimum ? now + interval * jitter : now.nextMultiple(of: interval)
    deadline = min(nextRoundAt, now + Self.patience)
    return outputs + beginRound(at: now)
  }

  private var interval: Duration {
    if clients.contains(where: \.subscription.isUrgent) { return Self.patience }
    return min(servers.reduce(PingPace.minimum) { max($0, $1.response?.pace ?? .zero) }, PingPace.maximum)
  }

  /// Time in which this process did not run is not held against a server.
  private func alert(for subscription: PingSubscription, due: Duration, at now: Duration) -> PingAlert? {
    var alert = PingAlert(wasPaused: now - due >= ServerTimes.settling)
    var isChanged = alert.wasPaused
    for (index, wanted) in subscription.servers.enumerated() {
      guard let server = servers.first(where: { $0.address == wanted.address }), let sent = server.lastPingAt
      else { continue }
      if let response = server.response {
        isChanged = isChanged || !wanted.responds || response.condition != .fit
      } else if wanted.responds {
        alert.silences.append(
          PingAlert.Silence(index: index, length: min(max(due - sent, .zero), Self.patience)))
        isChanged = true
      }
    }
    return isChanged ? alert : nil
  }

  private mutating func beginRound(at now: Duration) -> [Output] {
    let wanted = clients.flatMap(\.subscription.servers)
    servers.removeAll { server in !wanted.contains { $0.address == server.address } }
    for each in wanted where !servers.contains(where: { $0.address == each.address }) {
      lastToken &+= 1
      servers.append(Server(address: each.address, token: lastToken))
    }
    var outputs: [Output] = []
    for (index, server) in servers.enumerated() {
      let isDue = server.lastPingAt.map { $0 + PeerLiveness.discoveryInterval <= now } ?? true
      guard isDue || wanted.contains(where: { $0.responds && $0.address == server.address }) else { continue }
      (servers[index].lastPingAt, servers[index].response) = (now, nil)
      outputs.append(.ping(server.address, token: server.token))
    }
    return outputs
  }
}
