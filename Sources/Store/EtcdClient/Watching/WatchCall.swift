import EtcdAPI
package import HTTP2
package import NIOCore
import SwiftProtobuf

/// Carries one watch on a stream of its own, and opens the next when that one ends. On its client's loop.
package final class WatchCall: PendingCall, CallReceiver {
  private let client: LoopClient
  private var watch: WatchResumption
  private let deliver: (WatchResumption.Output) -> Void
  private var call: (any ClientCall)?
  private var reconnection = WatchReconnection()

  package var avoidedEndpoint: Int? { reconnection.avoidedEndpoint }

  /// `deliver` hears everything on the loop, until `.compacted`, `.cancelled` or `cancel`.
  package init(
    _ client: LoopClient, _ options: WatchOptions, deliver: @escaping (WatchResumption.Output) -> Void
  ) {
    self.client = client
    self.watch = WatchResumption(options)
    self.deliver = deliver
  }

  package func start() {
    client.dispatch(self)
  }

  package func cancel() {
    if watch.isEnded { return }
    watch.end()
    client.forget(self)
    call?.cancel()
  }

  /// Asks for a `.progress` as soon as everything up to now is delivered. Lost when the connection is.
  package func requestProgress() {
    send(.with { $0.progressRequest = .init() })
  }

  package func begin(on connection: any ClientConnection, endpoint: Int) {
    if watch.isEnded { return }
    reconnection.endpoint = endpoint
    call = connection.start(
      path: RPC.Watch.watch.path, metadata: LoopClient.withLeader, timeout: nil, receiver: self)
    send(watch.open())
  }

  package func waits(after failure: CallFailure) -> Bool {
    if client.isShutDown || WatchReconnection.isFinal(failure.status.code), !watch.isEnded {
      watch.end()
      deliver(.cancelled(reason: failure.description))
    }
    return !watch.isEnded
  }

  package func received(_ message: ByteBuffer) {
    guard let response = try? ProtobufBytes.decode(Etcdserverpb_WatchResponse.self, message) else {
      call?.cancel()
      return
    }
    reconnection.recordSuccess()
    for output in watch.received(response) { deliver(output) }
    if watch.isEnded { call?.cancel() }
  }

  package func ended(_ status: GRPCStatus) {
    call = nil
    if watch.isEnded { return }
    if WatchReconnection.isFinal(status.code) {
      watch.end()
      deliver(.cancelled(reason: CallFailure(status, isSurelyUndone: true).description))
      return
    }
    client.skip(reconnection.endpoint, after: status)
    let pause = reconnection.recordFailure()
    client.eventLoop.assumeIsolated().scheduleTask(in: pause) {
      if !self.watch.isEnded { self.client.dispatch(self) }
    }
  }

  private func send(_ request: Etcdserverpb_WatchRequest) {
    call?.send(ProtobufBytes.encode(request))
  }
}
