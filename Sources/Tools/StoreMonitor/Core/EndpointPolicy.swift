import EtcdClient
import NIOCore

/// Decides at which of its advertised URLs a member is asked. The user's credentials go there too.
struct EndpointPolicy: Sendable {
  private let seeds: [Endpoint]
  private let requiresTLS: Bool

  init(seeds: [String], requiresTLS: Bool) {
    self.seeds = seeds.compactMap { try? Endpoint(parsing: $0) }
    self.requiresTLS = requiresTLS
  }

  /// Returns the first URL that may be used, or why there is none.
  func choose(from clientURLs: [String]) -> Result<Endpoint, Problem> {
    let advertised = clientURLs.compactMap { try? Endpoint(parsing: $0) }
    guard let first = advertised.first else {
      return .failure(Problem(text: "it has not started, or has no client URL"))
    }
    // A seed is asked as the user wrote it, whichever scheme the member advertises.
    let secure = advertised.filter { !requiresTLS || $0.usesTLS == true || seeds.contains($0) }
    guard let firstSecure = secure.first else {
      return .failure(Self.skipping(first, "has no TLS, unlike the given endpoints"))
    }
    let hasLocalSeed = seeds.contains(where: Self.isLocal)
    guard let chosen = secure.first(where: { hasLocalSeed || !Self.isLocal($0) }) else {
      return .failure(Self.skipping(firstSecure, "would lead to this machine"))
    }
    return .success(chosen)
  }

  private static func skipping(_ endpoint: Endpoint, _ reason: String) -> Problem {
    let url = endpoint.description.prefix(128)
    return Problem(text: "not asked: its client URL \(url) \(reason); add its address to --endpoints")
  }

  /// Returns whether the host is a loopback or wildcard one. Names are not resolved.
  private static func isLocal(_ endpoint: Endpoint) -> Bool {
    // An IPv6 address has many spellings.
    var host = (try? SocketAddress(ipAddress: endpoint.host, port: 0))?.ipAddress ?? endpoint.host
    if host.hasPrefix("::ffff:") { host.removeFirst("::ffff:".count) }
    if host == "::1" || host == "::" { return true }
    let labels = host.lowercased().split(separator: ".")
    if labels.last == "localhost" { return true }
    let numbers = labels.compactMap { UInt8($0) }
    return numbers.count == labels.count && (numbers.first == 127 || numbers.allSatisfy { $0 == 0 })
  }
}
