internal import MetricTypes
package import NIOCore

/// Turns a connection's bytes into frames and calls back; used at both ends.
package final class FrameReceiver: PeerReceiver {
  package var onFrame: ((PeerFrame) -> Void)?
  package var onReceivedAll: (() -> Void)?
  /// Called once, with the decoding error that ended the connection, or nil if it closed for another reason.
  package var onClose: ((PeerFrameError?) -> Void)?
  /// The connection, which is closed after an invalid frame. It is retained until it has closed.
  package var connection: (any PeerConnection)?
  /// Set once the peer is known.
  var counters: PeerTraffic.Counters?
  private var failure: PeerFrameError?
  private var decoder = FrameDecoder()

  package init() {}

  var isWithinFrame: Bool { decoder.isWithinFrame }

  /// Frames that announce more bytes than this close the connection.
  var maximumFrameLength: UInt32 {
    get { decoder.maximumLength }
    set { decoder.maximumLength = newValue }
  }

  package func received(_ bytes: ByteBuffer) {
    var bytes = bytes
    guard failure == nil else { return }
    counters?.receivedBytes.add(UInt64(bytes.readableBytes))
    decoder.append(&bytes)
    do throws(PeerFrameError) {
      while let frame = try decoder.next() { onFrame?(frame) }
    } catch {
      failure = error
      connection?.close()
    }
  }

  package func receivedAll() {
    onReceivedAll?()
  }

  package func closed() {
    let close = onClose
    onClose = nil
    onFrame = nil
    onReceivedAll = nil
    connection = nil
    close?(failure)
  }
}
