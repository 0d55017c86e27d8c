internal import HTTP
internal import NIOCore
internal import Sockets
internal import Timing

/// Asks one server for `/readyz`, again and again.
///
/// A probe that times out may have met a slow server or a broken path. If the server responds to pings and accepts a
/// TCP connection, it is slow, and each further probe gets twice the time of the last. For example, a server that takes
/// 5 s fails the probes of 2 and 4 s, passes that of 8 s, and gets 10 s from then on.
struct ReadinessProbe {
  static let timeouts = Backoff(initial: .seconds(2), maximum: .seconds(30))

  private let server: LoadBalancer.Server
  private let client: WebClient
  private var lastDuration = Duration.zero
  private var hasTimedOut = false
  /// Whether the server has offered to read a `ProxyHeader`. Nil while it is down, since it may come back as another
  /// program.
  private(set) var readsProxyHeader: Bool?

  init(_ server: LoadBalancer.Server, client: WebClient) {
    self.server = server
    self.client = client
  }

  mutating func run(respondsToPings: Bool) async -> ServerPool.Health {
    let isSlow = hasTimedOut && respondsToPings
    if isSlow, await !reachesPort() {
      lastDuration = Self.timeouts.initial
      return .silent
    }
    let timeout = hasTimedOut && !isSlow ? Self.timeouts.initial : Self.timeouts.delay(after: lastDuration)
    let start = ContinuousClock.now
    let health = await health(within: timeout)
    (lastDuration, hasTimedOut) = (.now - start, health == nil)
    return health ?? (isSlow ? .slow : .silent)
  }

  /// The server's kernel responds, however busy its process is.
  private func reachesPort() async -> Bool {
    do {
      try await client.checkConnection(
        for: WebClientRequest(host: server.host, port: server.port, secure: false, path: "/"))
      return true
    } catch WebError.connect(let failure) {
      return failure.cause == .refused
    } catch {
      return false
    }
  }

  /// Returns nil if no response has come in time.
  private mutating func health(within timeout: Duration) async -> ServerPool.Health? {
    var request = WebClientRequest(
      host: server.host, port: server.port, path: "/readyz", timeout: TimeAmount(timeout))
    request.extraHandshakeTime = TimeAmount(timeout - Self.timeouts.initial)
    do {
      let response = try await client.send(request)
      defer { response.body.abandon() }
      readsProxyHeader = response.headers[ProxyHeader.offer] != nil
      // A server that refuses anonymous requests responds with 401 or 403, and is alive.
      guard response.status >= 500 else { return .ready }
      let body = try? await withTimeout(timeout, throwing: WebError.timeout) {
        try await response.body.collect(upTo: 1 << 16)
      }
      return String(decoding: body ?? [], as: UTF8.self).contains("[-]shutdown ") ? .stopping : .notReady
    } catch WebError.connect(let failure) where failure.cause == .refused {
      // It has closed its port to finish its requests, or has exited, which ends its connections anyway.
      readsProxyHeader = nil
      return .stopping
    } catch WebError.timeout {
      return nil
    } catch {
      return .silent
    }
  }
}
