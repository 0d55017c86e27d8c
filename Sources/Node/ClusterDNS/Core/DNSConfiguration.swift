internal import KubeObject
internal import KubeTypes

/// The ConfigMap kube-system/kube-dns. `stubDomains` and `upstreamNameservers` have the format of upstream's kube-dns,
/// and `hosts` that of CoreDNS's plugin `hosts`.
struct DNSConfiguration: Sendable {
  struct Problem: Error {
    var message: String
  }

  static let key = ObjectKey(namespace: "kube-system", name: "kube-dns")
  /// No more are asked before a client gives up.
  private static let maximumServers = 3

  /// The ConfigMap with only its data, for `ZoneSnapshot`. Nil if there is none.
  private(set) var source: ConfigMap?
  private(set) var upstreams: [UpstreamServer] = []
  private var stubDomains: [DomainName: [UpstreamServer]] = [:]
  private var addressesByName: [DomainName: [IPAddress]] = [:]
  private var namesByAddress: [IPAddress: [DomainName]] = [:]

  init() {}

  init(_ object: ConfigMap, clusterDomain: DomainName) throws(Problem) {
    source = ConfigMap.with { $0.data = object.data }
    for (key, text) in object.data where !text.allSatisfy(\.isWhitespace) {
      switch key {
      case "stubDomains": try readStubDomains(text, clusterDomain: clusterDomain)
      case "upstreamNameservers":
        upstreams = try Self.servers(try? JSONValue.parse(Array(text.utf8)), at: key)
      case "hosts": try readHosts(text)
      default:
        throw Problem(message: "unknown key \(key); expected stubDomains, upstreamNameservers or hosts")
      }
    }
  }

  var allServers: [UpstreamServer] { upstreams + stubDomains.values.joined() }

  /// The longest stub domain that has the name.
  func stubDomain(of name: DomainName) -> (name: DomainName, servers: [UpstreamServer])? {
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

  private mutating func readStubDomains(_ text: String, clusterDomain: DomainName) throws(Problem) {
    guard let domains = (try? JSONValue.parse(Array(text.utf8)))?.object else {
      throw Problem(message: #"stubDomains: expected JSON such as {"corp.example": ["192.0.2.53"]}"#)
    }
    for (word, list) in domains {
      let (domain, place) = (try Self.name(word, at: "stubDomains"), "stubDomains: \(word)")
      guard domain.words(under: clusterDomain) == nil else {
        throw Problem(message: "\(place): the cluster's own names cannot be forwarded")
      }
      let servers = try Self.servers(list, at: place)
      guard !servers.isEmpty else { throw Problem(message: "\(place): it needs a server") }
      stubDomains[domain] = servers
    }
  }

  private mutating func readHosts(_ text: String) throws(Problem) {
    for (number, line) in zip(1..., text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline))
    {
      let words = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
      guard let first = words.first else { continue }
      guard let address = IPAddress(first), words.count > 1 else {
        throw Problem(message: "hosts: line \(number): expected an IP address and its names")
      }
      for word in words.dropFirst() {
        let name = try Self.name(String(word), at: "hosts: line \(number)")
        addressesByName[name, default: []].append(address)
        namesByAddress[address, default: []].append(name)
      }
    }
  }

  private static func name(_ word: String, at place: String) throws(Problem) -> DomainName {
    guard word.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }),
      let name = DomainName(word)
    else {
      throw Problem(message: "\(place): \(String(word.prefix(80)).debugDescription) is not a domain name")
    }
    return name
  }

  private static func servers(_ json: JSONValue?, at place: String) throws(Problem) -> [UpstreamServer] {
    let servers = (json?.array ?? []).compactMap { $0.string.flatMap { UpstreamServer($0) } }
    guard servers.count == json?.array?.count, servers.count <= maximumServers else {
      throw Problem(
        message: #"\#(place): expected up to three IP addresses, such as ["192.0.2.53", "192.0.2.54:5353"]"#)
    }
    return servers
  }
}
