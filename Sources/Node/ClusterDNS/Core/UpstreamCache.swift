internal import MetricTypes

/// The recent responses of upstream servers. As in kubeadm's Corefile, the cluster's own names are never cached.
///
/// Each list of servers has its own entries, so a change of the servers applies at once. As in CoreDNS, it does not
/// matter which of them has responded.
///
/// New entries go into one generation. When that is full or old, it replaces the one before, so no entry is searched
/// for eviction. Invariant: a generation stays within `generationEntries` and `generationBytes`.
struct UpstreamCache: Sendable {
  private struct Key: Hashable, Sendable {
    var servers: [UpstreamServer]
    var query: [UInt8]
  }

  private typealias Generation = [Key: (response: CachedResponse, storedAt: Duration)]

  private static let generationEntries = 5000
  private static let generationBytes = 1 << 20

  private let maximumTTL: Duration
  private var young: Generation = [:]
  private var old: Generation = [:]
  private var youngBytes = 0
  private var youngSince = Duration.zero
  private var hits = (success: 0, denial: 0)
  private var misses = 0

  /// A `maximumTTL` of zero caches nothing.
  init(maximumTTL: Duration) { self.maximumTTL = maximumTTL }

  /// The longest TTL that a client gets, in seconds. Without a cache there is no limit, as in CoreDNS.
  var clientTTL: UInt32 {
    maximumTTL > .zero ? max(UInt32(clamping: maximumTTL.components.seconds), 1) : .max
  }

  /// Returns the response for the client. `now` is from a monotonic clock.
  mutating func response(to query: ForwardedQuery, at now: Duration) -> [UInt8]? {
    let key = Key(servers: query.servers, query: query.cacheKey)
    guard let (cached, storedAt) = young[key] ?? old[key],
      now - storedAt < min(.seconds(cached.lifetime), maximumTTL),
      let response = query.response(from: cached, age: UInt32(clamping: (now - storedAt).components.seconds))
    else {
      misses += 1
      return nil
    }
    if cached.isDenial { hits.denial += 1 } else { hits.success += 1 }
    return response
  }

  /// `bytes` are a response that `query` has accepted, which shows that it has the query's question.
  mutating func store(_ bytes: [UInt8], for query: ForwardedQuery, at now: Duration) {
    guard maximumTTL > .zero, let response = CachedResponse(bytes) else { return }
    if young.count == Self.generationEntries || youngBytes + bytes.count > Self.generationBytes
      || now - youngSince >= maximumTTL
    {
      (old, young, youngBytes, youngSince) = (young, [:], 0, now)
    }
    let key = Key(servers: query.servers, query: query.cacheKey)
    (young[key], old[key]) = ((response, now), nil)
    youngBytes += bytes.count
    assert(young.count <= Self.generationEntries && youngBytes <= Self.generationBytes)
  }

  /// Call it when a server is back. The denial of a public server that has stood in would hide a name of the site's.
  mutating func removeResponses(inPlaceOf server: UpstreamServer) {
    young = young.filter { !$0.key.servers.contains(server) }
    old = old.filter { !$0.key.servers.contains(server) }
  }

  /// The names and labels are CoreDNS's.
  func write(into text: inout MetricText) {
    let labels = #"server="dns://:53",view="",zones=".""#
    func sampleByType(_ name: String, _ counts: (success: Int, denial: Int)) {
      text.sample(name, "type=\"success\",\(labels)", Double(counts.success))
      text.sample(name, "type=\"denial\",\(labels)", Double(counts.denial))
    }
    let denials = [young, old].joined().count { $0.value.response.isDenial }
    text.family("coredns_cache_entries", .gauge, "Responses in the cache.")
    sampleByType("coredns_cache_entries", (young.count + old.count - denials, denials))
    text.family("coredns_cache_hits_total", .counter, "Queries that the cache has answered.")
    sampleByType("coredns_cache_hits_total", hits)
    text.family("coredns_cache_misses_total", .counter, "Queries that the cache could not answer.")
    text.sample("coredns_cache_misses_total", labels, Double(misses))
    text.family("coredns_cache_requests_total", .counter, "Queries that were looked up in the cache.")
    text.sample("coredns_cache_requests_total", labels, Double(hits.success + hits.denial + misses))
  }
}
