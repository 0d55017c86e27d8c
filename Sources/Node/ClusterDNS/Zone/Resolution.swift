/// What to do about one query.
enum Resolution: Sendable {
  /// What this server does about names outside the cluster, for the client that asks.
  enum Recursion: Sendable {
    /// The query fails if a stub domain has no server.
    case allowed([UpstreamServer], domain: DomainName)
    case refused
    /// There is no upstream server, so no other name exists.
    case noUpstream
  }

  case ignore
  case respond([UInt8])
  case forward(ForwardedQuery)

  /// An ExternalName can lead to another, also in a circle.
  private static let maximumAliases = 8
  /// No client sends more, and decompressing a long message takes time.
  static let maximumQuerySize = 1500

  /// `recursion` is asked only for names outside the cluster.
  init(
    of bytes: [UInt8], over transport: Transport, in zone: ClusterZone,
    recursion: (DomainName, RecordType) -> Recursion
  ) {
    // Answering a response could start an endless exchange with another server.
    guard let header = DNSMessage(headerOf: bytes), !header.flags.contains(.response) else {
      self = .ignore
      return
    }
    guard bytes.count <= Self.maximumQuerySize, let query = try? DNSMessage(decoding: bytes) else {
      self = .respond(header.response(.formatError).encoded())
      return
    }
    var (response, external) =
      Self.rejection(of: query).map { (query.response($0), nil) } ?? Self.answer(query, zone, over: transport)
    if let external {
      switch recursion(external, query.questions[0].type) {
      case .allowed(let servers, let domain):
        self = .forward(
          ForwardedQuery(
            query, over: transport, for: external, after: response.answers, to: servers, of: domain))
        return
      case .refused:
        response.flags.remove(.recursionAvailable)
        if response.answers.isEmpty { response.code = .refused }
      case .noUpstream:
        if response.answers.isEmpty { response.code = .nameError }
      }
    }
    self = .respond(response.encoded(limit: query.responseLimit(over: transport)))
  }

  private static func rejection(of query: DNSMessage) -> DNSMessage.Code? {
    guard query.opcode == 0 else { return .notImplemented }
    guard query.questions.count == 1 else { return .formatError }
    guard query.edns?.version ?? 0 == 0 else { return .badVersion }
    let question = query.questions[0]
    let isTransfer = question.type == .transfer || question.type == .incrementalTransfer
    return isTransfer || question.recordClass != DNSMessage.Question.internetClass ? .refused : nil
  }

  /// Also returns the name at which the answer leaves the cluster, if it does.
  private static func answer(_ query: DNSMessage, _ zone: ClusterZone, over transport: Transport) -> (
    DNSMessage, DomainName?
  ) {
    var response = query.response(.noError)
    var name = query.questions[0].name
    let type = query.questions[0].type
    // A record has at least 16 bytes. So these overfill the response, which marks it as truncated, even if each
    // endpoint is in two slices.
    let demand = ClusterZone.Demand(
      type: type, limit: query.responseLimit(over: transport) / 8, offset: Int(query.id))
    for _ in 0..<maximumAliases {
      let lookup = zone.lookup(name, for: demand)
      if case .unknown = lookup { break }
      if case .outside = lookup { return (response, name) }
      response.flags.insert(.authoritative)
      guard case .found(let contents) = lookup else {
        response.code = .nameError
        response.authorities = [zone.authority]
        return (response, nil)
      }
      let records = contents.records.map { Record(name: name, ttl: contents.ttl, content: $0) }
      if case .alias(let target) = contents.records.first, type != .cname, type != .any {
        response.answers += records
        name = target
        continue
      }
      // Endpoints are in two slices while they move, and have a slice for each family.
      let matches = unique(records.filter { $0.type == type || type == .any })
      // Many clients take the first address. The query's ID is as good as a random number to spread them.
      let first = matches.isEmpty ? 0 : Int(query.id) % matches.count
      response.answers += matches[first...] + matches[..<first]
      if matches.isEmpty, name.words(under: zone.domain) != nil { response.authorities = [zone.authority] }
      if type == .srv { response.additionals = unique(contents.glue) }
      return (response, nil)
    }
    return (query.response(.serverFailure), nil)
  }

  private static func unique(_ records: [Record]) -> [Record] {
    guard records.count > 1 else { return records }
    var seen: Set<Record> = []
    return records.filter { seen.insert($0).inserted }
  }
}
