internal import ComponentMetrics
internal import MetricTypes
internal import Synchronization

/// Queries and their responses, under CoreDNS's names. No label holds a client's text.
final class QueryMetrics: Sendable {
  /// What is counted of a query, so that its bytes need not be kept until the response.
  struct Query: Sendable {
    fileprivate let type: Int
    fileprivate let size: Int
    fileprivate let transport: Int
    fileprivate let family: Int

    init(_ bytes: [UInt8], over transport: Transport, isIPv6: Bool) {
      // The type follows the first name, which is not compressed since no other precedes it.
      var end = DNSMessage.headerSize
      while end < bytes.count, bytes[end] != 0 { end += Int(bytes[end]) + 1 }
      let number = end + 2 < bytes.count ? UInt16(bytes[end + 1]) << 8 | UInt16(bytes[end + 2]) : 0
      type = QueryMetrics.types.firstIndex { $0.number == number } ?? 0
      (size, self.transport, family) = (bytes.count, transport == .udp ? 0 : 1, isIPv6 ? 1 : 0)
    }
  }

  private struct State {
    /// By transport, family and type.
    var requests = [[[Int]]](repeating: [State.byType, State.byType], count: 2)
    /// By plugin and response code.
    var responses = [[Int]](repeating: [Int](repeating: 0, count: 16), count: 2)
    var durations = Distribution(from: 0.00025, buckets: 16)
    /// By transport.
    var requestSizes = [State.sizes, State.sizes]
    var responseSizes = [State.sizes, State.sizes]

    static let byType = QueryMetrics.types.map { _ in 0 }
    static let sizes = Distribution(bounds: [
      0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16_000, 32_000, 48_000, 64_000,
    ])
  }

  private static let types: [(number: UInt16, name: String)] = [
    (0, "other"), (1, "A"), (28, "AAAA"), (33, "SRV"), (12, "PTR"), (2, "NS"), (5, "CNAME"), (6, "SOA"),
    (15, "MX"), (16, "TXT"), (43, "DS"), (46, "RRSIG"), (47, "NSEC"), (48, "DNSKEY"), (50, "NSEC3"),
    (65, "HTTPS"), (251, "IXFR"), (252, "AXFR"), (255, "ANY"),
  ]
  private static let codes = ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"]
  private static let transports = ["udp", "tcp"]
  /// Those of a cluster's usual Corefile, which has one server block.
  private static let labels = #"server="dns://:53",view="",zone=".""#

  private let state = Mutex(State())

  func record(_ query: Query, response: [UInt8], isForwarded: Bool, taking duration: Duration) {
    guard response.count >= DNSMessage.headerSize else { return }
    state.withLock { state in
      state.requests[query.transport][query.family][query.type] += 1
      state.responses[isForwarded ? 1 : 0][Int(response[3] & 15)] += 1
      state.durations.record(duration / .seconds(1))
      state.requestSizes[query.transport].record(Double(query.size))
      state.responseSizes[query.transport].record(Double(response.count))
    }
  }

  func write(into text: inout MetricText) {
    let state = state.withLock { $0 }
    text.family("coredns_dns_requests_total", .counter, "Queries, by transport, address family and type.")
    for (transport, families) in zip(Self.transports, state.requests) {
      for (family, counts) in zip(1..., families) {
        for (type, count) in zip(Self.types, counts) where count > 0 {
          let labels = "family=\"\(family)\",proto=\"\(transport)\",type=\"\(type.name)\",\(Self.labels)"
          text.sample("coredns_dns_requests_total", labels, Double(count))
        }
      }
    }
    text.family("coredns_dns_responses_total", .counter, "Responses, by their source and response code.")
    for (plugin, counts) in zip(["kubernetes", "forward"], state.responses) {
      for (code, count) in counts.enumerated() where count > 0 {
        let name = code < Self.codes.count ? Self.codes[code] : String(code)
        let labels = "plugin=\"\(plugin)\",rcode=\"\(name)\",\(Self.labels)"
        text.sample("coredns_dns_responses_total", labels, Double(count))
      }
    }
    text.family("coredns_dns_request_duration_seconds", .histogram, "Time from a query to its response.")
    state.durations.write("coredns_dns_request_duration_seconds", Self.labels, into: &text)
    for (kind, sizes) in [("request", state.requestSizes), ("response", state.responseSizes)] {
      let name = "coredns_dns_\(kind)_size_bytes"
      text.family(name, .histogram, "Size of each \(kind).")
      for (transport, sizes) in zip(Self.transports, sizes) {
        sizes.write(name, "proto=\"\(transport)\",\(Self.labels)", into: &text)
      }
    }
  }
}
