import Host

extension TableReader {
  /// One `[[members]]` section. Placeholders stand in for what can't be read; it has been reported then.
  mutating func member(tls: TLSReader, _ findings: inout Findings) -> MemberConfiguration {
    let client = urls("client", mode: tls.clientMode, &findings)
    let peer = urls("peer", mode: tls.peerMode, &findings)
    var member = MemberConfiguration(
      name: name("name", &findings) ?? "", listenClientURLs: client.listen, listenPeerURLs: peer.listen)
    member.listenMetricsURLs = metricsURLs(clientMode: tls.clientMode, &findings)
    member.advertisedClientURLs = client.advertised
    member.advertisedPeerURLs = peer.advertised
    member.initialClusterState = choice("initial-cluster-state", &findings) ?? .new
    member.priority = integer("priority", within: 0...100, &findings) ?? 0
    member.dataDirectory = directory("data-dir", &findings)
    reportUnknownKeys(&findings)
    return member
  }

  /// A required name that can also name a directory.
  mutating func name(_ key: String, _ findings: inout Findings) -> String? {
    guard let name = required(key, "Add a line such as \(key) = \"a\".", &findings) else { return nil }
    let isPlain = name.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "."):
        true
      default: false
      }
    }
    guard isPlain, (1...63).contains(name.utf8.count), !name.hasPrefix(".") else {
      findings.add(
        .badName, path(of: key), "'\(name)' is not a valid name",
        "Use 1 to 63 letters, digits, '-', '_' or '.', and no '.' at the start.")
      return nil
    }
    return name
  }

  mutating func directory(_ key: String, _ findings: inout Findings) -> String? {
    location(key, ifEmpty: "Name a directory, or write \".\" for the working directory.", &findings)
  }

  mutating func file(_ key: String, _ findings: inout Findings) -> String? {
    location(key, ifEmpty: "Name a file, or remove the key.", &findings)
  }

  /// An optional path, in which `~` stands for the home directory.
  private mutating func location(_ key: String, ifEmpty remedy: String, _ findings: inout Findings) -> String?
  {
    guard let text = string(key, &findings) else { return nil }
    guard !text.isEmpty else {
      findings.add(.badName, path(of: key), "is empty", remedy)
      return nil
    }
    guard let expanded = HomeDirectory.expand(text) else {
      findings.add(
        .badName, path(of: key), "the home directory in '\(text)' is unknown", "Write the path in full.")
      return nil
    }
    return expanded
  }

  /// `host:port`, or a URL of that form.
  mutating func address(_ key: String, _ findings: inout Findings) -> Address? {
    let text = required(key, "Add a line such as \(exampleLine(forAddress: key)).", &findings)
    return text.flatMap { address($0, at: key, &findings) }
  }

  func address(_ text: String, at key: String, _ findings: inout Findings) -> Address? {
    guard let address = Address(url: text) else {
      findings.add(
        .badAddress, path(of: key), "'\(text)' is not host:port",
        "Write it as \(exampleLine(forAddress: key)), with a port from 1 to 65535, and an IPv6 host in brackets."
      )
      return nil
    }
    return address
  }

  /// A line to suggest for an address: it has the key's usual port, on the host that this table already names.
  func exampleLine(forAddress key: String) -> String {
    let ports = ["client": 2379, "peer": 2380, "metrics": 2381]
    let port = ports[String(key.trimmingPrefix("advertise-"))] ?? 6443
    let named = ["peer", "client"].compactMap { firstString(of: $0).flatMap { Address(url: $0) } }
    let host = named.first { !$0.isWildcard }?.host ?? "127.0.0.1"
    return "\(key) = \"\(Address(host: host, port: port))\""
  }

  /// A list of `host:port`, which has to have one at least.
  mutating func addresses(_ key: String, _ findings: inout Findings) -> [Address] {
    let example = "\(key) = [\"127.0.0.1:16443\", \"127.0.0.1:26443\"]"
    guard case .array(let elements)? = value(key), !elements.isEmpty else {
      findings.add(.missingKey, path(of: key), "lists no addresses", "Add a line such as \(example).")
      return []
    }
    return elements.enumerated().compactMap { index, element in
      if case .string(let text) = element, let address = Address(url: text) { return address }
      findings.add(.badAddress, "\(path(of: key))[\(index)]", "is not host:port", "Write them as \(example).")
      return nil
    }
  }

  private mutating func required(
    _ key: String, _ remedy: String, _ findings: inout Findings
  ) -> String? {
    let hasKey = value(key) != nil
    let text = string(key, &findings)
    if !hasKey {
      findings.add(.missingKey, path(of: key), "is missing", remedy)
    }
    return text
  }
}
