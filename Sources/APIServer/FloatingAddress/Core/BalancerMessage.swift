import ConnectionReset
import KubeObject
import NIOCore
import PKI

/// A datagram between balancers: the version, the kind, the fields, and 16 bytes of an HMAC-SHA256 of the sender's
/// address and all that. Addresses have the family of the floating one.
///
/// Replays are not detected. They need access to the link, where forged ARP does more harm.
enum BalancerMessage: Equatable, Sendable {
  /// Some requests have the digests of the sender's `ClientTable`.
  case status(BalancerStatus, digests: [UInt16])
  /// A new client of the holder with this revision, or all those of one bucket.
  case clients([ClientTable.Client], bucket: Int?, revision: Int64)

  private static let version: UInt8 = 1
  private static let tagSize = 16

  func encoded(from sender: IPAddress, secret: [UInt8]) -> ByteBuffer {
    var buffer = ByteBuffer(integer: Self.version)
    switch self {
    case .status(let status, let digests):
      let silence = status.holderSilence.map { UInt16(clamping: Int(($0 / .milliseconds(1)).rounded(.up))) }
      buffer.writeMultipleIntegers(
        UInt8(status.isRequest ? 0 : 1), status.revision, status.condition.rawValue, silence ?? .max,
        UInt8(status.peers.count))
      for peer in status.peers { buffer.writeBytes(peer.bytes) }
      for digest in digests { buffer.writeInteger(digest) }
    case .clients(let clients, let bucket, let revision):
      buffer.writeMultipleIntegers(UInt8(2), revision, bucket.map { UInt8($0) } ?? .max)
      for client in clients {
        buffer.writeBytes(client.address)
        buffer.writeInteger(client.port)
      }
    }
    buffer.writeBytes(Self.tag(of: buffer, sender, secret))
    return buffer
  }

  init?(decoding datagram: ByteBuffer, from sender: IPAddress, secret: [UInt8]) {
    var rest = datagram
    guard rest.readableBytes > Self.tagSize,
      var body = rest.readSlice(length: rest.readableBytes - Self.tagSize),
      isEqualInConstantTime(Array(rest.readableBytesView), Self.tag(of: body, sender, secret)),
      let (version, kind, revision) = body.readMultipleIntegers(as: (UInt8, UInt8, Int64).self),
      version == Self.version, kind <= 2
    else { return nil }
    let size = sender.family.bits / 8
    let message =
      kind == 2
      ? Self.readClients(&body, revision: revision, addressSize: size)
      : Self.readStatus(&body, isRequest: kind == 0, revision: revision, addressSize: size)
    guard let message, body.readableBytes == 0 else { return nil }
    self = message
  }

  private static func readStatus(_ body: inout ByteBuffer, isRequest: Bool, revision: Int64, addressSize: Int)
    -> Self?
  {
    guard let (code, silence, count) = body.readMultipleIntegers(as: (UInt8, UInt16, UInt8).self),
      let condition = BalancerStatus.Condition(rawValue: code), count <= BalancerStatus.maxPeers
    else { return nil }
    let peers = (0..<count).compactMap { _ in
      body.readBytes(length: addressSize).flatMap { IPAddress(bytes: $0) }
    }
    guard peers.count == count else { return nil }
    var digests: [UInt16] = []
    while digests.count < ClientTable.bucketCount, let digest = body.readInteger(as: UInt16.self) {
      digests.append(digest)
    }
    let status = BalancerStatus(
      isRequest: isRequest, revision: revision, condition: condition,
      holderSilence: silence == .max ? nil : .milliseconds(silence), peers: peers)
    return .status(status, digests: digests)
  }

  private static func readClients(_ body: inout ByteBuffer, revision: Int64, addressSize: Int) -> Self? {
    guard let bucket = body.readInteger(as: UInt8.self), bucket == .max || bucket < ClientTable.bucketCount
    else {
      return nil
    }
    var clients: [ClientTable.Client] = []
    while let address = body.readBytes(length: addressSize) {
      guard let port = body.readInteger(as: UInt16.self),
        let client = ClientTable.Client(address: address, port: port)
      else { return nil }
      clients.append(client)
    }
    return .clients(clients, bucket: bucket == .max ? nil : Int(bucket), revision: revision)
  }

  private static func tag(of body: ByteBuffer, _ sender: IPAddress, _ secret: [UInt8]) -> [UInt8] {
    Array(SHA256.hmac(sender.bytes + body.readableBytesView, key: secret).prefix(tagSize))
  }
}
