internal import Bytes
internal import FailureDetection
internal import HTTP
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
    var choice: ServerChoice
    var web: WebClient
    /// The client from before the last renewal of the certificate. It may still have watches.
    var retired: WebClient?
    var material: TLSMaterial
    var materialCheckedAt: ContinuousClock.Instant
    var bucket: TokenBucket?
    var observer: Int?
  }

  /// How often the files of certificates and keys are looked at.
  private static let materialPeriod = Duration.seconds(10)
  /// A host that doesn't answer is left after this; upstream has 30 seconds and one server.
  private static let connectTimeout = TimeAmount.seconds(5)
  /// How long the first requests wait for the first pings' responses, since a watch stays where it begins.
  private static let discoveryTime = Duration.milliseconds(100)

  let config: KubeConfig
  private let group: any EventLoopGroup
  private let pingAfter: Duration
  private let token: TokenSource?
  private let state: Mutex<State>
  private let startingWatches = CollectionLimit()
  private let monitor: PeerMonitor?
  private let createdAt = ContinuousClock.now

  init(
    _ config: KubeConfig, group: any EventLoopGroup, choice: ServerChoice, pingAfter: Duration,
    bucket: TokenBucket?, monitorsServers: Bool
  ) throws(KubeConfigError) {
    self.config = config
    self.group = group
    self.pingAfter = pingAfter
    token = config.token.map(TokenSource.init)
    let material = try TLSMaterial((try? config.withCurrentCertificates()) ?? config)
    state = Mutex(
      State(
        choice: choice, web: try Self.web(config, material, group, pingAfter), material: material,
        materialCheckedAt: .now, bucket: bucket))
    monitor = monitorsServers ? Self.monitor(of: config) : nil
    state.withLock { state in
      state.observer = monitor?.observeVerdicts { [weak self] in
        self?.follow($1, on: $0)
      } onResponding: { [weak self] servers in
        self?.state.withLock { $0.choice.responding = servers }
      }
      state.choice.failingPings = monitor?.failed ?? []
      state.choice.responding = monitor?.responding ?? []
    }
  }

  deinit {
    if let observer = state.withLock({ $0.observer }) { monitor?.removeObserver(observer) }
  }

  /// Nil if there is no other server to turn to, or if pings would bypass a proxy.
  private static func monitor(of config: KubeConfig) -> PeerMonitor? {
    let proxies = config.proxies
    let isDirect = config.servers.allSatisfy { server in
      do {
        return try proxies.proxy(host: server.host, port: server.port, secure: server.isSecure) == nil
      } catch {
        return false
      }
    }
    guard isDirect, config.servers.count > 1 else { return nil }
    return .shared(config.servers.map { PeerMonitor.Peer(host: $0.host, port: $0.port) })
  }

  func follow(_ verdict: PeerVerdict, on index: Int) {
    state.withLock {
      if verdict == .use {
        _ = $0.choice.failingPings.remove(index)
      } else {
        _ = $0.choice.failingPings.insert(index)
      }
    }
    let server = config.servers[index]
    for web in clients {
      switch verdict {
      case .use: break
      // A write at a server that has only paused fails only if it is cut.
      case .avoid, .drain: web.avoid(host: server.host, port: server.port)
      case .cut: web.abandon(host: server.host, port: server.port)
      }
    }
  }

  private var clients: [WebClient] { state.withLock { [$0.web, $0.retired].compactMap(\.self) } }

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
    var attempts = CallAttempts(
      servers: config.servers.count, changesNothing: call.method == "GET" || call.method == "HEAD")
    var usedToken = call.headers["authorization"] == nil ? token?.current() : nil
    var hasRenewed = false
    if monitor != nil { await awaitFirstPings() }
    while true {
      if call.traffic == .requests { try await throttle() }
      let now = ContinuousClock.now
      let (index, web, awaitedFile) = state.withLock { state in
        if state.material.awaitedFile != nil || now - state.materialCheckedAt >= Self.materialPeriod {
          renewMaterial(&state, now)
        }
        return (state.choice.pick(now, except: attempts.tried), state.web, state.material.awaitedFile)
      }
      if let awaitedFile { throw .notSent("waiting for the client certificate \(awaitedFile) to be issued") }
      let (result, outcome) = await attempt(call, index, web, usedToken)
      if Task.isCancelled {
        if case .success(let response) = result { response.body.abandon() }
        throw APIStatus.cancelled
      }
      if case .success(let response) = result, response.status < 400 {
        state.withLock { $0.choice.worked(index) }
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
      var verdict = attempts.judge(outcome, from: index)
      if case .wait = verdict, !call.waitsToRetry { verdict = .accept }
      // The failure of an aggregated server says nothing about the API server in front of it.
      if (try? result.get())?.headers["tern-aggregated"] == nil { note(outcome, verdict, index) }
      switch verdict {
      case .accept:
        switch result {
        case .success(let response): throw await ResponseErrors.status(response, call)
        case .failure(let error):
          throw APIStatus.unreachable(
            config.servers[index], "\(error)", mayBeDone: outcome.wasSent && call.method != "GET",
            timedOut: outcome == .timedOut)
        }
      case .askAnother: break
      case .wait(let seconds):
        if case .success(let response) = result { response.body.abandon() }
        do { try await Task.sleep(for: .seconds(seconds)) } catch { throw APIStatus.cancelled }
      }
    }
  }

  private func awaitFirstPings() async {
    while .now < createdAt + Self.discoveryTime, !state.withLock({ $0.choice.pinged.contains(0) }) {
      do { try await Task.sleep(for: Self.discoveryTime / 10) } catch { return }
    }
  }

  private func attempt(
    _ call: Call, _ index: Int, _ web: WebClient, _ token: String?
  ) async -> (Result<WebClientResponse, any Error>, CallAttempts.Outcome) {
    let server = config.servers[index]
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
    let extraTime = state.withLock { $0.choice.extraHandshakeTime(index) }
    request.extraHandshakeTime = Self.amount(extraTime)
    let avoidance = call.avoidsServerAfter.map { delay in
      group.any().scheduleTask(in: Self.amount(delay)) {
        self.state.withLock { $0.choice.failed(index, .now) }
      }
    }
    defer { avoidance?.cancel() }
    var wasSent = false
    do {
      let response = try await web.send(request, wasSent: &wasSent)
      monitor?.recordProgress(of: index)
      let retryAfter = response.headers["retry-after"].flatMap { Int($0) }
      return (.success(response), .responded(status: response.status, retryAfter: retryAfter))
    } catch {
      switch error as? WebError {
      case .tls where wasSent && call.method != "GET": return (.failure(error), .brokenOff)
      case .connect, .tls: return (.failure(error), .unsent)
      case .timeout where wasSent: return (.failure(error), .timedOut)
      case .timeout:
        state.withLock { $0.choice.handshakeTimedOut(index, .now, despite: extraTime) }
        return (.failure(error), .unsent)
      default: return (.failure(error), wasSent ? .brokenOff : .refused)
      }
    }
  }

  private func note(_ outcome: CallAttempts.Outcome, _ verdict: CallAttempts.Verdict, _ index: Int) {
    let now = ContinuousClock.now
    state.withLock { state in
      switch outcome {
      case .responded(let status, let retryAfter):
        if verdict == .askAnother || status == 503 {
          state.choice.failed(index, now, retryAfter: retryAfter ?? 0)
        } else if status < 500, status != 429 {
          state.choice.worked(index)
        }
      default: state.choice.failed(index, now)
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
    guard let material = try? TLSMaterial((try? config.withCurrentCertificates()) ?? config),
      material != state.material,
      material.awaitedFile == nil,
      let web = try? Self.web(config, material, group, pingAfter)
    else { return }
    state.material = material
    state.retired?.closeWhenIdle()
    state.retired = state.web
    state.web = web
  }
}
