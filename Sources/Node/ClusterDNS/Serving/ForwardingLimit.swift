internal import KubeObject

/// Counts the forwarded queries that are in progress. Each stub domain has its own limit, as each `forward` of CoreDNS
/// has, so that queries for servers that are silent cost no other names. The root stands for all other names.
///
/// Invariant: `clients` has exactly the domains with a query in progress.
struct ForwardingLimit {
  private static let perDomain = ClientLimit<IPAddress>(total: 1024, perClient: 512, reserve: 1024)

  private var clients: [DomainName: ClientLimit<IPAddress>] = [:]
  /// Each query has a socket, and a ConfigMap may have any number of domains.
  private var domains = ClientLimit<DomainName>(
    total: 4096, perClient: .max, reserve: 4096, reservePerClient: 128)

  mutating func acquire(for client: IPAddress, in domain: DomainName) -> Bool {
    guard domains.acquire(for: domain) else { return false }
    if clients[domain, default: Self.perDomain].acquire(for: client) { return true }
    domains.release(for: domain)
    return false
  }

  mutating func release(for client: IPAddress, in domain: DomainName) {
    domains.release(for: domain)
    clients[domain]?.release(for: client)
    if clients[domain]?.isIdle == true { clients[domain] = nil }
  }
}
