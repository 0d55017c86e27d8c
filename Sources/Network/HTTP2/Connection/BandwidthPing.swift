internal import NIOCore

/// Delays the acknowledgement of the PING with which grpc-go measures a connection's bandwidth.
///
/// That client sends one on receiving DATA, unless the last is unacknowledged, and enlarges its windows if the
/// DATA until the acknowledgement fills two thirds of them. Acknowledged at once, each small response costs both
/// sides another read, write and wake-up, and can teach the client nothing. So the acknowledgement waits until
/// enough is being sent for windows to matter. This departs from the priority that RFC 9113 §6.7 recommends, for
/// this one payload only.
struct BandwidthPing {
  static let payload: UInt64 = 0x0204_1010_090e_0707
  /// A quarter of the smallest window, at which grpc-go sends a WINDOW_UPDATE anyway.
  static let bulkBytes = 16 << 10
  /// After this, the server acknowledges however little it has sent.
  static let maxDelay = TimeAmount.seconds(1)

  var isHeld = false
  /// The bytes that were taken to be sent since the last acknowledgement.
  var sentBytes = 0
}

extension HTTP2Connection {
  /// Acknowledges a held PING if there is bulk data. Call it before `takeOutbound`.
  mutating func acknowledgeBandwidthPing(evenWithoutBulk isForced: Bool = false) {
    guard let ping = bandwidthPing, ping.isHeld, isOpen,
      isForced || ping.sentBytes + outbound.readableBytes + queuedBytes >= BandwidthPing.bulkBytes
    else { return }
    outbound.writePing(BandwidthPing.payload, ack: true)
    bandwidthPing = BandwidthPing()
  }
}
