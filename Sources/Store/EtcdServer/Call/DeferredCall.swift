import EtcdAPI
import HTTP2
import Member
import NIOCore
import Synchronization

/// A call that waits for the member to catch up, and is then decided for good. The member has only just started or
/// has no leader, or its auth state refuses the call, and may lag behind the token or the grant that the client relies on.
final class DeferredCall: EndableStream {
  /// Flow control bounds the bytes that wait, but not the number of empty messages.
  private static let maxMessages = 10_000

  private enum State {
    case waiting(IncomingCall, messages: [ByteBuffer] = [], isEnded: Bool = false)
    case admitted(any CallHandler)
    case ended
  }

  private var state: State
  /// This call's share of the context's `deferredBytes`.
  private var heldBytes = 0
  private var streamID: UInt64?

  init(_ incoming: IncomingCall, _ route: Route) {
    state = .waiting(incoming)
    let (context, loop) = (incoming.context, incoming.call.eventLoop)
    let bound = NIOLoopBound(self, eventLoop: loop)
    let requiresLeader = incoming.call.requiresLeader
    if !route.isUnary { streamID = context.streams.enter(self, on: loop, requiresLeader: requiresLeader) }
    let timeout = (context.member.hasCaughtUp ? nil : route.startTimeout) ?? context.limits.requestTimeout
    // A call must not end before the transport has its handler.
    loop.execute {
      context.member.confirmRead(timeout: timeout, on: loop) { result in
        switch result {
        case .success: bound.value.decide(route)
        // After "no leader", etcd's client gives a watch up for good. After a timeout it reconnects.
        case .failure(.noLeader) where !route.isUnary && !requiresLeader: bound.value.end(EtcdError.timedOut)
        case .failure(let error): bound.value.end(GRPCStatus(error))
        }
      }
    }
  }

  private func decide(_ route: Route) {
    guard case .waiting(var incoming, let messages, let isEnded) = state else { return }
    if let refusal = route.refusal(by: incoming.context) { return end(refusal) }
    if let refusal = incoming.authorization.update(incoming.context), route.access != .keys {
      return end(refusal)
    }
    release(incoming.context)
    incoming.call.setReceivingPaused(false)
    let handler = route.makeHandler(incoming)
    state = .admitted(handler)
    for message in messages where !incoming.call.isEnded { handler.received(message) }
    if isEnded, !incoming.call.isEnded { handler.receivedEnd() }
  }

  func end(_ status: GRPCStatus) {
    guard case .waiting(let incoming, _, _) = state else { return }
    state = .ended
    release(incoming.context)
    incoming.counters.count(status.code)
    incoming.call.finish(status)
  }

  private func release(_ context: ServiceContext) {
    if let id = streamID.take() { context.streams.leave(id) }
    context.deferredBytes.wrappingSubtract(exchange(&heldBytes, with: 0), ordering: .relaxed)
  }

  func received(_ message: ByteBuffer) {
    switch state {
    case .waiting(let incoming, var messages, _):
      heldBytes += message.readableBytes
      let total = incoming.context.deferredBytes.wrappingAdd(message.readableBytes, ordering: .relaxed)
        .newValue
      guard messages.count < Self.maxMessages, total <= incoming.context.limits.maxDeferredBytes else {
        return end(EtcdError.tooManyRequests)
      }
      // Releases the state's reference to the array, which could otherwise not grow in place.
      state = .ended
      messages.append(message)
      state = .waiting(incoming, messages: messages)
      incoming.call.setReceivingPaused(true)
    case .admitted(let handler): handler.received(message)
    case .ended: break
    }
  }

  func receivedEnd() {
    switch state {
    case .waiting(let incoming, let messages, _):
      state = .waiting(incoming, messages: messages, isEnded: true)
    case .admitted(let handler): handler.receivedEnd()
    case .ended: break
    }
  }

  func writable() {
    if case .admitted(let handler) = state { handler.writable() }
  }

  func cancelled() {
    switch state {
    case .waiting(let incoming, _, _):
      release(incoming.context)
      incoming.counters.count(.cancelled)
    case .admitted(let handler): handler.cancelled()
    case .ended: break
    }
    state = .ended
  }
}
