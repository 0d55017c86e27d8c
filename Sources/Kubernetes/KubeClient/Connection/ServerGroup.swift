internal import FailureDetection
internal import HTTP
internal import Synchronization

/// One list of API servers, and what a client has learned of them from its requests and from pings.
///
/// Invariant: the list never changes, so an index means one server to `choice`, to `monitor` and to each request that
/// has begun with this group. A new list gets a new group.
final class ServerGroup: Sendable {
  /// How long the first requests wait for the first pings' responses, since a watch stays where it begins.
  private static let discoveryTime = Duration.milliseconds(100)

  let addresses: [ServerAddress]
  let monitor: PeerMonitor?
  /// Requests and the thread of the pings share these two.
  let choice: Mutex<ServerChoice>
  private let observer = Mutex<Int?>(nil)
  private let createdAt = ContinuousClock.now

  init(_ config: KubeConfig, options: KubeClient.Options) {
    addresses = config.servers
    monitor = options.monitorsServers ? Self.monitor(of: config) : nil
    let offset = Int.random(in: 0..<1 << 16)
    choice = Mutex(
      ServerChoice(
        count: addresses.count, start: options.spreads ? offset : 0, stays: options.spreads, offset: offset))
  }

  deinit {
    if let observer = observer.withLock({ $0 }) { monitor?.removeObserver(observer) }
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

  /// From now on, the verdicts of the pings apply to `choice` and to the transport's connections. Call it once.
  func observePings(for transport: Transport) {
    guard let monitor else { return }
    let id = monitor.observeVerdicts { [weak self, weak transport] in
      self?.follow($1, on: $0, in: transport?.clients ?? [])
    } onResponding: { [weak self] servers in
      self?.choice.withLock { $0.responding = servers }
    }
    observer.withLock { $0 = id }
    choice.withLock { ($0.failingPings, $0.responding) = (monitor.failed, monitor.responding) }
  }

  func follow(_ verdict: PeerVerdict, on index: Int, in clients: [WebClient]) {
    choice.withLock {
      if verdict == .use { _ = $0.failingPings.remove(index) } else { _ = $0.failingPings.insert(index) }
    }
    let server = addresses[index]
    for web in clients {
      switch verdict {
      case .use: break
      // A write at a server that has only paused fails only if it is cut.
      case .avoid, .drain: web.avoid(host: server.host, port: server.port)
      case .cut: web.abandon(host: server.host, port: server.port)
      }
    }
  }

  func awaitFirstPings() async {
    while monitor != nil, .now < createdAt + Self.discoveryTime, !choice.withLock({ $0.pinged.contains(0) }) {
      do { try await Task.sleep(for: Self.discoveryTime / 10) } catch { return }
    }
  }

  func record(_ outcome: CallAttempts.Outcome, _ verdict: CallAttempts.Verdict, of index: Int) {
    choice.withLock { choice in
      guard case .responded(let status, let retryAfter) = outcome else { return choice.failed(index, .now) }
      if verdict == .askAnother || status == 503 {
        choice.failed(index, .now, retryAfter: retryAfter ?? 0)
      } else if status < 500, status != 429 {
        choice.worked(index)
      }
    }
  }
}
