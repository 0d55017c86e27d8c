package import NIOCore
package import StoreConfiguration

/// How members reach each other: streams of bytes that arrive whole and in order, or break.
///
/// All calls and callbacks are on the event loop that a connection was made for.
package protocol PeerNetwork: Sendable {
  /// `receiver` may hear of the connection before `completion` is called.
  func dial(
    _ target: Address, on eventLoop: any EventLoop, receiver: any PeerReceiver,
    completion: @escaping (Result<any PeerConnection, any Error>) -> Void)

  /// `accept` gives who receives from a new connection; nil: it is closed.
  func listen(
    _ address: Address, on eventLoop: any EventLoop,
    accept: @escaping (any PeerConnection) -> (any PeerReceiver)?
  ) -> EventLoopFuture<any PeerAcceptor>

  /// Returns the network that reaches and listens on `https` URLs, or on `http` ones.
  func transport(usingTLS: Bool) -> any PeerNetwork

  /// Returns the network whose timeouts suit round trips up to this long.
  func allowing(roundTrip: TimeAmount) -> any PeerNetwork
}

extension PeerNetwork {
  /// A network that is not made of sockets treats both schemes alike.
  package func transport(usingTLS: Bool) -> any PeerNetwork { self }

  package func allowing(roundTrip: TimeAmount) -> any PeerNetwork { self }
}

package protocol PeerConnection: AnyObject {
  var isActive: Bool { get }
  /// The other end's address, for messages.
  var remote: String { get }
  /// `taken` is called when the bytes have left this process, or never will.
  func write(_ bytes: ByteBuffer, taken: (() -> Void)?)
  /// The receiver hears `closed` in any case, once.
  func close()
  /// The other end is a peer, so the connection must not be closed to make room for others.
  func markEstablished()
  /// The connection breaks if the other end takes none of its bytes for this long.
  func setStallTimeout(_ timeout: TimeAmount)
}

extension PeerConnection {
  package func markEstablished() {}
  package func setStallTimeout(_ timeout: TimeAmount) {}
}

package protocol PeerReceiver: AnyObject {
  func received(_ bytes: ByteBuffer)
  /// Everything that had come was handed on.
  func receivedAll()
  func closed()
}

package protocol PeerAcceptor: AnyObject, Sendable {
  func close()
}
