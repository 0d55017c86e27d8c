/// Which upstream servers are down, by the rules of CoreDNS's plugin `forward` with the policy `sequential`.
///
/// A query without a response starts health checks of its server, which go on until one gets a response. A server
/// that has failed two is asked last. So one lost query changes no order, and a server that returns has its place again.
struct UpstreamHealth: Sendable {
  private static let failuresUntilDown = 2

  /// The failed checks of each server. Invariant: it has exactly the servers that have a check running or scheduled.
  private var failures: [UpstreamServer: Int] = [:]

  func order(of servers: [UpstreamServer]) -> [UpstreamServer] {
    servers.filter { !isDown($0) } + servers.filter(isDown)
  }

  /// Returns false if the server is being checked already.
  mutating func beginChecks(of server: UpstreamServer) -> Bool {
    guard failures[server] == nil else { return false }
    failures[server] = 0
    return true
  }

  mutating func recordFailedCheck(of server: UpstreamServer) {
    assert(failures[server] != nil, "only `beginChecks` starts a check")
    failures[server]? += 1
  }

  mutating func endChecks(of server: UpstreamServer) { failures[server] = nil }

  func isDown(_ server: UpstreamServer) -> Bool { failures[server] ?? 0 >= Self.failuresUntilDown }
}
