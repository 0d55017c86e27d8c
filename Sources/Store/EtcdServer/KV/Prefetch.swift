import HTTP2
import Keyspace
import NIOCore
import NIOPosix
import StoreAuthorization
import Synchronization

extension ServiceContext {
  /// Brings the data of `queries` into the page cache on another thread, and then calls `body` on `loop`. Returns
  /// false, and does not call it, if the caller should read at once.
  func prefetch(
    _ queries: [RangeQuery], for caller: Caller, on loop: any EventLoop, deadline: NIODeadline? = nil,
    then body: @escaping @Sendable () -> Void
  ) -> Bool {
    let (store, reads, permissions) = (keyspace.store, uncachedReads, permissions(of: caller))
    let now = loop.now
    let missing = queries.filter { query in
      if reads.wasPrefetched(query, at: now) { return false }
      if query.range.end == .single, query.revision <= 0, store.isInDelta(query.range.start) { return false }
      // The time of a refusal must not tell whether the key exists.
      return (try? permissions.check(query)) != nil
    }
    // Beyond the limit, reading on the event loop slows down the clients that cause the backlog.
    guard !missing.isEmpty, reads.waiting.load(ordering: .relaxed) < limits.maxPrefetches else {
      return false
    }
    reads.waiting.wrappingAdd(1, ordering: .relaxed)
    pools.prefetches.submit { state in
      // Clients that retry after their deadline would otherwise keep lengthening the queue.
      if case .active = state, loop.now < deadline ?? .distantFuture {
        store.prefetch(missing)
        for query in missing { reads.recordPrefetch(query, at: now) }
      }
      reads.waiting.wrappingSubtract(1, ordering: .relaxed)
      loop.execute(body)
    }
    return true
  }
}

extension UnaryCall {
  /// Runs `read` once the data of `queries` is cached.
  func prefetch(
    _ queries: [RangeQuery], then read: @escaping @Sendable (UnaryCall) throws(GRPCStatus) -> Void
  ) throws(GRPCStatus) {
    let bound = NIOLoopBound(self, eventLoop: eventLoop)
    let waits = context.prefetch(queries, for: caller, on: eventLoop, deadline: deadline) {
      let call = bound.value
      guard call.isOpen else { return }
      do throws(GRPCStatus) { try read(call) } catch { call.fail(error) }
    }
    if !waits { try read(self) }
  }
}
