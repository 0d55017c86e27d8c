package import NIOCore

/// Which server takes the next connection. Opens nothing itself; its owner tells it what became of each.
///
/// Invariant: a server is asked again after a refusal only when its rest is over, unless all of them rest.
package struct ServerPool: Sendable {
  private struct Server: Sendable {
    var connections = 0
    var refusals = 0
    var restsUntil: NIODeadline = .uptimeNanoseconds(0)
    /// Probes that failed one after the other.
    var failedProbes = 0
  }

  private static let maxRest: TimeAmount = .seconds(5)
  /// One may be lost on a busy machine.
  private static let probesToFail = 2

  private var servers: [Server]
  /// Among equals the next one, so that a first few connections are spread.
  private var turn = 0

  package init(count: Int) {
    precondition(count > 0, "a balancer needs a server")
    servers = Array(repeating: Server(), count: count)
  }

  /// The one with the fewest connections among those that are well; else among those that were not tried yet
  /// for this connection; nil when all were.
  package mutating func choose(at now: NIODeadline, tried: Set<Int>) -> Int? {
    let left = servers.indices.map { ($0 + turn) % servers.count }.filter { !tried.contains($0) }
    let well = left.filter { servers[$0].restsUntil <= now && isHealthy($0) }
    let candidates = well.isEmpty ? left : well
    guard let found = candidates.min(by: { servers[$0].connections < servers[$1].connections }) else {
      return nil
    }
    turn = (found + 1) % servers.count
    return found
  }

  package func isHealthy(_ server: Int) -> Bool { servers[server].failedProbes < Self.probesToFail }

  package mutating func connected(_ server: Int) {
    servers[server].connections += 1
    servers[server].refusals = 0
  }

  package mutating func closed(_ server: Int) { servers[server].connections -= 1 }

  package mutating func refused(_ server: Int, at now: NIODeadline) {
    servers[server].refusals += 1
    let rest = min(100 << min(servers[server].refusals, 10), Self.maxRest.nanoseconds / 1_000_000)
    servers[server].restsUntil = now + .milliseconds(rest)
  }

  /// True when this makes it unwell: its connections should be closed, since their clients wait for nothing.
  package mutating func probed(_ server: Int, isReady: Bool) -> Bool {
    guard !isReady else {
      servers[server].failedProbes = 0
      servers[server].restsUntil = .uptimeNanoseconds(0)
      return false
    }
    servers[server].failedProbes += 1
    return servers[server].failedProbes == Self.probesToFail
  }
}
