internal import Host
internal import WireGuard

/// Whether pod traffic is encrypted as the cluster's setting says.
struct EncryptionFacts: Sendable {
  private static let maxShown = 10

  var ownName: String
  var setting = PodEncryption.off
  /// Those that run pods.
  var nodes: [NodeEncryption] = []
  /// Why the setting or the nodes could not be read.
  var failure: String?
  /// Each is the far end of this machine's tunnel.
  var peers: [Peer] = []

  /// The nodes with which this machine should exchange encrypted traffic now.
  var expectedPeers: [NodeEncryption] {
    let working = nodes.filter { $0.isReady && $0.obstacle(to: .on) == nil }
    guard setting == .on, working.contains(where: { $0.name == ownName }) else { return [] }
    return working.filter { $0.name != ownName }
  }

  /// None in a cluster that does not encrypt.
  var findings: [Finding] {
    if let failure { return [.unchecked("encryption", cause: failure)] }
    switch setting {
    case .off: return obstacles
    case .preparing:
      return [
        Finding(
          .warning, "encryption",
          "pod traffic is not encrypted yet, because turning that on has not finished",
          remedy:
            "Unless it still runs, repeat this on a master, or give off:\ntern settings --pod-encryption on")
      ]
    case .on:
      return (obstacles + peers.compactMap(path))
        .orPassed("encryption", "pod traffic between the nodes goes through WireGuard")
    }
  }

  /// A node that is not ready may still run pods, so it counts while it has not turned encryption on.
  private var obstacles: [Finding] {
    let found = nodes.compactMap { node -> Finding? in
      guard let obstacle = node.obstacle(to: setting), obstacle != .notReady || setting == .on else {
        return nil
      }
      let effect =
        setting == .on && node.report.state != .on
        ? "may still send pod traffic in clear" : "exchanges no pod traffic with other nodes"
      let (cause, cure) = obstacle.explanation
      return Finding(
        .error, "encryption",
        "\(node.name) \(effect), because it \(cause.escapingControlCharacters)",
        remedy: cure.escapingControlCharacters)
    }
    return Array(found.prefix(Self.maxShown))
  }

  private func path(to peer: Peer) -> Finding? {
    switch peer.echo {
    case .all: nil
    case .none:
      Finding(
        .warning, "encryption",
        "\(peer.title) does not respond to ICMP through WireGuard, so its pods may be cut off",
        remedy:
          "Allow UDP port \(PodEncryption.port) between the two machines. If both are behind NAT, forward a port to one, "
          + "and name it:\nkubectl annotate node NAME \(EncryptionReport.endpointAnnotation)=ADDRESS:PORT")
    case .onlySmall(let mtu):
      Finding(
        .warning, "encryption",
        "packets of \(mtu) bytes do not reach \(peer.title) through WireGuard, but small ones do",
        remedy:
          "Lower the MTU of the machines' links to that of the network between them. The tunnel follows.")
    }
  }

  /// For a machine that is about to join. `lack` has the cause, and on a second line the cure.
  static func refusal(lack: String) -> Finding {
    let lines = lack.split(separator: "\n").map(String.init)
    return Finding(
      .error, "encryption", "the cluster encrypts pod traffic, but on this machine \(lines.first ?? "")",
      remedy: lines.dropFirst().joined())
  }
}
