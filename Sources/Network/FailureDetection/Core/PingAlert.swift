import NIOCore

/// Tells a sleeping client of `SharedPings` to ping by itself again.
///
/// Its encoding is whether the machine was paused, and then the index and the milliseconds of each silence.
struct PingAlert: Equatable, Sendable {
  /// A ping that has had no response for `length`.
  struct Silence: Equatable, Sendable {
    /// Of the subscription's servers.
    var index: Int
    var length: Duration
  }

  /// The sender has not run for a while, and so the client may not have either.
  var wasPaused = false
  var silences: [Silence] = []

  var encoded: ByteBuffer {
    var bytes = ByteBuffer(bytes: [wasPaused ? 1 : 0])
    for silence in silences {
      bytes.writeBytes([UInt8(silence.index), UInt8(clamping: Int(silence.length / .milliseconds(1)))])
    }
    return bytes
  }
}

extension PingAlert {
  /// Any bytes are an alert, also none, as when the sender has ended.
  init(decoding message: ByteBuffer) {
    var message = message
    self.init(wasPaused: message.readInteger(as: UInt8.self) == 1)
    while let (index, length) = message.readMultipleIntegers(as: (UInt8, UInt8).self) {
      silences.append(Silence(index: Int(index), length: min(.milliseconds(length), SharedPings.patience)))
    }
  }
}
