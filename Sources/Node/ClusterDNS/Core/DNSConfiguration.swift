internal import KubeObject
internal import KubeTypes

/// The ConfigMap kube-system/kube-dns. `stubDomains` and `upstreamNameservers` have the format of upstream's kube-dns,
/// and `hosts` that of CoreDNS's plugin `hosts`. A mistake costs only the key, domain, server or name that has it.
struct DNSConfiguration: Sendable {
  enum StubServer: Sendable {
    case address(UpstreamServer)
    /// A name in the cluster's domain, or of a host entry.
    case name(DomainName)
    /// Any other name. The upstream servers have its address.
    case outside(DomainName)
  }

  static let key = ObjectKey(namespace: "kube-system", name: "kube-dns")
  /// As in kube-dns, which has no such limit for a stub domain.
  private static let maximumUpstreams = 3

  /// A ConfigMap with only the data that is in force, for `ZoneSnapshot`. Nil if there is none.
  private(set) var source: ConfigMap?
  private(set) var upstreams: [UpstreamServer] = []
  /// What has been left out, and why.
  private(set) var problems: [String] = []
  /// The keys of which nothing could be used, and which had no earlier value to keep.
  private(set) var lostKeys: [String] = []
  /// A domain without a usable server stays, so that its names do not go to a public one.
  private var stubDomains: [DomainName: [StubServer]] = [:]
  private var addressesByName: [DomainName: [IPAddress]] = [:]
  private var namesByAddress: [IPAddress: [DomainName]] = [:]

  init() {}

  /// A key of which nothing can be used keeps its value in `previous`.
  init(_ object: ConfigMap, clusterDomain: DomainName, previous: ConfigMap? = nil) {
    var inForce = ConfigMap()
    // A stub domain's server may have the name of a host entry.
    let keys = ["hosts", "stubDomains", "upstreamNameservers"]
    for key in keys {
      guard let text = object.data[key], !text.allSatisfy(\.isWhitespace) else { continue }
      if read(text, at: key, clusterDomain: clusterDomain) {
        inForce.data[key] = text
      } else if let former = previous?.data[key], read(former, at: key, clusterDomain: clusterDomain) {
        inForce.data[key] = former
      } else {
        lostKeys.append(key)
      }
    }
    for (key, text) in object.data where !keys.contains(key) && !text.allSatisfy(\.isWhitespace) {
      problems.append("unknown key \(key); expected stubDomains, upstreamNameservers or hosts")
    }
    source = inForce
  }

  var allStubServers: [StubServer] { Array(stubDomains.values.joined()) }

  /// The longest stub domain that has the name.
  func stubDomain(of name: DomainName) -> (name: DomainName, servers: [StubServer])? {
    guard !stubDomains.isEmpty else { return nil }
    for domain in sequence(first: name, next: \.parent) {
      if let servers = stubDomains[domain] { return (domain, servers) }
    }
    return nil
  }

  /// Returns nil unless a host entry has the name. As in CoreDNS, such a name has no records of other types.
  func hostRecords(of name: DomainName, for demand: ClusterZone.Demand) -> [Record.Content]? {
    guard !addressesByName.isEmpty else { return nil }
    if let addresses = addressesByName[name] {
      let wanted = addresses.filter { demand.type == .any || demand.type == ($0.isIPv6 ? .aaaa : .a) }
      return wanted.prefix(demand.limit).map(Record.Content.address)
    }
    return name.reversedAddress.flatMap { namesByAddress[$0] }?.prefix(demand.limit).map(
      Record.Content.pointer)
  }

  /// Returns false if the text has mistakes and nothing else.
  private mutating func read(_ text: String, at key: String, clusterDomain: DomainName) -> Bool {
    let known = problems.count
    let isEmpty: Bool
    switch key {
    case "hosts":
      readHosts(text)
      isEmpty = addressesByName.isEmpty
    case "stubDomains":
      readStubDomains(text, clusterDomain: clusterDomain)
      isEmpty = stubDomains.isEmpty
    default:
      readUpstreams(text)
      isEmpty = upstreams.isEmpty
    }
    return !isEmpty || problems.count == known
  }

  private mutating func readUpstreams(_ text: String) {
    let place = "upstreamNameservers"
    for word in words(in: try? JSONValue.parse(Array(text.utf8)), at: place) {
      guard let server = UpstreamServer(word) else {
        problems.append("\(place): \(Self.quoted(word)) is not an IP address")
        continue
      }
      upstreams.append(server)
    }
    guard upstreams.count > Self.maximumUpstreams else { return }
    upstreams.removeLast(upstreams.count - Self.maximumUpstreams)
    problems.append("\(place): only the first three servers are used")
  }

  private mutating func readStubDomains(_ text: String, clusterDomain: DomainName) {
    guard let domains = (try? JSONValue.parse(Array(text.utf8)))?.object else {
      return problems.append(#"stubDomains: expected JSON such as {"corp.example": ["192.0.2.53"]}"#)
    }
    for (word, list) in domains {
      let place = "stubDomains: \(Self.quoted(word))"
      guard let domain = Self.name(word) else {
        problems.append("\(place) is not a domain name")
        continue
      }
      if domain.words(under: clusterDomain) != nil {
        problems.append("\(place): the cluster's own names cannot be forwarded")
      } else if list.array?.isEmpty == true {
        problems.append("\(place): it needs a server")
      } else {
        let servers = stubServers(in: list, at: place, clusterDomain: clusterDomain)
        stubDomains[domain, default: []] += servers
      }
    }
  }

  private mutating func stubServers(in list: JSONValue, at place: String, clusterDomain: DomainName)
    -> [StubServer]
  {
    var servers: [StubServer] = []
    for word in words(in: list, at: place) {
      if let server = UpstreamServer(word) {
        servers.append(.address(server))
      } else if let name = Self.name(word), name.words.last?.allSatisfy(\.isNumber) == false {
        // A name that ends in a number is a mistyped address (RFC 1123, section 2.1).
        let isOwn = name.words(under: clusterDomain) != nil || addressesByName[name] != nil
        servers.append(isOwn ? .name(name) : .outside(name))
      } else {
        problems.append("\(place): \(Self.quoted(word)) is neither an IP address nor a host name")
      }
    }
    return servers
  }

  private mutating func readHosts(_ text: String) {
    for (number, line) in zip(1..., text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline))
    {
      let words = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
      guard let first = words.first else { continue }
      // A record cannot hold the zone of an address, so CoreDNS drops that too.
      guard let address = IPAddress(first.prefix { $0 != "%" }), words.count > 1 else {
        problems.append("hosts: line \(number): expected an IP address and its names")
        continue
      }
      for word in words.dropFirst().map({ String($0) }) {
        guard let name = Self.name(word) else {
          problems.append("hosts: line \(number): \(Self.quoted(word)) is not a domain name")
          continue
        }
        addressesByName[name, default: []].append(address)
        namesByAddress[address, default: []].append(name)
      }
    }
  }

  private mutating func words(in list: JSONValue?, at place: String) -> [String] {
    let words = (list?.array ?? []).compactMap(\.string)
    if words.count != list?.array?.count {
      problems.append(#"\#(place): expected a list such as ["192.0.2.53", "192.0.2.54:5353"]"#)
    }
    return words
  }

  private static func name(_ word: String) -> DomainName? {
    word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
      ? DomainName(word) : nil
  }

  private static func quoted(_ word: String) -> String { String(word.prefix(80)).debugDescription }
}
