internal import Bytes
internal import NIOCore

/// Cuts a call's bytes into length-prefixed messages.
struct MessageReader {
  enum Failure: Error, Hashable {
    /// The flag byte says compressed where that is not allowed, or something unknown.
    case compressed
    case tooLarge(bytes: Int)
  }

  let maxMessageBytes: Int
  private var buffered = ByteBuffer()

  init(maxMessageBytes: Int) { self.maxMessageBytes = maxMessageBytes }

  /// Bytes of a message that isn't whole yet.
  var partialBytes: Int { buffered.readableBytes }

  mutating func append(_ bytes: ByteBuffer) {
    if buffered.readableBytes == 0 {
      buffered = bytes
    } else {
      var bytes = bytes
      if buffered.readerIndex > 0 || buffered.writableBytes < bytes.readableBytes {
        buffered = compacted(bytes)
      }
      buffered.writeBuffer(&bytes)
    }
  }

  /// The next whole message, as a slice of what came. A compressed one is a failure.
  mutating func next() throws(Failure) -> ByteBuffer? {
    try next(allowingCompressed: false)?.bytes
  }

  mutating func next(allowingCompressed: Bool) throws(Failure) -> (bytes: ByteBuffer, isCompressed: Bool)? {
    guard buffered.readableBytes >= 5,
      let flag = buffered.getInteger(at: buffered.readerIndex, as: UInt8.self),
      let length = buffered.getInteger(at: buffered.readerIndex + 1, as: UInt32.self)
    else { return nil }
    guard flag == 0 || (flag == 1 && allowingCompressed) else { throw .compressed }
    guard Int(length) <= maxMessageBytes else { throw .tooLarge(bytes: Int(length)) }
    guard buffered.readableBytes - 5 >= Int(length) else { return nil }
    buffered.moveReaderIndex(forwardBy: 5)
    let message = buffered.readSlice(length: Int(length))
    if buffered.readableBytes == 0 { buffered = ByteBuffer() }
    return message.map { ($0, flag == 1) }
  }

  /// A buffer of its own, so that a partial message neither holds nor copies the socket's buffers each time.
  private func compacted(_ more: ByteBuffer) -> ByteBuffer {
    let length = buffered.getInteger(at: buffered.readerIndex + 1, as: UInt32.self) ?? 0
    let announced = 5 + min(Int(length), maxMessageBytes)
    let count = buffered.readableBytes + more.readableBytes
    // The messages of a call that has not started gather here, beyond the length of the first.
    let grown =
      count <= announced
      ? ReceiveCapacity.powerOfTwo(holding: count, ofAnnounced: announced)
      : max(count, 2 * buffered.readableBytes)
    var copy = ByteBuffer()
    copy.reserveCapacity(grown)
    copy.writeImmutableBuffer(buffered)
    return copy
  }
}
