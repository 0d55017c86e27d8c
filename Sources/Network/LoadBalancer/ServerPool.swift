package import NIOCore
import Timing

/// Which server takes the next connection. Opens nothing itself; its owner tells it what became of each.
///
/// Invariant: a server is asked again after a refusal only when its rest is over, unless all of them rest.
package struct ServerPool: Sendable {
  /// The result of a probe, from best to worst.
  package enum Health: Sendable, Comparable {
    case ready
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
    /// Set while its pings fail: how many probes in a row have found it ready all the same.
    var readyProbesSinceFailure: Int?

    var effectiveHealth: Health { readyProbesSinceFailure == nil ? health : max(health, .notReady) }
  }

  private static let backoff = Backoff(initial: .milliseconds(200), maximum: .seconds(5))
  /// One may be lost on a busy machine.
  private static let probesToFail = 2
  /// After this many, it is the pings that are broken, as by a new firewall rule.
  private static let probesToOverrulePings = 15

  private var servers: [Server]
  /// Among equals the next one, so that a first few connections are spread.
  private var turn = 0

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

  /// Records what pings have shown. Returns whether the server's connections should be closed, which they are only if
  /// their clients can turn to a healthy server.
  package mutating func pinged(_ server: Int, hasFailed: Bool) -> Bool {
    servers[server].readyProbesSinceFailure = hasFailed ? 0 : nil
    return hasFailed && hasHealthyServer
  }

  /// Returns whether the server's connections should be closed. They are when it becomes unhealthy. Those that
  /// it gets later, for lack of a better server, are closed once there is one.
  package mutating func probed(_ server: Int, _ health: Health) -> Bool {
    if let count = servers[server].readyProbesSinceFailure {
      let next = health == .ready ? count + 1 : 0
      servers[server].readyProbesSinceFailure = next < Self.probesToOverrulePings ? next : nil
    }
    guard health != .ready else {
      servers[server].health = .ready
      servers[server].failedProbes = 0
      servers[server].restsUntil = .uptimeNanoseconds(0)
      return false
    }
    guard health != .stopping else {
      (servers[server].health, servers[server].failedProbes) = (.stopping, 0)
      return false
    }
    servers[server].failedProbes += 1
    guard servers[server].failedProbes >= Self.probesToFail else { return false }
    servers[server].health = health
    return servers[server].failedProbes == Self.probesToFail
      || servers.contains { $0.isListed && $0.health < health }
  }
}
