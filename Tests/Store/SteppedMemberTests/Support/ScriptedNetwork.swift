import NIOCore
import NIOEmbedded
import StoreConfiguration

@testable import Member

/// The network of one member, whose other ends are the test's.
final class ScriptedNetwork: PeerNetwork, PeerAcceptor, @unchecked Sendable {
  private struct Refusal: Error {}

  /// By host. A dial to any other host is refused.
  var servers: [String: (ScriptedConnection) -> Void] = [:]
  /// The hosts that the member has dialed, in order.
  var dialed: [String] = []
  var canListen = true
  private(set) var connections: [ScriptedConnection] = []
  private var accept: ((any PeerConnection) -> (any PeerReceiver)?)?
  private let loop: EmbeddedEventLoop

  init(_ loop: EmbeddedEventLoop) { self.loop = loop }

  /// Dials the member.
  func connect() -> ScriptedConnection {
    let connection = ScriptedConnection(loop)
    connections.append(connection)
    connection.receiver = accept?(connection)
    if connection.receiver == nil { connection.close() }
    return connection
  }

  func end() {
    for connection in connections { (connection.receiver, connection.onFrame) = (nil, nil) }
    (servers, accept) = ([:], nil)
  }

  func dial(
    _ target: Address, on eventLoop: any EventLoop, receiver: any PeerReceiver,
    completion: @escaping (Result<any PeerConnection, any Error>) -> Void
  ) {
    dialed.append(target.host)
    loop.assumeIsolated().execute { [self] in
      guard let serve = servers[target.host] else { return completion(.failure(Refusal())) }
      let connection = ScriptedConnection(loop)
      connections.append(connection)
      connection.receiver = receiver
      serve(connection)
      completion(.success(connection))
    }
  }

  func listen(
    _ address: Address, on eventLoop: any EventLoop,
    accept: @escaping (any PeerConnection) -> (any PeerReceiver)?
  ) -> EventLoopFuture<any PeerAcceptor> {
    guard canListen else { return eventLoop.makeFailedFuture(Refusal()) }
    self.accept = accept
    return eventLoop.makeSucceededFuture(self)
  }

  func close() { accept = nil }
}

final class ScriptedConnection: PeerConnection {
  let remote = "the test"
  private(set) var isActive = true
  private(set) var isEstablished = false
  private(set) var stallTimeout: TimeAmount?
  /// What the member has written.
  var frames: [PeerFrame] = []
  var onFrame: ((PeerFrame) -> Void)?
  /// While this is false, what the member writes never leaves its process.
  var isReading = true
  fileprivate var receiver: (any PeerReceiver)?
  private var decoder = FrameDecoder()
  private let loop: EmbeddedEventLoop

  init(_ loop: EmbeddedEventLoop) { self.loop = loop }

  func take() -> [PeerFrame] { exchange(&frames, with: []) }

  /// Delivers the frames to the member in one read.
  func send(_ frames: PeerFrame...) { send(bytes: frames.flatMap(\.encoded)) }

  func send(bytes: some Sequence<UInt8>) {
    if isActive { deliver(bytes) }
  }

  /// Reaches the member even while the connection is closing, as bytes do that were already read.
  func deliver(_ bytes: some Sequence<UInt8>) {
    receiver?.received(ByteBuffer(bytes: bytes))
    receiver?.receivedAll()
  }

  func write(_ bytes: ByteBuffer, taken: (() -> Void)?) {
    guard isActive, isReading else { return }
    var bytes = bytes
    decoder.append(&bytes)
    while let frame = try? decoder.next() {
      frames.append(frame)
      loop.assumeIsolated().execute { self.onFrame?(frame) }
    }
    taken?()
  }

  func close() {
    isActive = false
    loop.assumeIsolated().execute { self.receiver.take()?.closed() }
  }

  func markEstablished() { isEstablished = true }
  func setStallTimeout(_ timeout: TimeAmount) { stallTimeout = timeout }
}
