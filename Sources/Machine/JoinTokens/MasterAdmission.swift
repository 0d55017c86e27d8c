internal import BootstrapTokens
internal import Host
package import KubeClient
package import KubeObject
internal import MasterJoin
internal import NodeSupervisor

/// The side of a `JoinRequest` that a joining machine runs.
///
/// A token is sent only to a server that has shown a certificate of a pinned CA.
package enum MasterAdmission {
  static let notServed: any Error = CommandFailure(
    "the API server admits no masters, because it runs without --master-join-dir. Run `sudo tern adopt` on the "
      + "cluster's masters first.")

  /// Uses up one of the tokens, and returns the cluster's settings and keys. With the same `claim`, of 16 to 256
  /// random bytes, it can be called again until that token expires, so store the claim before the first call.
  package static func request(
    servers: [ServerAddress], pins: [String], tokens: [String], name: String, claim: [UInt8],
    asArbiter: Bool = false
  ) async throws -> (settings: JSONValue, keys: JSONValue) {
    let parsed = tokens.compactMap { BootstrapToken($0) }
    guard parsed.count == tokens.count else {
      throw CommandFailure(
        "--token: expected tokens such as abcdef.0123456789abcdef. Copy the whole command from "
          + "`tern token create --master`.")
    }
    do {
      let request: JoinRequest =
        asArbiter
        ? .arbiter(token: parsed[0], name: name, claim: claim)
        : .master(tokens: parsed, name: name, claim: claim)
      let response = try await send(request, to: servers, pins: pins, timeout: .seconds(15))
      guard let settings = response["settings"], let keys = response["keys"] else {
        throw CommandFailure("the API server's response has no settings or keys. Check the address.")
      }
      return (settings, keys)
    } catch let status as APIStatus {
      if status.reason == JoinRequest.refusalReason { throw CommandFailure(printable(status)) }
      guard status.code == 403 || status.code == 404 else {
        throw CommandFailure("cannot get the cluster's keys: \(printable(status))")
      }
      throw notServed
    }
  }

  /// Returns why a node cannot join with the token, and what to do. Nil if it can, or if no server says why.
  package static func explainNodeToken(_ token: String, servers: [ServerAddress], pins: [String]) async
    -> String?
  {
    guard let token = BootstrapToken(token) else { return nil }
    do {
      _ = try await send(.node(token: token), to: servers, pins: pins, timeout: .zero)
      return nil
    } catch {
      guard let status = error as? APIStatus, status.reason == JoinRequest.refusalReason else { return nil }
      return printable(status)
    }
  }

  private static func send(
    _ request: JoinRequest, to servers: [ServerAddress], pins: [String], timeout: Duration
  ) async throws -> JSONValue {
    let ca = try await ClusterDiscovery.pinnedCA(servers: servers, pins: pins, timeout: timeout)
    let deadline = ContinuousClock.now + timeout
    var servers = servers
    while true {
      let config = KubeConfig(
        server: servers[0], more: Array(servers.dropFirst()), trust: .caBundle(.bytes(ca)))
      do {
        return try await ClusterDiscovery.connect(config) {
          try await $0.raw("POST", JoinRequest.path, body: request.encoded()).json()
        }
      } catch let status as APIStatus where status.code >= 500 && ContinuousClock.now < deadline {
        // The claim makes it safe to repeat a request whose outcome is unknown. Another server gets the next.
        servers.append(servers.removeFirst())
        try await Task.sleep(for: .seconds(1))
      }
    }
  }

  private static func printable(_ status: APIStatus) -> String { status.message.escapingControlCharacters }
}
