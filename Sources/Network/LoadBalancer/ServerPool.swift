package import FailureDetection
package import NIOCore
import Timing

/// Decides which server takes the next connection, and what becomes of those that a server has.
///
/// Pings give a verdict quickly. Probes of `/readyz` are slower, but also work with kube-apiserver, and find faults
/// that only TCP has. A server loses connections only if their clients can turn to a better one.
///
/// Invariant: a server is asked again after a refusal only when its rest is over, unless all of them rest.
package struct ServerPool: Sendable {
  /// The result of a probe, from best to worst.
  package enum Health: Sendable, Comparable {
    case ready
    /// The probe has timed out, but the server responds to pings and accepts connections.
    case slow
    /// The server can still tell its clients what is wrong.
    case notReady
    /// The server closes its connections itself, each when its requests have their responses.
    case stopping
    case silent
  }

  private struct Server: Sendable {
    var health = Health.ready
    /// One that is not gets no new connection, and is no alternative to another.
    var isListed = true
    var connections = 0
    var refusals = 0
    var restsUntil: NIODeadline = .uptimeNanoseconds(0)
    /// Probes that failed one after the other.
    var failedProbes = 0
    /// The same, of those that got a response.
    var notReadyProbes = 0
    var verdictOfPings = PeerVerdict.use
    /// How many probes in a row have found it ready since its pings began to fail.
    var readyProbes = 0
    /// Probes until it is forgotten that it was unhealthy.
    var probation = 0
    /// When data last came from it on a client's connection.
    var lastProgressAt = NIODeadline.distantPast
    /// When it was last judged with no probe failing.
    var lastPassedAt = NIODeadline.distantPast
    var drainingSince: NIODeadline?

    var pings: PeerVerdict {
      readyProbes >= ServerPool.probesToOverrulePings && verdictOfPings != .drain ? .use : verdictOfPings
    }

    var effectiveHealth: Health { pings == .use ? health : max(health, pings == .cut ? .silent : .notReady) }
  }

  private static let backoff = Backoff(initial: .milliseconds(200), maximum: .seconds(5))
  /// One may be lost on a busy machine.
  private static let probesToFail = 2
  /// After this many, it is the pings that are broken, as by a new firewall rule.
  private static let probesToOverrulePings = 15
  /// Servers that fail their probes by turns share a cause, such as a slow store, so they keep their clients longer.
  private static let sharedFailure = (memory: 30, probesToFail: 8)
  /// A server whose probes find it silent is cut when it has sent its clients nothing for this long.
  private static let stallTime = TimeAmount(ServerTimes.cut)
  /// The same for one that drains.
  private static let drainTime = TimeAmount(ServerTimes.drain)

  private var servers: [Server]
  /// Among equals the next one, so that a first few connections are spread.
  private var turn = 0
  /// Probes cut no sooner than pings.
  private var cutTime = TimeAmount.zero

  package init(count: Int) {
    precondition(count > 0, "a balancer needs a server")
    servers = Array(repeating: Server(), count: count)
  }

  /// Makes these the servers that get new connections. Indices beyond the last are added. A server that was not
  /// listed counts as not ready until a probe has shown otherwise.
  package mutating func list(_ listed: Set<Int>) {
    guard let last = listed.max() else { preconditionFailure("a balancer needs a server") }
    while servers.count <= last { servers.append(Server(isListed: false)) }
    for index in servers.indices {
      if listed.contains(index), !servers[index].isListed {
        servers[index] = Server(health: .notReady, connections: servers[index].connections)
      }
      servers[index].isListed = listed.contains(index)
    }
  }

  /// Those that are listed, or still have connections.
  package var inUse: [Int] { servers.indices.filter { servers[$0].isListed || servers[$0].connections > 0 } }

  package var hasHealthyServer: Bool { servers.indices.contains { servers[$0].isListed && isHealthy($0) } }

  /// Whether a server is healthy, or is too busy for probes and shows other signs of life.
  package func isServing(at now: NIODeadline) -> Bool {
    hasHealthyServer
      || servers.contains {
        $0.pings < .drain
          && ($0.health == .slow || ($0.health == .silent && now < $0.lastProgressAt + Self.stallTime))
      }
  }

  /// Returns the healthiest server with the fewest connections, among those that were not tried yet for this
  /// connection. Servers that rest come last. Returns nil when all were tried.
  package mutating func choose(at now: NIODeadline, tried: Set<Int>) -> Int? {
    let left = servers.indices.map { ($0 + turn) % servers.count }
      .filter { servers[$0].isListed && !tried.contains($0) }
    func rank(_ index: Int) -> (Int, Health, Int) {
      (servers[index].restsUntil <= now ? 0 : 1, servers[index].effectiveHealth, servers[index].connections)
    }
    guard let found = left.min(by: { rank($0) < rank($1) }) else { return nil }
    turn = (found + 1) % servers.count
    return found
  }

  package func isHealthy(_ server: Int) -> Bool { servers[server].effectiveHealth == .ready }

  package mutating func connected(_ server: Int) {
    servers[server].connections += 1
    servers[server].refusals = 0
  }

  package mutating func closed(_ server: Int) { servers[server].connections -= 1 }

  package mutating func refused(_ server: Int, at now: NIODeadline) {
    servers[server].refusals += 1
    servers[server].restsUntil = now + TimeAmount(Self.backoff.delay(afterFailures: servers[server].refusals))
  }

  package mutating func progressed(_ server: Int, at now: NIODeadline) {
    servers[server].lastProgressAt = now
  }

  package mutating func pinged(_ server: Int, _ verdict: PeerVerdict) {
    if exchange(&servers[server].verdictOfPings, with: verdict) == .use { servers[server].readyProbes = 0 }
  }

  /// Call it when the pings start over, since nothing would take their verdicts back.
  package mutating func restartPings(cut: Duration) {
    cutTime = TimeAmount(cut)
    for index in servers.indices { servers[index].verdictOfPings = min(servers[index].pings, .avoid) }
  }

  package mutating func probed(_ index: Int, _ health: Health) {
    var server = servers[index]
    server.readyProbes = health == .ready ? server.readyProbes + 1 : 0
    server.notReadyProbes = health == .notReady ? server.notReadyProbes + 1 : 0
    server.failedProbes = health == .ready || health == .stopping ? 0 : server.failedProbes + 1
    if server.failedProbes == 0 || server.failedProbes >= Self.probesToFail { server.health = health }
    server.probation =
      server.failedProbes >= Self.probesToFail ? Self.sharedFailure.memory : max(server.probation - 1, 0)
    if health == .ready { server.restsUntil = .uptimeNanoseconds(0) }
    servers[index] = server
  }

  /// Returns what to do with the server's connections. Call it after each piece of news, and while it says `.drain`.
  package mutating func judge(_ index: Int, at now: NIODeadline) -> PeerVerdict {
    let server = servers[index]
    let hasBetter = servers.contains { $0.isListed && $0.effectiveHealth < server.effectiveHealth }
    let healthy = servers.filter { $0.isListed && $0.effectiveHealth == .ready }
    let isShared = !healthy.isEmpty && healthy.allSatisfy { $0.probation > 0 }
    let patience = isShared ? Self.sharedFailure.probesToFail : Self.probesToFail
    let isUnfit =
      server.pings == .drain || server.notReadyProbes >= patience
      || server.failedProbes >= Self.sharedFailure.probesToFail
    let drainingSince = isUnfit && hasHealthyServer ? server.drainingSince ?? now : nil
    servers[index].drainingSince = drainingSince
    if server.failedProbes == 0 { servers[index].lastPassedAt = now }
    guard hasBetter else { return .use }
    let isStalled = now >= max(server.lastProgressAt, server.lastPassedAt) + max(Self.stallTime, cutTime)
    if server.pings == .cut || (server.health == .silent && server.failedProbes >= patience && isStalled) {
      return .cut
    }
    guard let drainingSince else { return .avoid }
    return now >= max(drainingSince, server.lastProgressAt) + max(Self.drainTime, cutTime) ? .cut : .drain
  }
}
