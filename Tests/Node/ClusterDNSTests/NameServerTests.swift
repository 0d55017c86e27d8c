import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import ClusterDNS

@Suite struct NameServerTests {
  private static let time = ComponentTime(now: Timestamp(seconds: 0), uptime: .zero)
  private static let nodes = """
    - {metadata: {name: a}, spec: {podCIDRs: [10.244.1.0/24]}, status: {addresses: [{type: InternalIP, address: 192.0.2.11}]}}
    - {metadata: {name: b}, spec: {podCIDRs: [10.244.2.0/24]}, status: {addresses: [{type: InternalIP, address: 192.0.2.12}]}}
    """
  private static let services = """
    - metadata: {name: web, namespace: shop}
      spec: {clusterIPs: [10.96.0.5, "fd00::5"], ports: [{name: http, port: 80, protocol: TCP}]}
    - {metadata: {name: db, namespace: shop}, spec: {clusterIPs: [None], ports: [{name: sql, port: 1, protocol: TCP}]}}
    - {metadata: {name: empty, namespace: shop}, spec: {clusterIPs: [None]}}
    - {metadata: {name: out, namespace: shop}, spec: {type: ExternalName, externalName: example.com.}}
    - {metadata: {name: in, namespace: shop}, spec: {type: ExternalName, externalName: web.shop.svc.cluster.local}}
    - {metadata: {name: loop, namespace: shop}, spec: {type: ExternalName, externalName: loop.shop.svc.cluster.local}}
    """
  private static let slices = """
    - metadata: {name: db-1, namespace: shop, labels: {kubernetes.io/service-name: db}}
      ports: [{name: sql, port: 5432, protocol: TCP}]
      endpoints:
      - {addresses: [10.244.1.2], hostname: db-0}
      - {addresses: [10.244.1.3]}
      - {addresses: [10.244.1.4], hostname: db-2, conditions: {ready: false}}
    - metadata: {name: db-2, namespace: shop, labels: {kubernetes.io/service-name: db}}
      ports: [{name: sql, port: 5432, protocol: TCP}]
      endpoints: [{addresses: [10.244.1.2], hostname: db-0}]
    """

  private var server: NameServer

  init() throws { server = try Self.server(syncing: [Self.nodes, Self.services, Self.slices, "[]"]) }

  private static func objects(_ yaml: String) throws -> [PackedObject] {
    (try YAML.parse(Array(yaml.utf8)).array ?? []).map { PackedObject($0) }
  }

  private static func server(syncing lists: [String], hasUpstreams: Bool = true) throws -> NameServer {
    var settings = NameServer.Settings(nodeName: "a", domain: DomainName("cluster.local")!)
    settings.upstreams = hasUpstreams ? [UpstreamServer("192.0.2.53")!] : []
    var server = NameServer(settings)
    for (id, list) in lists.enumerated() {
      _ = server.handle(
        .watch(SubscriptionID(id), .replace(try objects(list), resourceVersion: "1")), at: time)
    }
    return server
  }

  /// A name without a dot at its end is under cluster.local.
  private static func query(_ name: String, _ type: RecordType = .a) -> DNSMessage {
    let name = DomainName(name.hasSuffix(".") ? name : name + ".cluster.local")!
    return DNSMessage(flags: .recursionDesired, questions: [.init(name: name, type: type)])
  }

  private func resolve(_ query: DNSMessage, from client: String = "10.244.1.9") -> Resolution {
    server.resolve(query.encoded(), from: IPAddress(client)!, over: .udp)
  }

  private func response(to query: DNSMessage, from client: String = "10.244.1.9") throws -> DNSMessage? {
    guard case .respond(let bytes) = resolve(query, from: client) else { return nil }
    return try DNSMessage(decoding: bytes)
  }

  private func forwarded(_ query: DNSMessage, from client: String = "10.244.1.9") -> ForwardedQuery? {
    if case .forward(let forwarded) = resolve(query, from: client) { forwarded } else { nil }
  }

  private static func text(_ records: [Record]?) -> String {
    let texts = (records ?? []).map { record in
      switch record.content {
      case .address(let address): address.text
      case .alias(let name), .pointer(let name), .nameServer(let name): name.description
      case .service(_, _, let port, let target): "\(target):\(port)"
      case .opaque(_, let data): String(decoding: data.dropFirst(), as: UTF8.self)
      case .authority: "SOA"
      }
    }
    return texts.joined(separator: " ").replacing(".svc.cluster.local.", with: "")
  }

  private static let answers: [(String, RecordType, String)] = [
    ("web.shop.svc", .a, "10.96.0.5"), ("WEB.shop.SVC", .aaaa, "fd00::5"),
    ("_http._tcp.web.shop.svc", .srv, "web.shop:80"), ("db.shop.svc", .a, "10.244.1.2 10.244.1.3"),
    ("db-0.db.shop.svc", .a, "10.244.1.2"), ("10-244-1-3.db.shop.svc", .a, "10.244.1.3"),
    ("_sql._tcp.db.shop.svc", .srv, "db-0.db.shop:5432 10-244-1-3.db.shop:5432"),
    ("5.0.96.10.in-addr.arpa.", .ptr, "web.shop"), ("2.1.244.10.in-addr.arpa.", .ptr, "db-0.db.shop"),
    ("5." + String(repeating: "0.", count: 29) + "d.f.ip6.arpa.", .ptr, "web.shop"),
    ("out.shop.svc", .cname, "example.com."), ("in.shop.svc", .a, "web.shop 10.96.0.5"),
    ("10-1-2-3.shop.pod", .a, "10.1.2.3"), ("fd00--7.shop.pod", .aaaa, "fd00::7"),
    ("dns-version", .txt, "1.1.0"),
    ("cluster.local.", .soa, "SOA"),
  ]

  @Test(arguments: answers)
  func `names have the records of the specification`(name: String, type: RecordType, expected: String) throws
  {
    let response = try #require(try response(to: Self.query(name, type)))

    #expect(Self.text(response.answers) == expected)
    #expect(response.code == .noError && response.flags.contains(.authoritative))
  }

  private static let answersWhileAvoided: [(String, RecordType, String)] = [
    ("db.shop.svc", .a, "10.244.1.2"), ("_sql._tcp.db.shop.svc", .srv, "db-0.db.shop:5432"),
    ("db-1.db.shop.svc", .a, "10.244.2.2"), ("2.2.244.10.in-addr.arpa.", .ptr, "db-1.db.shop"),
    ("db-2.db.shop.svc", .a, ""),
  ]

  @Test(arguments: answersWhileAvoided)
  mutating func `an avoided endpoint keeps only its own name`(
    name: String, type: RecordType, expected: String
  ) throws {
    let slices = """
      - metadata:
          name: db-1
          namespace: shop
          labels: {kubernetes.io/service-name: db}
          annotations: {tern.dev/avoided-endpoints: "10.244.2.2,malformed"}
        ports: [{name: sql, port: 5432, protocol: TCP}]
        endpoints:
        - {addresses: [10.244.1.2], hostname: db-0}
        - {addresses: [10.244.2.2], hostname: db-1, conditions: {ready: false}}
        - {addresses: [10.244.2.3], hostname: db-2, conditions: {ready: false}}
      """
    server = try Self.server(syncing: [Self.nodes, Self.services, slices])

    let records = try response(to: Self.query(name, type))?.answers

    #expect(Self.text(records) == expected)
  }

  @Test func `only the lists of a headless Service's endpoints expire after a second`() throws {
    let queries = [
      Self.query("db.shop.svc"), Self.query("_sql._tcp.db.shop.svc", .srv), Self.query("db-0.db.shop.svc"),
      Self.query("web.shop.svc"),
    ]

    let lifetimes = try queries.map { try response(to: $0)?.answers.first?.ttl }

    #expect(lifetimes == [1, 1, 5, 5])
  }

  @Test(arguments: [
    "other.shop.svc", "empty.shop.svc", "db-2.db.shop.svc", "_http._udp.web.shop.svc", "x.out.shop.svc",
    "other.svc",
    "web.shop.svc.shop.svc", "1-2-3.shop.pod", "example.com",
  ])
  func `a missing name is denied with the SOA`(name: String) throws {
    let response = try response(to: Self.query(name))

    #expect(response?.code == .nameError && Self.text(response?.authorities) == "SOA")
  }

  @Test(arguments: ["db.shop.svc", "_tcp.web.shop.svc", "shop.svc", "svc", "cluster.local."])
  func `a name without the type has an empty answer`(name: String) throws {
    let response = try response(to: Self.query(name, .aaaa))

    #expect(
      response?.code == .noError && response?.answers == [] && Self.text(response?.authorities) == "SOA")
  }

  @Test mutating func `a deletion takes the names away, and a broken watch does not`() throws {
    _ = server.handle(.watch(SubscriptionID(2), .remove(try Self.objects(Self.slices)[0])), at: Self.time)
    _ = server.handle(.watch(SubscriptionID(1), .disconnected(.serviceUnavailable("away"))), at: Self.time)

    #expect(Self.text(try response(to: Self.query("db.shop.svc"))?.answers) == "10.244.1.2")
    #expect(forwarded(Self.query("3.1.244.10.in-addr.arpa.", .ptr)) != nil)
  }

  @Test mutating func `it listens on the node's address once everything is synced`() throws {
    var early = try Self.server(syncing: [Self.nodes, Self.services])

    let (before, after) = (early.takeEffects(), server.takeEffects())

    #expect(before == [] && after == [.listen([IPAddress("192.0.2.11")!])])
  }

  @Test mutating func `it listens on the external address of a node without an internal one`() throws {
    let nodes = "- {metadata: {name: a}, status: {addresses: [{type: ExternalIP, address: 203.0.113.1}]}}"
    server = try Self.server(syncing: [nodes, "[]", "[]", "[]"])

    let effects = server.takeEffects()

    #expect(effects == [.listen([IPAddress("203.0.113.1")!])])
  }

  @Test func `it forwards only for pods and nodes`() throws {
    let query = Self.query("example.com.")

    #expect(
      ["10.244.2.7", "192.0.2.12", "::ffff:10.244.1.9"].allSatisfy { forwarded(query, from: $0) != nil })
    #expect(try response(to: query, from: "192.0.2.99")?.code == .refused)
    #expect(
      Self.text(try response(to: Self.query("out.shop.svc"), from: "192.0.2.99")?.answers) == "example.com.")
  }

  @Test mutating func `without an upstream server no other name exists`() throws {
    server = try Self.server(syncing: [Self.nodes, Self.services, Self.slices], hasUpstreams: false)

    #expect(try response(to: Self.query("example.com."))?.code == .nameError)
  }

  @Test func `an external name is completed by the response to its own query only`() throws {
    let forwarded = try #require(self.forwarded(Self.query("out.shop.svc")))
    var upstream = try DNSMessage(decoding: forwarded.query(id: 9)).response(.noError)
    upstream.answers = [
      Record(name: upstream.questions[0].name, ttl: 60, content: .address(IPAddress("203.0.113.7")!))
    ]
    var other = upstream
    other.questions[0].type = .aaaa

    let response = try DNSMessage(
      decoding: try #require(forwarded.response(from: upstream.encoded(), id: 9)).bytes)

    #expect(response.id == 0 && Self.text(response.answers) == "example.com. 203.0.113.7")
    #expect(forwarded.response(from: upstream.encoded(), id: 8) == nil)
    #expect(forwarded.response(from: other.encoded(), id: 9) == nil)
  }

  @Test(arguments: ["example.com.", "out.shop.svc"])
  func `the FORMERR of a server without EDNS reaches the client`(name: String) throws {
    var query = Self.query(name)
    query.edns = .init()
    let forwarded = try #require(self.forwarded(query))
    let bare = DNSMessage(id: 9, flags: .response, code: .formatError)
    var whole = bare
    whole.questions = try DNSMessage(decoding: forwarded.query(id: 9)).questions

    for sent in [bare.encoded(), whole.encoded(), Array(whole.encoded().prefix(DNSMessage.headerSize))] {
      let response = try DNSMessage(decoding: try #require(forwarded.response(from: sent, id: 9)).bytes)

      #expect(response.code == .formatError && response.edns == nil && response.questions == query.questions)
    }
  }

  @Test func `what it cannot answer gets the code that says why`() throws {
    var (update, newer, reply) = (Self.query("svc"), Self.query("svc"), Self.query("svc"))
    update.opcode = 5
    newer.edns = .init(version: 1)
    reply.flags = .response

    #expect(try response(to: update)?.code == .notImplemented)
    #expect(try response(to: newer)?.code == .badVersion)
    #expect(try response(to: DNSMessage())?.code == .formatError)
    #expect(try response(to: Self.query("cluster.local.", .transfer))?.code == .refused)
    #expect(try response(to: Self.query("loop.shop.svc"))?.code == .serverFailure)
    #expect(try response(to: reply) == nil && forwarded(reply) == nil)
  }

  @Test func `one client cannot use up the limit of all`() {
    var limit = ClientLimit<IPAddress>(total: 3, perClient: 2)

    let granted = [1, 1, 1, 2, 3].map { limit.acquire(for: IPAddress(.v4, $0)) }
    limit.release(for: IPAddress(.v4, 1))
    let later = limit.acquire(for: IPAddress(.v4, 3))

    #expect(granted == [true, true, false, true, false] && later)
  }

  @Test func `several clients together leave the reserve to the others`() {
    var limit = ClientLimit<IPAddress>(total: 16, perClient: 8, reserve: 16)

    let granted = ([1, 2, 3, 4] as [UInt128]).map { client in
      (0..<10).count { _ in limit.acquire(for: IPAddress(.v4, client)) }
    }

    #expect(granted == [8, 8, 4, 4])
  }

  @Test mutating func `without any state it forwards, and denies no name of the cluster`() throws {
    server = try Self.server(syncing: [Self.nodes])

    server.serveUnsynced(from: ZoneSnapshot.lists(in: Array("{}".utf8)))
    let effects = server.takeEffects()

    #expect(effects == [.listen([IPAddress("192.0.2.11")!])])
    #expect(try response(to: Self.query("web.shop.svc"))?.code == .serverFailure)
    #expect(forwarded(Self.query("example.com.")) != nil)
  }

  @Test mutating func `a snapshot gives the same answers until the lists arrive`() throws {
    let saved = server.snapshot.encoded()
    server = try Self.server(syncing: [])

    server.serveUnsynced(from: ZoneSnapshot.lists(in: saved))
    let effects = server.takeEffects()

    #expect(effects == [.listen([IPAddress("192.0.2.11")!])])
    #expect(forwarded(Self.query("example.com.")) != nil)
    for (name, type, expected) in Self.answers {
      #expect(Self.text(try response(to: Self.query(name, type))?.answers) == expected)
    }
    _ = server.handle(.watch(SubscriptionID(1), .replace([], resourceVersion: "2")), at: Self.time)
    #expect(try response(to: Self.query("web.shop.svc"))?.code == .nameError)
  }

  private static func slice(addresses: [String], ports: Int = 1) -> String {
    """
    - metadata: {name: db-1, namespace: shop, labels: {kubernetes.io/service-name: db}}
      ports: [\((1...ports).map { "{name: p\($0), port: \($0)}" }.joined(separator: ", "))]
      endpoints: [\(addresses.map { "{addresses: [\($0)]}" }.joined(separator: ", "))]
    """
  }

  @Test mutating func `a node's address keeps the site's name`() throws {
    server = try Self.server(syncing: [Self.nodes, Self.services, Self.slice(addresses: ["192.0.2.12"])])

    #expect(forwarded(Self.query("12.2.0.192.in-addr.arpa.", .ptr)) != nil)
  }

  @Test mutating func `a huge Service makes few records, and all its endpoints get their turn`() throws {
    let slice = Self.slice(addresses: (0..<500).map { "10.1.\($0 / 250).\($0 % 250)" }, ports: 100)
    server = try Self.server(syncing: [Self.nodes, Self.services, slice])
    var zone = ClusterZone(domain: DomainName("cluster.local")!)
    (zone.directory, zone.isLoaded) = (server.snapshot.directory, true)
    func records(_ type: RecordType, offset: Int) -> [Record.Content] {
      let lookup = zone.lookup(
        DomainName("db.shop.svc.cluster.local")!, for: .init(type: type, limit: 64, offset: offset))
      return if case .found(let contents) = lookup { contents.records } else { [] }
    }

    let addresses = (0..<8).flatMap { records(.a, offset: $0 * 64) }

    #expect(addresses.count == 512 && Set(addresses).count == 500)
    #expect(records(.srv, offset: 0).count == 64)
    #expect(try response(to: Self.query("db.shop.svc"))?.flags.contains(.truncated) == true)
  }

  @Test func `a name server may have a zone`() {
    let servers = UpstreamServer.all(
      inResolvConf: "nameserver fe80::1%eth0\nnameserver 192.0.2.1%eth0\nnameserver fe80::2%")

    #expect(servers.map(\.description) == ["[fe80::1%eth0]:53"])
    #expect(UpstreamServer("[fe80::1%2]:5353")?.description == "[fe80::1%2]:5353")
  }

  // MARK: The ConfigMap

  private static let hosts =
    #"hosts: "10.0.0.9 nas.test nas # storage\r\n\nfd00::9 nas.test\n10.0.0.8 example.com""#

  @discardableResult
  private mutating func configure(_ data: String) throws -> [ComponentOutput] {
    server.handle(.watch(SubscriptionID(3), .put(try Self.objects("- data: {\(data)}")[0])), at: Self.time)
  }

  @Test(arguments: [
    ("corp.test.", "10.0.0.1:53"), ("a.LAB.corp.test.", "10.0.0.2:54"), ("notcorp.test.", "10.0.0.4:53"),
    ("out.shop.svc", "10.0.0.3:53"),
  ])
  mutating func `a name goes to the servers of its longest stub domain`(name: String, expected: String) throws
  {
    let stubs = #"{"corp.test": ["10.0.0.1"], "lab.corp.test.": ["10.0.0.2:54"], "com": ["10.0.0.3"]}"#

    try configure(#"stubDomains: '\#(stubs)', upstreamNameservers: '["10.0.0.4"]'"#)

    #expect(forwarded(Self.query(name))?.servers.map(\.description) == [expected])
    #expect(forwarded(Self.query(name), from: "192.0.2.99") == nil)
  }

  @Test mutating func `a query counts towards its stub domain, whatever its servers`() throws {
    try configure(#"stubDomains: '{"corp.test": ["192.0.2.53"]}'"#)

    let domains = ["a.b.CORP.test.", "other.test."].map { forwarded(Self.query($0))?.domain }

    #expect(domains == [DomainName("corp.test"), DomainName.root])
  }

  @Test(
    arguments: [
      ("NAS.test.", .a, "10.0.0.9"), ("nas.test.", .aaaa, "fd00::9"), ("nas.", .aaaa, ""),
      ("9.0.0.10.in-addr.arpa.", .ptr, "nas.test. nas."), ("out.shop.svc", .a, "example.com. 10.0.0.8"),
    ] as [(String, RecordType, String)])
  mutating func `host entries are answered here`(name: String, type: RecordType, expected: String) throws {
    try configure(Self.hosts)

    let response = try response(to: Self.query(name, type))

    #expect(response?.code == .noError && Self.text(response?.answers) == expected)
  }

  @Test(arguments: [
    "host: x", "hosts: nas 10.0.0.1", "hosts: 10.0.0.1", "hosts: '10.0.0.1 *.test'", "stubDomains: '{'",
    #"stubDomains: '{"a": []}'"#, #"stubDomains: '{"svc.cluster.local": ["10.0.0.1"]}'"#,
    #"upstreamNameservers: '["dns.test"]'"#, "upstreamNameservers: 10.0.0.1",
  ])
  mutating func `a useless key is reported, and changes nothing`(data: String) throws {
    let valid = [
      Self.hosts, #"stubDomains: '{"corp.test": ["10.0.0.2"]}'"#, #"upstreamNameservers: '["10.0.0.3"]'"#,
    ]
    try configure(valid.joined(separator: ", "))
    let others = valid.filter { !$0.hasPrefix(data.prefix { $0 != " " }) }

    let outputs = try configure((others + [data]).joined(separator: ", "))

    #expect(Self.hasEvent(outputs))
    #expect(Self.text(try response(to: Self.query("nas."))?.answers) == "10.0.0.9")
    #expect(servers(for: "a.corp.test.") == ["10.0.0.2"] && servers(for: "a.test.") == ["10.0.0.3"])
  }

  private static func hasEvent(_ outputs: [ComponentOutput]) -> Bool {
    outputs.contains { if case .event = $0 { true } else { false } }
  }

  private func servers(for name: String, _ type: RecordType = .a) -> [String]? {
    forwarded(Self.query(name, type))?.servers.map(\.address.text)
  }

  @Test mutating func `a stub domain has any number of servers, by address or by name`() throws {
    let stubs = #"{"corp.test": ["10.0.0.1", "10.0.0.2", "web.shop.svc.cluster.local", "nas.test"]}"#

    let outputs = try configure(#"stubDomains: '\#(stubs)', \#(Self.hosts)"#)

    #expect(outputs.isEmpty)
    #expect(servers(for: "a.corp.test.") == ["10.0.0.1", "10.0.0.2", "10.96.0.5", "10.0.0.9"])
  }

  @Test mutating func `a server with an outside name is looked up, and keeps its address on a failure`()
    throws
  {
    let name = try #require(DomainName("ns.example"))
    #expect(try configure(#"stubDomains: '{"corp.test": ["ns.example", "10.0.0.1"]}'"#).isEmpty)
    #expect(servers(for: "a.corp.test.") == ["10.0.0.1"])

    let begun = [0, 1].map { server.beginLookups(at: .seconds($0)) }
    server.finishLookup(of: name, with: IPAddress("192.0.2.7"), at: .seconds(1))
    let repeated = [30, 31].map { server.beginLookups(at: .seconds($0)) }
    server.finishLookup(of: name, with: nil, at: .seconds(31))

    #expect(begun == [[name], []] && repeated == [[], [name]])
    #expect(servers(for: "a.corp.test.") == ["192.0.2.7", "10.0.0.1"])
  }

  @Test(arguments: [
    ("corp.test.", true, "192.0.2.53"), ("lab.corp.test.", true, "10.0.0.1"),
    ("a.lab.corp.test.", true, "10.0.0.2"), ("corp.test.", false, "10.0.0.1"),
  ])
  mutating func `a DS query goes to the servers of the parent`(
    name: String, hasUpstreams: Bool, expected: String
  ) throws {
    server = try Self.server(syncing: [Self.nodes, Self.services, Self.slices], hasUpstreams: hasUpstreams)

    try configure(#"stubDomains: '{"corp.test": ["10.0.0.1"], "lab.corp.test": ["10.0.0.2"]}'"#)

    #expect(servers(for: name, .ds) == [expected])
  }

  @Test mutating func `a bad item is reported, and costs only itself`() throws {
    let data = [
      #"stubDomains: '{"*": ["10.0.0.1"], "corp.test": ["?", 7, "10.0.0.2"], "lab.test": ["10.0.0.256"]}'"#,
      #"upstreamNameservers: '["?", "10.0.1.1", "10.0.1.2", "10.0.1.3", "10.0.1.4"]'"#,
      #"hosts: "nonsense\nfe80::1%lo0 *.test nas""#, "federations: 'a=b'",
    ]

    let outputs = try configure(data.joined(separator: ", "))

    #expect(Self.hasEvent(outputs))
    #expect(servers(for: "a.corp.test.") == ["10.0.0.2"] && servers(for: "a.lab.test.") == [])
    #expect(servers(for: "a.test.") == ["10.0.1.1", "10.0.1.2", "10.0.1.3"])
    #expect(Self.text(try response(to: Self.query("nas.", .aaaa))?.answers) == "fe80::1")
  }

  @Test mutating func `after a restart, only a useless key gets its saved value`() throws {
    try configure(#"stubDomains: '{"corp.test": ["10.0.0.2"]}', \#(Self.hosts)"#)
    let saved = server.snapshot.encoded()
    server = try Self.server(syncing: [Self.nodes, Self.services, Self.slices])
    try configure("stubDomains: '{', hosts: 10.0.0.7 nas")
    #expect(server.needsSavedConfiguration)

    server.restoreConfiguration(from: ZoneSnapshot.lists(in: saved))

    #expect(servers(for: "a.corp.test.") == ["10.0.0.2"])
    #expect(Self.text(try response(to: Self.query("nas."))?.answers) == "10.0.0.7")
  }

  @Test mutating func `a snapshot has the configuration, and an earlier release's opens without it`() throws {
    try configure(Self.hosts)
    let saved = server.snapshot.encoded()
    server = try Self.server(syncing: [])

    server.serveUnsynced(from: ZoneSnapshot.lists(in: saved))

    #expect(Self.text(try response(to: Self.query("nas."))?.answers) == "10.0.0.9")
    #expect(
      ZoneSnapshot.lists(in: Array(#"{"nodes":[],"services":[],"endpointslices":[]}"#.utf8))?.count == 4)
  }

  @Test mutating func `it waits for the ConfigMap, unless it may not read it`() throws {
    server = try Self.server(syncing: [Self.nodes, Self.services, Self.slices])
    #expect(!server.isSynced)

    let refusal = APIStatus(code: 403, reason: "Forbidden", message: "no")
    _ = server.handle(.watch(SubscriptionID(3), .disconnected(refusal)), at: Self.time)

    #expect(server.isSynced)
  }
}
