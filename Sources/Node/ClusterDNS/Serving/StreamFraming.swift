internal import NIOCore

/// Over TCP, each message follows its length (RFC 1035, section 4.2.2).
extension ByteBuffer {
  init(framing message: [UInt8]) {
    self.init()
    writeInteger(UInt16(message.count))
    writeBytes(message)
  }

  /// Returns nil until the message is complete.
  mutating func readFramedMessage() -> [UInt8]? {
    readLengthPrefixedSlice(as: UInt16.self).map { Array($0.readableBytesView) }
  }
}
