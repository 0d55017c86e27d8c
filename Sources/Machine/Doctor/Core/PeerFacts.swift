internal import KubeObject
internal import MachineState

/// The paths from this machine to the others.
struct PeerFacts: Sendable {
  var ownAddress: IPAddress
  var peers: [Peer]
  /// A machine can join while some masters are down, and may be joining to replace one.
  var isPreflight = false
  /// Whether the first port of at least one peer must be open.
  var needsServer = false
  /// The API's address if this is the only master, whose own clock it then shows.
  var ownEndpoint: String?

  private static let noticeableSkew = Duration.seconds(2)
  /// Certificates are valid from this long before they are issued.
  private static let fatalSkew = Duration.seconds(300)

  var findings: [Finding] {
    guard !peers.isEmpty else { return [] }
    let probed = peers.filter { !$0.ports.isEmpty }.map(\.name)
    let names = (1...5).contains(probed.count) ? probed.listed : "\(probed.count) addresses"
    let paths = peers.flatMap(reachability) + entrance
    return paths.orPassed("reachability", "the ports of \(names) are open") + mtu + clock
  }

  private var entrance: [Finding] {
    guard needsServer, !peers.contains(where: { $0.ports.first?.connection == .accepted }) else { return [] }
    return [
      Finding(
        .error, "reachability", "none of the cluster's API servers can be reached",
        remedy: "Check the addresses in the join command, and run `tern doctor` on a master.")
    ]
  }

  private func reachability(of peer: Peer) -> [Finding] {
    let check = "reachability"
    let outage: Finding.Severity = isPreflight ? .warning : .error
    guard !peer.ports.isEmpty else { return [] }
    guard peer.isAlive else {
      return [
        Finding(
          outage, check, "\(peer.title) does not respond at all",
          remedy: "Start that machine, or check the network and the firewalls on the way.")
      ]
    }
    func numbers(_ isIncluded: (Peer.Port) -> Bool) -> [Int] { peer.ports.filter(isIncluded).map(\.number) }
    func blocked(_ ports: [Int], _ transport: String, _ severity: Finding.Severity, _ effect: String)
      -> Finding
    {
      let opening = PortOpening(source: ownAddress.text, transport: transport, ports: ports)
      let commands = HostFirewall.allCases.flatMap { $0.commands(for: [opening]) }
      return Finding(
        severity, check,
        "a firewall blocks \(transport.uppercased()) port \(ports.map(String.init).listed) of \(peer.title)\(effect)",
        remedy: (["Allow it on \(peer.name), with ufw or with firewalld:"] + commands).joined(separator: "\n")
      )
    }
    var findings: [Finding] = []
    let (failed, refused) = (numbers { $0.connection == .failed }, numbers { $0.connection == .refused })
    if !failed.isEmpty {
      // A new member that cannot reach a live one would cost the cluster its tolerance of a failure.
      findings.append(
        blocked(failed, "tcp", failed.contains(MachineLayout.storePeerPort) ? .error : outage, ""))
    }
    if !refused.isEmpty {
      findings.append(
        Finding(
          outage, check, "nothing listens on port \(refused.map(String.init).listed) of \(peer.title)",
          remedy: "Run `tern doctor` there."))
    }
    let silent = numbers { $0.hasPings && !$0.respondsToPings && $0.connection != .refused }
    if !silent.isEmpty {
      findings.append(blocked(silent, "udp", .warning, ", so its loss would be noticed only after seconds"))
    }
    return findings
  }

  private var mtu: [Finding] {
    let findings = peers.compactMap { peer -> Finding? in
      guard case .onlySmall(let mtu) = peer.echo else { return nil }
      return Finding(
        .warning, "mtu", "packets of \(mtu) bytes do not reach \(peer.title), but small ones do",
        remedy: "Give all machines the same MTU, and none above that of the network between them:\n"
          + "ip link set LINK mtu BYTES")
    }
    guard peers.contains(where: { $0.echo != .none }) else { return [] }
    return findings.orPassed("mtu", "packets of the full size reach the machines that respond to ICMP")
  }

  private var clock: [Finding] {
    let others = peers.filter { $0.host != ownEndpoint }
    guard others.contains(where: { $0.clockLead != nil }) else { return [] }
    return others.compactMap { peer -> Finding? in
      guard let lead = peer.clockLead else { return nil }
      let skew = max(lead, .zero - lead)
      guard skew >= Self.noticeableSkew else { return nil }
      let isFatal = skew >= Self.fatalSkew
      return Finding(
        isFatal ? .error : .warning, "clock",
        "this machine's clock is \(skew.rounded) \(lead > .zero ? "ahead of" : "behind") that of \(peer.title)"
          + (isFatal ? ", so new certificates and tokens are refused" : ""),
        remedy: "Synchronize the clocks of all machines:\ntimedatectl set-ntp true",
        command: "timedatectl set-ntp true")
    }.orPassed("clock", "it agrees with those of the other machines")
  }

  /// The server has read its clock, to the second below, between `sent` and `received`. So a slow response
  /// never counts as skew. All are times since the epoch.
  static func clockLead(serverTime: Duration, sent: Duration, received: Duration) -> Duration {
    max(sent - serverTime - .seconds(1), .zero) + min(received - serverTime, .zero)
  }

  /// Reads `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110, section 5.6.7).
  static func time(ofHTTPDate text: String) -> Duration? {
    let words = text.split(separator: " ")
    let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
    guard words.count == 6, let month = months.firstIndex(of: words[2]),
      let time = Timestamp(
        rfc3339: "\(words[3])-\(month < 9 ? "0" : "")\(month + 1)-\(words[1])T\(words[4])Z")
    else { return nil }
    return .seconds(time.seconds)
  }
}
