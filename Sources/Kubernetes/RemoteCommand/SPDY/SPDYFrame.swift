/// The frames of SPDY/3.1 that Kubernetes' streaming protocols use, as a client sends and receives them.
///
/// There is no flow control: the servers of Kubernetes neither send nor heed WINDOW_UPDATE, and rely on TCP's.
/// Section numbers are those of draft-mbelshe-httpbis-spdy-00.
package enum SPDYFrame: Equatable, Sendable {
  /// SYN_REPLY: the server has accepted a stream. Its headers are skipped, because they carry nothing.
  case reply(stream: UInt32, isFinal: Bool)
  /// A DATA frame, or a part of one.
  case data(stream: UInt32, bytes: [UInt8], isFinal: Bool)
  case reset(stream: UInt32)
  case ping(id: UInt32)
  case goAway
}

/// The types of control frames (§2.6).
enum ControlType: UInt32 {
  case synStream = 1
  case synReply = 2
  case reset = 3
  case ping = 6
  case goAway = 7
}

/// What all frames have in common (§2.2).
enum FrameLayout {
  static let headBytes = 8
  /// The control bit and version 3, as the upper half of a control frame's first word.
  static let controlMark: UInt32 = 0x8003
  static let finalFlag: UInt32 = 1
  static let maxPayloadBytes = 0xFF_FFFF
  static let streamMask: UInt32 = 0x7FFF_FFFF
}
