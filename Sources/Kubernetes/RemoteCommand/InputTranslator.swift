internal import HTTP

/// Turns the messages of a `v5.channel.k8s.io` client into SPDY frames (KEP-4006).
struct InputTranslator {
  private enum State {
    case betweenMessages
    /// In a data message. Data for a channel that is not open is dropped.
    case data(stream: UInt32?)
    /// In a close signal, whose second and last byte is the channel.
    case closeSignal(channel: UInt8?)
  }

  private static let closeSignal: UInt8 = 255

  /// The streams that are still open, by channel number.
  private var streams: [UInt8: UInt32] = [:]
  private var state = State.betweenMessages

  init(streams: [StreamChannel: UInt32]) {
    for (channel, stream) in streams where channel.isInput { self.streams[channel.rawValue] = stream }
  }

  mutating func translate(_ fragments: [WebSocketConnection.Fragment]) throws(WebError) -> [UInt8] {
    var frames: [UInt8] = []
    for fragment in fragments {
      var bytes = fragment.bytes[...]
      if case .betweenMessages = state, let channel = bytes.popFirst() {
        state = channel == Self.closeSignal ? .closeSignal(channel: nil) : .data(stream: streams[channel])
      }
      switch state {
      case .data(let stream?) where !bytes.isEmpty:
        frames += SPDYEncoder.data(stream: stream, Array(bytes))
      case .closeSignal(let known):
        let channel = known ?? bytes.popFirst()
        guard bytes.isEmpty, channel != nil || !fragment.endsMessage else {
          throw .malformed("a close signal must name exactly one channel")
        }
        state = .closeSignal(channel: channel)
        if fragment.endsMessage, let channel, let stream = streams.removeValue(forKey: channel) {
          frames += SPDYEncoder.data(stream: stream, [], isFinal: true)
        }
      case .data, .betweenMessages:
        break
      }
      if fragment.endsMessage { state = .betweenMessages }
    }
    return frames
  }
}
