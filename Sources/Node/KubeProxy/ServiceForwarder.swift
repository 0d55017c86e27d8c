internal import KubeObject

/// Puts routes into force. It is used by one task.
protocol ServiceForwarder: AnyObject {
  /// After a failure, the next update replaces everything.
  func apply(_ update: ProxyUpdate) async throws

  /// Returns why a replacement with these routes would be refused, or nil. Changes nothing, and throws if it cannot
  /// tell.
  func refusal(of layout: NetworkLayout, routes: [RouteChange]) async throws -> String?

  /// Forgets these flows, so that their next packets get another endpoint.
  func delete(_ flows: StaleFlows)

  /// Makes the clients of these connections give them up. Returns how many there were.
  func reset(_ lost: LostConnections) async -> Int

  /// Makes the servers in these ranges give up the connections that were reset while they were away.
  func resetServers(in ranges: [CIDR]) async

  /// Releases what the process holds. Rules in the kernel stay in force.
  func stop() async
}
