internal import NIOCore

/// A machine's outgoing bandwidth. Its connections take turns with one packet each, so a large write arrives in
/// parts, and delays the later writes of its own connection far more than those of others.
final class Uplink {
  private static let packetBytes = 1500

  private let timeline: Timeline
  private let bytesPerSecond: UInt64
  /// The connections that have bytes to send, in the order of their turns.
  private var queues: [(connection: SimulatedConnection, bytes: ByteBuffer)] = []
  private var isSending = false

  init(bytesPerSecond: UInt64, on timeline: Timeline) {
    self.bytesPerSecond = bytesPerSecond
    self.timeline = timeline
  }

  func send(_ bytes: ByteBuffer, over connection: SimulatedConnection) {
    if let at = queues.firstIndex(where: { $0.connection === connection }) {
      queues[at].bytes.writeImmutableBuffer(bytes)
    } else {
      queues.append((connection, bytes))
    }
    if !isSending { sendPacket() }
  }

  private func sendPacket() {
    isSending = !queues.isEmpty
    guard isSending else { return }
    var turn = queues.removeFirst()
    let packet = ByteBuffer(bytes: turn.bytes.readableBytesView.prefix(Self.packetBytes))
    turn.bytes.moveReaderIndex(forwardBy: packet.readableBytes)
    if turn.bytes.readableBytes > 0 { queues.append(turn) }
    timeline.plan(after: UInt64(packet.readableBytes) * 1_000_000_000 / bytesPerSecond) {
      [self, connection = turn.connection] in
      connection.propagate(packet)
      sendPacket()
    }
  }
}
