import NIOCore

/// A datagram of the ping protocol: "tern", the version, the kind, the pace in milliseconds, and the token.
///
/// A response is no longer than its request and is never responded to, so forged senders gain nothing.
package struct Ping: Hashable {
  struct Response: Hashable {
    var condition = ServerCondition.fit
    /// The time that the server asks its clients to leave between pings.
    var pace = Duration.zero
  }

  private static let size = 16
  private static let magic: UInt32 = 0x7465_726e
  private static let version: UInt8 = 1

  /// The client chooses it, and the server returns it.
  var token: UInt64
  /// Nil in a request.
  var response: Response?

  /// A request.
  package init(token: UInt64) { self.token = token }

  init(token: UInt64, response: Response?) {
    self.token = token
    self.response = response
  }

  init?(decoding datagram: ByteBuffer) {
    guard let (kind, pace, token) = Self.decode(datagram), kind == 0 || ServerCondition(rawValue: kind) != nil
    else { return nil }
    let response = ServerCondition(rawValue: kind).map { Response(condition: $0, pace: .milliseconds(pace)) }
    self.init(token: token, response: response)
  }

  var encoded: ByteBuffer {
    let kind = response?.condition.rawValue ?? 0
    let pace = UInt16(clamping: Int((response?.pace ?? .zero) / .milliseconds(1)))
    return Self.encode(kind: kind, pace: pace, token: token)
  }

  package var bytes: [UInt8] { Array(encoded.readableBytesView) }

  /// Whether the datagram is a response to this request.
  package func matches(response bytes: [UInt8]) -> Bool {
    Ping(decoding: ByteBuffer(bytes: bytes)).map { $0.token == token && $0.response != nil } ?? false
  }

  static func decode(_ datagram: ByteBuffer) -> (kind: UInt8, pace: UInt16, token: UInt64)? {
    var datagram = datagram
    guard datagram.readableBytes == size,
      let (magic, version, kind, pace, token) = datagram.readMultipleIntegers(
        as: (UInt32, UInt8, UInt8, UInt16, UInt64).self),
      magic == Self.magic, version == Self.version
    else { return nil }
    return (kind, pace, token)
  }

  static func encode(kind: UInt8, pace: UInt16, token: UInt64) -> ByteBuffer {
    var datagram = ByteBufferAllocator().buffer(capacity: Self.size)
    datagram.writeMultipleIntegers(Self.magic, Self.version, kind, pace, token)
    return datagram
  }
}
