internal import KubeObject
internal import WireGuard

/// What gives a WireGuard device the peers of a tunnel. A peer that is right is left alone, and keeps its session.
struct PeerChanges: Equatable, Sendable {
  /// Keeps the mapping of a NAT open. No node knows whether it is behind one, so all send them.
  static let keepaliveSeconds = 25
  /// A peer without a session gets each of its endpoints for this long. WireGuard repeats a handshake after 5 s.
  static let turnSeconds = 6

  /// With the endpoints that the device has learned.
  private(set) var tunnel: EncryptedTunnel
  /// `[Peer]` sections, for `wg addconf`.
  private(set) var configuration = ""
  private(set) var removedKeys: [String]
  /// The names of the peers without a session.
  private(set) var unreached: [String] = []

  init(_ wanted: EncryptedTunnel, after saved: EncryptedTunnel?, on device: DeviceStatus, at now: Timestamp) {
    tunnel = wanted
    removedKeys = Set(device.peers.keys).subtracting(wanted.peers.map(\.key)).sorted()
    let earlier = Dictionary((saved?.peers ?? []).map { ($0.name, $0) }) { first, _ in first }
    for (index, peer) in wanted.peers.enumerated() {
      let (before, present) = (earlier[peer.name], device.peers[peer.key])
      let hasMoved = before.map { $0.endpoints != peer.endpoints } ?? false
      // A node that has changed its key is still where it was.
      let session = [present, before.flatMap { device.peers[$0.key] }].compactMap(\.self)
        .first { $0.hasSession(at: now) }
      let last = hasMoved ? nil : session?.endpoint ?? before?.lastEndpoint
      tunnel.peers[index].lastEndpoint = last
      let candidates = (last.map { [$0] } ?? []) + peer.endpoints.filter { $0 != last }
      var endpoint = candidates.first
      if present?.hasSession(at: now) != true || hasMoved {
        unreached.append(peer.name)
        if present != nil, !hasMoved, !candidates.isEmpty {
          endpoint = candidates[Int(now.seconds.magnitude) / Self.turnSeconds % candidates.count]
        }
      }
      if endpoint == present?.endpoint { endpoint = nil }
      guard
        endpoint != nil || present?.ranges != Set(peer.ranges)
          || present?.keepaliveSeconds != Self.keepaliveSeconds
      else { continue }
      configuration += "[Peer]\nPublicKey = \(peer.key)\n"
      configuration += endpoint.map { "Endpoint = \($0.text)\n" } ?? ""
      configuration += "AllowedIPs = \(peer.ranges.map(\.text).joined(separator: ", "))\n"
      configuration += "PersistentKeepalive = \(Self.keepaliveSeconds)\n"
    }
  }
}
