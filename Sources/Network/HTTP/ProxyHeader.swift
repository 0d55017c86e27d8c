package import NIOCore
package import PKI

/// The header of the PROXY protocol, version 2, by which a balancer tells a server whose connection follows.
///
/// Anybody can send such a header, and pods have their machine's address, so the sender's address proves nothing. The
/// header therefore ends with an HMAC, under a key that only balancers and API servers have. That also covers the
/// sender's address and port, so a recorded header is of no use on another connection.
package enum ProxyHeader {
  package struct Key: Sendable {
    fileprivate let bytes: [UInt8]

    /// Derives it from a private key that both sides have.
    package init(_ shared: PrivateKey) {
      bytes = SHA256.hmac(Array("tern.dev/proxy-header".utf8), key: shared.der)
    }
  }

  enum Reading: Equatable {
    case incomplete
    /// The connection begins with something else.
    case absent
    case tooLong
    /// `client` is nil unless the header is authentic.
    case header(length: Int, client: SocketAddress?)
  }

  /// A server that reads these headers has this one in its responses to `/readyz`. Others would take a header for a
  /// broken handshake.
  package static let offer = "tern-proxy-protocol"

  private static let signature: [UInt8] = [13, 10, 13, 10, 0, 13, 10, 0x51, 0x55, 0x49, 0x54, 10]
  private static let fixedLength = 16
  private static let maxLength = 512
  private static let proxyCommand: UInt8 = 0x21
  private static let (tcp4, tcp6): (UInt8, UInt8) = (0x11, 0x21)
  /// The first type that is reserved for applications, and the length of the HMAC.
  private static let proofField: [UInt8] = [0xE0, 0, 32]

  package static func offering(in response: WebResponse) -> WebResponse {
    guard case .full(let status, var headers, let body) = response else { return response }
    headers.add(offer, "2")
    return .full(status: status, headers: headers, body: body)
  }

  /// `client` has connected to `destination`, and `sender` is the balancer's end of the connection to the server.
  package static func encode(
    client: SocketAddress, destination: SocketAddress, sender: SocketAddress, key: Key
  )
    -> [UInt8]?
  {
    let (source, target) = (bytes(of: client), bytes(of: destination))
    guard !source.address.isEmpty, source.address.count == target.address.count else { return nil }
    let fields = source.address + target.address + source.port + target.port + proofField
    let kind = [proxyCommand, source.address.count == 4 ? tcp4 : tcp6, 0, UInt8(fields.count + 32)]
    let signed = signature + kind + fields
    return signed + proof(of: signed, sender: sender, key: key)
  }

  /// Takes the first bytes of a connection from `sender`.
  static func read(_ bytes: [UInt8], from sender: SocketAddress?, key: () -> Key) -> Reading {
    guard signature.starts(with: bytes.prefix(signature.count)) else { return .absent }
    guard bytes.count >= fixedLength else { return .incomplete }
    let length = fixedLength + Int(bytes[14]) << 8 + Int(bytes[15])
    guard length <= maxLength else { return .tooLong }
    guard bytes.count >= length else { return .incomplete }
    let size = bytes[13] == tcp4 ? 4 : 16
    let ports = fixedLength + 2 * size
    guard length == ports + 4 + proofField.count + 32, let sender,
      isEqualInConstantTime(
        Array(bytes[(length - 32)..<length]),
        proof(of: Array(bytes[..<(length - 32)]), sender: sender, key: key()))
    else { return .header(length: length, client: nil) }
    let client = try? SocketAddress(
      packedIPAddress: ByteBuffer(bytes: bytes[fixedLength...].prefix(size)),
      port: Int(bytes[ports]) << 8 + Int(bytes[ports + 1]))
    return .header(length: length, client: client)
  }

  private static func proof(of signed: [UInt8], sender: SocketAddress, key: Key) -> [UInt8] {
    let (address, port) = bytes(of: sender)
    return SHA256.hmac(signed + address + port, key: key.bytes)
  }

  /// In network order. A socket for both families shows an IPv4 address in the form of IPv6, and its peer does not.
  private static func bytes(of socket: SocketAddress) -> (address: [UInt8], port: [UInt8]) {
    // From a `sockaddr_in` or a `sockaddr_in6`.
    let address: [UInt8] =
      switch socket {
      case .v4(let ip): withUnsafeBytes(of: ip.address) { Array($0[4..<8]) }
      case .v6(let ip): withUnsafeBytes(of: ip.address) { Array($0[8..<24]) }
      case .unixDomainSocket: []
      }
    let isMapped = address.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff])
    let port = UInt16(socket.port ?? 0)
    return (isMapped ? address.suffix(4) : address, [UInt8(port >> 8), UInt8(port & 0xff)])
  }
}
