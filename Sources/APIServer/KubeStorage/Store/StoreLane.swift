internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore

/// What belongs to one event loop of an `EtcdStore`: its connections, and what its callers share. All of it
/// is to be used on that loop.
final class StoreLoop {
  let client: LoopClient
  let revisions: RevisionRounds
  let leases: SharedLeases
  /// By lease ID: those of the keys that are being held.
  var keepers: [Int64: LeaseKeepAlive] = [:]

  init(
    endpoints: [Endpoint], options: ClientOptions, on eventLoop: any EventLoop, connect: StoreLane.Connect?
  ) {
    client = LoopClient(endpoints: endpoints, on: eventLoop, options: options, connect: connect)
    revisions = RevisionRounds(client)
    leases = SharedLeases(client)
  }
}

/// The way to a `StoreLoop` from anywhere. A task that runs on the loop already goes in without a hop.
final class StoreLane: Sendable {
  /// Opens connections in place of the network, for tests.
  typealias Connect =
    @Sendable (Endpoint, any EventLoop, @escaping (Result<any ClientConnection, GRPCStatus>) -> Void) -> Void

  let eventLoop: any EventLoop
  let connect: Connect?
  private let inside: NIOLoopBoundBox<StoreLoop>

  init(
    endpoints: [Endpoint], options: ClientOptions, on eventLoop: any EventLoop, connect: StoreLane.Connect?
  ) {
    self.eventLoop = eventLoop
    self.connect = connect
    inside = NIOLoopBoundBox.makeBoxSendingValue(
      StoreLoop(endpoints: endpoints, options: options, on: eventLoop, connect: connect), eventLoop: eventLoop
    )
  }

  func enter(_ body: @escaping @Sendable (StoreLoop) -> Void) {
    if eventLoop.inEventLoop { body(inside.value) } else { enterInTurn(body) }
  }

  /// After all that went this way before, whoever asks from wherever.
  func enterInTurn(_ body: @escaping @Sendable (StoreLoop) -> Void) {
    eventLoop.execute { [inside] in body(inside.value) }
  }

  func call(
    _ rpc: RPC, _ message: ByteBuffer, kind: RetryPolicy.Kind, options: CallOptions = CallOptions()
  ) async -> Result<ByteBuffer, CallFailure> {
    // Unchecked, for it is a good part of a call's cost; `LoopClient.call` gives exactly one answer.
    await withUnsafeContinuation { continuation in
      enter {
        $0.client.call(rpc, message, kind: kind, options: options) { continuation.resume(returning: $0) }
      }
    }
  }
}
