internal import KubeObject
internal import NIOCore

extension Destination {
  var socketAddress: SocketAddress {
    guard let result = try? SocketAddress(packedIPAddress: ByteBuffer(bytes: address.bytes), port: Int(port))
    else { preconditionFailure("an IP address has 4 or 16 bytes") }
    return result
  }
}

extension SocketAddress {
  var ip: IPAddress? { ipAddress.flatMap { IPAddress($0) } }
}

extension ChannelOption where Self == ChannelOptions.Types.SocketOption {
  /// `IP_FREEBIND`, for both families: the socket serves a load balancer's address whenever the node has it.
  static var freeBind: Self { Self(level: .ip, name: NIOBSDSocket.Option(rawValue: 15)) }
}
