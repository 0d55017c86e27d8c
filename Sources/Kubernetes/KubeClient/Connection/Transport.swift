internal import Bytes
internal import FailureDetection
internal import HTTP
internal import Host
internal import KubeObject
internal import NIOCore
internal import Synchronization

/// A request before it is known which server gets it.
struct Call: Sendable {
  var method: String
  /// Percent-encoded, with its query.
  var path: String
  var headers = WebHeaders()
  var body: [UInt8] = []
  /// Until the answer's head, for each attempt.
  var timeout: Duration?
  var avoidsServerAfter: Duration?
  var waitsToRetry = true
  var traffic = KubeClient.Traffic.requests
}

/// Sends requests to the servers of a configuration, with its credentials.
final class Transport: Sendable {
  private struct State {
    var servers: ServerGroup
    var web: WebClient
    /// The client from before the last renewal of the certificate. It may still have watches.
    var retired: WebClient?
    var material: TLSMaterial
    var materialCheckedAt: ContinuousClock.Instant
    var bucket: TokenBucket?
    /// Of the kubeconfig's files when `servers` was read from them. Nil if they must be read again.
    var stamps: [FileStamp?]?
  }

  /// How often the files of certificates and keys are looked at.
  private static let materialPeriod = Duration.seconds(10)
  /// A host that doesn't answer is left after this; upstream has 30 seconds and one server.
  private static let connectTimeout = TimeAmount.seconds(5)
  /// How often a client that pings its servers looks for others in its kubeconfig.
  private static let serversPeriod = Duration.seconds(5)

  /// As it was given. `servers` has the present list.
  let config: KubeConfig
  private let group: any EventLoopGroup
  private let options: KubeClient.Options
  private let token: TokenSource?
  private let state: Mutex<State>
  private let startingWatches = CollectionLimit()

  init(_ config: KubeConfig, group: any EventLoopGroup, options: KubeClient.Options) throws(KubeConfigError) {
    (self.config, self.group, self.options) = (config, group, options)
    token = config.token.map(TokenSource.init)
    let current = (try? config.reloaded()) ?? config
    let material = try TLSMaterial(current)
    state = Mutex(
      State(
        servers: ServerGroup(current, options: options),
        web: try Self.web(current, material, group, options.pingAfter), material: material,
        materialCheckedAt: .now, bucket: options.limit.map { TokenBucket(rate: $0.rate, burst: $0.burst) }))
    servers.observePings(for: self)
    guard options.monitorsServers, config.followsServers else { return }
    // A client that only holds watches must know the new servers before its own one hangs.
    Task.detached { [weak self] in
      while (try? await Task.sleep(for: Self.serversPeriod)) != nil, let self { self.reloadServers() }
    }
  }

  var servers: ServerGroup { state.withLock { $0.servers } }
  var clients: [WebClient] { state.withLock { [$0.web, $0.retired].compactMap(\.self) } }

  /// Takes the kubeconfig's present servers. Those that stay keep their connections. Those that have gone finish their
  /// writes, and lose their watches, because no ping would tell of their failure.
  func reloadServers() {
    guard config.followsServers, let stamps = config.origin?.paths.map(FileStamp.init(path:)) else { return }
    let now = Int(Clocks.realtimeNanoseconds() / 1_000_000_000)
    guard stamps != state.withLock({ $0.stamps }), let current = try? config.reloaded() else { return }
    let former: ServerGroup? = state.withLock { state in
      state.stamps = stamps.contains { $0?.isRecent(at: now) ?? true } ? nil : stamps
      guard current.servers != state.servers.addresses else { return nil }
      let next = ServerGroup(current, options: options)
      next.observePings(for: self)
      return exchange(&state.servers, with: next)
    }
    guard let former else { return }
    for (index, server) in former.addresses.enumerated() where !current.servers.contains(server) {
      former.follow(.avoid, on: index, in: clients)
    }
  }

  private static func web(
    _ config: KubeConfig, _ material: TLSMaterial, _ group: any EventLoopGroup, _ pingAfter: Duration
  ) throws(KubeConfigError) -> WebClient {
    let isSecure = config.servers.contains(where: \.isSecure)
    var options = WebClient.Options(tls: isSecure ? try material.context(config) : nil)
    // With no other server to turn to, a slow TLS handshake gets more time.
    options.connectTimeout = config.servers.count == 1 ? .seconds(8) : connectTimeout
    options.pingAfter = amount(pingAfter)
    options.proxies = config.proxies
    return WebClient(group: group, options: options)
  }

  func close() {
    for web in clients { web.close() }
  }

  /// The answer's head, where the server did what it was asked; its body is read from it. Throws the Status
  /// that it gave instead, or one of `APIStatus.unreachable`'s kind.
  func send(_ call: Call) async throws(APIStatus) -> WebClientResponse {
    guard call.traffic == .watches else { return try await sendWithRetries(call) }
    let collection = call.path.prefix { $0 != "?" }
    await startingWatches.enter(collection)
    defer { startingWatches.leave(collection) }
    if Task.isCancelled { throw APIStatus.cancelled }
    return try await sendWithRetries(call)
  }

  private func sendWithRetries(_ call: Call) async throws(APIStatus) -> WebClientResponse {
    let servers = servers
    var attempts = CallAttempts(
      servers: servers.addresses.count, changesNothing: call.method == "GET" || call.method == "HEAD")
    var usedToken = call.headers["authorization"] == nil ? token?.current() : nil
    var hasRenewed = false
    await servers.awaitFirstPings()
    while true {
      if call.traffic == .requests { try await throttle() }
      let now = ContinuousClock.now
      let index = servers.choice.withLock { $0.pick(now, except: attempts.tried) }
      let (web, awaitedFile) = state.withLock { state in
        if state.material.awaitedFile != nil || now - state.materialCheckedAt >= Self.materialPeriod {
          renewMaterial(&state, now)
        }
        return (state.web, state.material.awaitedFile)
      }
      if let awaitedFile { throw .notSent("waiting for the client certificate \(awaitedFile) to be issued") }
      let (result, outcome) = await attempt(call, index, of: servers, web, usedToken)
      if Task.isCancelled {
        if case .success(let response) = result { response.body.abandon() }
        throw APIStatus.cancelled
      }
      if case .success(let response) = result, response.status < 400 {
        servers.choice.withLock { $0.worked(index) }
        return response
      }
      if case .responded(401, _) = outcome, !hasRenewed, let used = usedToken,
        let other = token?.renewed(after: used)
      {
        hasRenewed = true
        usedToken = other
        continue
      }
      if case .responded(401, _) = outcome, !hasRenewed, hasNewerClient(than: web) {
        if case .success(let response) = result { response.body.abandon() }
        hasRenewed = true
        continue
      }
      if case .failure = result {
        reloadServers()
        if self.servers !== servers, !outcome.wasSent || call.method == "GET" {
          return try await sendWithRetries(call)
        }
      }
      var verdict = attempts.judge(outcome, from: index)
      if case .wait = verdict, !call.waitsToRetry { verdict = .accept }
      // The failure of an aggregated server says nothing about the API server in front of it.
      if (try? result.get())?.headers["tern-aggregated"] == nil {
        servers.record(outcome, verdict, of: index)
      }
      switch verdict {
      case .accept:
        switch result {
        case .success(let response): throw await ResponseErrors.status(response, call)
        case .failure(let error):
          throw APIStatus.unreachable(
            servers.addresses[index], "\(error)", mayBeDone: outcome.wasSent && call.method != "GET",
            timedOut: outcome == .timedOut)
        }
      case .askAnother: break
      case .wait(let seconds):
        if case .success(let response) = result { response.body.abandon() }
        do { try await Task.sleep(for: .seconds(seconds)) } catch { throw APIStatus.cancelled }
      }
    }
  }

  private func attempt(
    _ call: Call, _ index: Int, of servers: ServerGroup, _ web: WebClient, _ token: String?
  ) async -> (Result<WebClientResponse, any Error>, CallAttempts.Outcome) {
    let server = servers.addresses[index]
    var request = WebClientRequest(
      method: call.method, host: server.host, port: server.port, secure: server.isSecure,
      path: server.prefix + call.path, headers: call.headers, body: call.body,
      timeout: call.timeout.map(Self.amount))
    if call.traffic == .watches { request.partition = 1 }
    if let token {
      request.headers["authorization"] = "Bearer \(token)"
    } else if let basic = config.basic {
      request.headers["authorization"] = "Basic " + Base64.encode("\(basic.user):\(basic.password)".utf8)
    }
    let extraTime = servers.choice.withLock { $0.extraHandshakeTime(index) }
    request.extraHandshakeTime = Self.amount(extraTime)
    let avoidance = call.avoidsServerAfter.map { delay in
      group.any().scheduleTask(in: Self.amount(delay)) {
        servers.choice.withLock { $0.failed(index, .now) }
      }
    }
    defer { avoidance?.cancel() }
    var wasSent = false
    do {
      let response = try await web.send(request, wasSent: &wasSent)
      servers.monitor?.recordProgress(of: index)
      let retryAfter = response.headers["retry-after"].flatMap { Int($0) }
      return (.success(response), .responded(status: response.status, retryAfter: retryAfter))
    } catch {
      switch error as? WebError {
      case .tls where wasSent && call.method != "GET": return (.failure(error), .brokenOff)
      case .connect, .tls: return (.failure(error), .unsent)
      case .timeout where wasSent: return (.failure(error), .timedOut)
      case .timeout:
        servers.choice.withLock { $0.handshakeTimedOut(index, .now, despite: extraTime) }
        return (.failure(error), .unsent)
      default: return (.failure(error), wasSent ? .brokenOff : .refused)
      }
    }
  }

  private func throttle() async throws(APIStatus) {
    let wait = state.withLock { $0.bucket?.reserve(.now) } ?? .zero
    guard wait > .zero else { return }
    do { try await Task.sleep(for: wait) } catch { throw APIStatus.cancelled }
  }

  private static func amount(_ duration: Duration) -> TimeAmount {
    let (seconds, attoseconds) = duration.components
    return .nanoseconds(min(max(seconds, 0), 1 << 32) * 1_000_000_000 + attoseconds / 1_000_000_000)
  }

  /// Whether the certificate files have changed since `used` was made of them.
  private func hasNewerClient(than used: WebClient) -> Bool {
    state.withLock { state in
      renewMaterial(&state, .now)
      return state.web !== used
    }
  }

  /// Certificates are renewed in place. Open watches keep their connection until they end, and the
  /// idle timeout then closes it.
  private func renewMaterial(_ state: inout State, _ now: ContinuousClock.Instant) {
    state.materialCheckedAt = now
    // A bootstrap kubeconfig is usually deleted after the join, and the certificate's own file is still renewed.
    guard let material = try? TLSMaterial((try? config.reloaded()) ?? config),
      material != state.material,
      material.awaitedFile == nil,
      let web = try? Self.web(config, material, group, options.pingAfter)
    else { return }
    state.material = material
    state.retired?.closeWhenIdle()
    state.retired = state.web
    state.web = web
  }
}
