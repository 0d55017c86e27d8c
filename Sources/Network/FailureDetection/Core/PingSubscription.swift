import NIOCore

/// What a client asks `SharedPings` to watch while it sleeps.
///
/// Its encoding is a version, the urgency and the number of servers. Each server has whether it responds, its port, and
/// the length and the text of its IP address.
struct PingSubscription: Equatable, Sendable {
  struct Server: Equatable, Sendable {
    var address: SocketAddress
    /// False for one that has never responded. The client is then woken if it does.
    var responds: Bool
  }

  static let maxServers = 64
  static let maxBytes = 3 + maxServers * 50
  private static let version: UInt8 = 1

  var servers: [Server]
  var isUrgent: Bool

  /// Nil if it has too many servers.
  var encoded: ByteBuffer? {
    guard servers.count <= Self.maxServers else { return nil }
    var bytes = ByteBuffer(bytes: [Self.version, isUrgent ? 1 : 0, UInt8(servers.count)])
    for server in servers {
      let text = server.address.ipAddress ?? ""
      bytes.writeMultipleIntegers(
        UInt8(server.responds ? 1 : 0), UInt16(clamping: server.address.port ?? 0), UInt8(text.utf8.count))
      bytes.writeString(text)
    }
    return bytes
  }
}

extension PingSubscription {
  /// Returns nil also if the end has not arrived yet.
  init?(decoding message: ByteBuffer) {
    var message = message
    guard let (version, urgency, count) = message.readMultipleIntegers(as: (UInt8, UInt8, UInt8).self),
      version == Self.version, count <= Self.maxServers
    else { return nil }
    self.init(servers: [], isUrgent: urgency != 0)
    for _ in 0..<count {
      guard let (responds, port, length) = message.readMultipleIntegers(as: (UInt8, UInt16, UInt8).self),
        let text = message.readString(length: Int(length)),
        let address = try? SocketAddress(ipAddress: text, port: Int(port))
      else { return nil }
      servers.append(Server(address: address, responds: responds != 0))
    }
  }
}
