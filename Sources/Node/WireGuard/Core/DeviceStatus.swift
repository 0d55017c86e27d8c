package import KubeObject

/// What `wg` shows of a device, without its private key.
package struct DeviceStatus: Equatable, Sendable {
  package struct Peer: Equatable, Sendable {
    /// WireGuard itself replaces it by the source of the peer's last authentic packet.
    package var endpoint: TunnelEndpoint?
    package var ranges: Set<CIDR> = []
    /// In seconds since 1970, or 0 if there has been none.
    package var latestHandshake: Int64 = 0
    package var keepaliveSeconds = 0

    /// A session lasts for 180 s, and then the next keepalive begins another.
    package func hasSession(at now: Timestamp) -> Bool { latestHandshake > max(now.seconds - 240, 0) }
  }

  package var publicKey: String?
  package var port = 0
  /// By their public keys.
  package var peers: [String: Peer] = [:]

  /// Reads the output of `wg show DEVICE dump`. The empty text is a new device.
  package init(dump: String = "") {
    let lines = dump.split(separator: "\n").map { $0.split(separator: "\t") }
    guard let device = lines.first, device.count >= 3 else { return }
    (publicKey, port) = (device[1] == "(none)" ? nil : String(device[1]), Int(device[2]) ?? 0)
    for fields in lines.dropFirst() where fields.count >= 8 {
      peers[String(fields[0])] = Peer(
        endpoint: TunnelEndpoint(fields[2]),
        ranges: Set(fields[3].split(separator: ",").compactMap { CIDR(String($0)) }),
        latestHandshake: Int64(fields[4]) ?? 0, keepaliveSeconds: Int(fields[7]) ?? 0)
    }
  }
}
