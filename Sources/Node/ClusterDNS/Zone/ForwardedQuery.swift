/// A query for an upstream server, and the way back to the client's.
///
/// The query is made anew, so nothing of the client's reaches the upstream server but the question and its flags.
struct ForwardedQuery: Sendable {
  /// CoreDNS asks the same. Any response shows that the server is up.
  static let healthCheck = ForwardedQuery(
    DNSMessage(flags: .recursionDesired, questions: [.init(name: .root, type: .ns)]), over: .udp, for: .root,
    after: [], to: [])

  let transport: Transport
  /// In the order of their configuration.
  let servers: [UpstreamServer]
  /// The stub domain that has those servers, or else the root.
  let domain: DomainName
  private let original: DNSMessage
  private let question: DNSMessage.Question
  /// The ExternalName records that led out of the cluster.
  private let aliases: [Record]

  init(
    _ original: DNSMessage, over transport: Transport, for name: DomainName, after aliases: [Record],
    to servers: [UpstreamServer], of domain: DomainName = .root
  ) {
    self.domain = domain
    self.servers = servers
    self.original = original
    self.transport = transport
    self.aliases = aliases
    question = DNSMessage.Question(name: name, type: original.questions[0].type)
  }

  private var limit: Int { original.responseLimit(over: transport) }

  private var message: DNSMessage {
    var query = DNSMessage(questions: [question], edns: original.edns)
    query.flags = original.flags.intersection([.recursionDesired, .checkingDisabled, .authenticData])
    return query
  }

  func query(id: UInt16) -> [UInt8] {
    var query = message
    query.id = id
    query.edns?.payloadSize = UInt16(original.responseLimit(over: .udp))
    return query.encoded()
  }

  /// Equal for queries that may share a response: those with the same question and the same flags, as for DNSSEC.
  var cacheKey: [UInt8] {
    var query = message
    query.questions[0].name = question.name.inLowerCase
    query.edns?.payloadSize = 0
    return query.encoded()
  }

  func response(from cached: CachedResponse, age: UInt32) -> [UInt8]? {
    // A server might fit its response into a smaller datagram, by leaving out additional records.
    guard cached.bytes.count <= limit else { return nil }
    return response(from: cached.replay(id: original.id, name: question.name, age: age), id: original.id)?
      .bytes
  }

  /// Returns nil unless the bytes are a response to `query(id:)`.
  func response(from bytes: [UInt8], id: UInt16) -> (bytes: [UInt8], isFailure: Bool)? {
    guard let header = DNSMessage(headerOf: bytes), header.id == id, header.flags.contains(.response) else {
      return nil
    }
    guard let upstream = try? DNSMessage(decoding: bytes) else {
      // An old server may send back only the header, with the query's counts.
      if header.code == .formatError { return (formatError(hasEDNS: false), true) }
      // Some servers cut a datagram in the middle of a record.
      return header.flags.contains(.truncated) && transport == .udp ? (truncation, false) : nil
    }
    let isFailure = upstream.code != .noError && upstream.code != .nameError
    guard upstream.questions == [question] || (upstream.questions.isEmpty && isFailure) else { return nil }
    if isFailure, upstream.questions.isEmpty || !aliases.isEmpty {
      return (upstream.code == .formatError ? formatError(hasEDNS: upstream.edns != nil) : failure, true)
    }
    guard aliases.isEmpty else { return (joined(with: upstream), false) }
    guard bytes.count <= limit else { return (truncation, false) }
    return ([UInt8(original.id >> 8), UInt8(original.id & 0xff)] + bytes.dropFirst(2), isFailure)
  }

  /// The response if no upstream server has one.
  var failure: [UInt8] {
    var response = original.response(.serverFailure)
    response.answers = aliases
    return response.encoded(limit: limit)
  }

  /// Without an OPT record, it tells the client to ask again without EDNS (RFC 6891, section 7).
  private func formatError(hasEDNS: Bool) -> [UInt8] {
    var response = original.response(.formatError)
    if !hasEDNS { response.edns = nil }
    return response.encoded(limit: limit)
  }

  private var truncation: [UInt8] {
    var response = original.response(.noError)
    response.flags.insert(.truncated)
    return response.encoded(limit: limit)
  }

  /// Stub resolvers do not follow a CNAME, so they need its target's records in the same response.
  private func joined(with upstream: DNSMessage) -> [UInt8] {
    var response = original.response(upstream.code)
    response.flags.formUnion(upstream.flags.intersection(.truncated).union(.authoritative))
    response.answers = aliases + upstream.answers
    response.authorities = upstream.authorities.filter { $0.type == .soa }
    return response.encoded(limit: limit)
  }
}
