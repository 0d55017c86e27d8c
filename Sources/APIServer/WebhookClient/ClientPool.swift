internal import HTTP
internal import KubeClient
internal import NIOCore
internal import Synchronization

/// One HTTP client for each server and set of credentials that is in use.
final class ClientPool: Sendable {
  struct Entry {
    let web: WebClient
    let token: TokenSource?
    fileprivate let material: TLSMaterial
    fileprivate var checkedAt: ContinuousClock.Instant
  }

  private struct Key: Hashable {
    let host: String
    let port: Int
    let serverName: String?
    let trust: KubeConfig.Trust
    let identity: KubeConfig.Identity?
    let token: KubeConfig.Token?
    let proxyURL: String?
    let isService: Bool
    let onlyHTTP1: Bool
  }

  /// How often the files of certificates and keys are read again.
  private static let reloadPeriod = Duration.seconds(10)
  /// A client is closed after this long without a call, which is how those of deleted webhooks go away.
  private static let idleLimit = Duration.seconds(90)

  private let group: any EventLoopGroup
  private let entries = Mutex<[Key: Entry]>([:])

  init(group: any EventLoopGroup) { self.group = group }

  func client(for endpoint: WebhookEndpoint) throws(KubeConfigError) -> Entry {
    let (config, server) = (endpoint.config, endpoint.address)
    let key = Key(
      host: server.host, port: server.port, serverName: config.serverName, trust: config.trust,
      identity: config.identity, token: config.token, proxyURL: config.proxyURL,
      isService: endpoint.service != nil, onlyHTTP1: endpoint.onlyHTTP1)
    let now = ContinuousClock.now
    let known = entries.withLock { $0[key] }
    if let known, now - known.checkedAt < Self.reloadPeriod { return known }
    var entry: Entry
    do {
      let material = try TLSMaterial(config)
      entry = if let known, known.material == material { known } else { try make(endpoint, material, now) }
    } catch {
      // A file that is being replaced must not break a client that works.
      guard let known else { throw error }
      entry = known
    }
    entry.checkedAt = now
    for unused in insert(&entry, at: key) { unused.closeWhenIdle() }
    return entry
  }

  func close() {
    for entry in entries.withLock({ $0.values }) { entry.web.close() }
  }

  /// Returns the clients that the entry replaces, and those that have been idle for too long. If another call has
  /// just made an equal client, the entry becomes that one.
  private func insert(_ entry: inout Entry, at key: Key) -> [WebClient] {
    entries.withLock { entries in
      var unused: [WebClient] = []
      if let old = entries[key], old.web !== entry.web {
        if old.material == entry.material { entry = old } else { unused.append(old.web) }
      }
      entries[key] = entry
      for (key, other) in entries where entry.checkedAt - other.checkedAt > Self.idleLimit {
        entries[key] = nil
        unused.append(other.web)
      }
      return unused
    }
  }

  private func make(
    _ endpoint: WebhookEndpoint, _ material: TLSMaterial, _ now: ContinuousClock.Instant
  ) throws(KubeConfigError) -> Entry {
    var config = endpoint.config
    config.serverName = config.serverName ?? endpoint.service?.hostName
    var options = WebClient.Options(tls: try material.context(config))
    // A proxy could neither resolve a Service's name nor reach its pods.
    if endpoint.service == nil { options.proxies = config.proxies }
    options.onlyHTTP1 = endpoint.onlyHTTP1
    // Calls share an attempt to connect, and an HTTP/2 connection, so neither may stay dead for long.
    options.connectTimeout = .seconds(10)
    options.pingAfter = .seconds(10)
    return Entry(
      web: WebClient(group: group, options: options), token: config.token.map(TokenSource.init),
      material: material, checkedAt: now)
  }
}
