import KubeObject
import Testing

@testable import ClusterDNS

@Suite struct UpstreamCacheTests {
  private static let name = DomainName("example.test")!
  private static let server = UpstreamServer("192.0.2.53")!
  private static let soa = Record(
    name: name, ttl: 60, content: .authority(server: name, mailbox: name, numbers: [1, 1, 1, 1, 7]))

  private var cache = UpstreamCache(maximumTTL: .seconds(30))

  private static func query(
    to servers: [UpstreamServer] = [server], _ change: (inout DNSMessage) -> Void = { _ in }
  ) -> ForwardedQuery {
    var message = DNSMessage(id: 1, questions: [.init(name: name, type: .a)], edns: .init())
    change(&message)
    return ForwardedQuery(message, over: .udp, for: message.questions[0].name, after: [], to: servers)
  }

  private static func address(_ number: UInt128, ttl: UInt32 = 60) -> Record {
    Record(name: name, ttl: ttl, content: .address(IPAddress(.v4, number)))
  }

  private mutating func store(for query: ForwardedQuery = query(), _ change: (inout DNSMessage) -> Void)
    throws
  {
    var response = try DNSMessage(decoding: query.query(id: 9)).response(.noError)
    change(&response)
    cache.store(response.encoded(), for: query, at: .zero)
  }

  private mutating func cached(_ query: ForwardedQuery = query(), after seconds: Int = 0) -> [UInt8]? {
    cache.response(to: query, at: .seconds(seconds))
  }

  @Test mutating func `a hit has the client's ID and case, the remaining TTL and rotated addresses`() throws {
    try store { $0.answers = [Self.address(1), Self.address(2)] }
    let name = DomainName("eXample.TEST")!

    let response = try DNSMessage(
      decoding: cached(Self.query { $0.questions[0].name = name }, after: 10) ?? [])

    #expect(response.id == 1 && response.questions[0].name.labels == name.labels && response.edns == .init())
    #expect(response.answers == [Self.address(2, ttl: 50), Self.address(1, ttl: 50)])
  }

  private static let lifetimes: [(DNSMessage, Int)] = [
    (.init(answers: [address(1)]), 30), (.init(answers: [address(1), address(2, ttl: 3)]), 3),
    (.init(answers: [address(1, ttl: 0)]), 0), (.init(answers: [address(1, ttl: .max)]), 0),
    (.init(code: .nameError, authorities: [soa]), 7), (.init(authorities: [soa]), 7),
    (.init(code: .nameError), 0),
    (.init(code: .serverFailure, authorities: [soa]), 5), (.init(code: .serverFailure), 5),
    (.init(code: .refused, authorities: [soa]), 0),
    (.init(flags: .truncated, answers: [address(1)]), 0),
  ]

  @Test(arguments: lifetimes)
  mutating func `a response is kept for its lifetime`(parts: DNSMessage, expected: Int) throws {
    try store {
      ($0.code, $0.answers, $0.authorities) = (parts.code, parts.answers, parts.authorities)
      $0.flags.formUnion(parts.flags)
    }

    let seconds = (0..<40).count { cached(after: $0) != nil }

    #expect(seconds == expected)
  }

  @Test mutating func `another server, type, flag or a smaller datagram misses`() throws {
    try store { $0.answers = (1...50).map { Self.address($0) } }
    let queries = [
      Self.query(), Self.query { $0.questions[0].type = .aaaa }, Self.query { $0.flags = .checkingDisabled },
      Self.query { $0.edns?.wantsDNSSEC = true }, Self.query { $0.edns?.payloadSize = 512 },
    ]

    let hits = queries.map { cached($0) != nil }
    let other = cached(Self.query(to: [UpstreamServer("192.0.2.54")!]))

    #expect(hits == [true, false, false, false, false] && other == nil)
  }

  @Test mutating func `a server that is back loses what others have said in its place`() throws {
    let first = UpstreamServer("192.0.2.54")!
    let queries = [Self.query(to: [first, Self.server]), Self.query()]
    for query in queries { try store(for: query) { $0.answers = [Self.address(1)] } }

    cache.removeResponses(inPlaceOf: first)
    let hits = queries.map { cached($0) != nil }

    #expect(hits == [false, true])
  }

  @Test func `a client gets no longer TTL than the cache's, unless there is no cache`() throws {
    let answers = [Self.address(1, ttl: 86_400), Self.address(2, ttl: 3), Self.address(3, ttl: .max)]
    let sent = DNSMessage(answers: answers, authorities: [Self.soa], edns: .init(wantsDNSSEC: true)).encoded()

    let cut = try DNSMessage(decoding: DNSMessage.limitingTTLs(in: sent, to: cache.clientTTL))
    let uncut = DNSMessage.limitingTTLs(in: sent, to: UpstreamCache(maximumTTL: .zero).clientTTL)

    #expect((cut.answers + cut.authorities).map(\.ttl) == [30, 3, .max, 30])
    #expect(cut.edns == .init(wantsDNSSEC: true) && uncut == sent)
  }

  @Test mutating func `a record that the decoder leaves out survives`() throws {
    let query = Self.query { ($0.questions[0].type, $0.edns) = (RecordType(rawValue: 15), nil) }
    try store(for: query) {
      $0.answers = [Record(name: Self.name, ttl: 60, content: .opaque(type: 15, [0, 5, 0xc0, 12]))]
    }

    let end = Array((cached(query, after: 1) ?? []).suffix(7))

    #expect(end == [59, 0, 4, 0, 5, 0xc0, 12])
  }

  @Test mutating func `a full cache drops its oldest responses`() throws {
    try store { $0.answers = [Self.address(1)] }
    let large = Record(
      name: Self.name, ttl: 60, content: .opaque(type: 16, .init(repeating: 0, count: 60_000)))

    for number in 0..<40 {
      try store(for: Self.query { $0.questions = [.init(name: DomainName("n\(number)")!, type: .txt)] }) {
        $0.answers = [large]
      }
    }
    let oldest = cached()

    #expect(oldest == nil)
  }

  @Test func `no damaged response traps`() throws {
    var response = try DNSMessage(decoding: Self.query().query(id: 9)).response(.noError)
    (response.answers, response.authorities) = ([Self.address(1), Self.address(2)], [Self.soa])
    let intact = response.encoded()

    for index in intact.indices {
      for byte in [0, 1, 41, 0xc0, 0xff] as [UInt8] {
        var bytes = intact
        bytes[index] = byte
        guard Self.query().response(from: bytes, id: 9) != nil, let cached = CachedResponse(bytes) else {
          continue
        }
        #expect(cached.replay(id: 1, name: Self.name, age: cached.lifetime - 1).count == bytes.count)
      }
    }
  }
}
