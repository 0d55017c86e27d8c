internal import KubeObject

/// The addresses of those servers of stub domains that have a name outside the cluster.
///
/// kube-dns looks such a name up once for each version of its ConfigMap. This server may start before the network is
/// up, so it repeats the lookup. A lookup that fails leaves the last address in force.
struct OutsideServers: Sendable {
  private struct Entry {
    var address: IPAddress?
    /// Nil while a lookup is in progress.
    var due: Duration?
  }

  private static let refreshInterval = Duration.seconds(30)
  private static let retryInterval = Duration.seconds(2)
  private static let maximumInProgress = 16

  private var entries: [DomainName: Entry] = [:]

  func address(of name: DomainName) -> IPAddress? { entries[name]?.address }

  /// Forgets all other names, and returns those to look up now. Each needs a call of `finishLookup`.
  mutating func beginLookups(among names: Set<DomainName>, at uptime: Duration) -> [DomainName] {
    entries = entries.filter { names.contains($0.key) || $0.value.due == nil }
    for name in names where entries[name] == nil { entries[name] = Entry(due: uptime) }
    let waiting = entries.compactMap { name, entry in entry.due.map { (name: name, due: $0) } }
    let room = Self.maximumInProgress - (entries.count - waiting.count)
    let chosen = waiting.filter { $0.due <= uptime }.sorted { $0.due < $1.due }.prefix(room).map(\.name)
    for name in chosen { entries[name]?.due = nil }
    return chosen
  }

  mutating func finishLookup(of name: DomainName, with address: IPAddress?, at uptime: Duration) {
    entries[name]?.due = uptime + (address == nil ? Self.retryInterval : Self.refreshInterval)
    if let address { entries[name]?.address = address }
  }
}
