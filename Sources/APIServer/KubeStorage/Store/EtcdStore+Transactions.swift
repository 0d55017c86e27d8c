internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore
internal import Timing

extension EtcdStore: WriteTransport {
  package func send(_ transaction: WriteTransaction, _ delivery: TransactionDelivery) async
    -> TransactionResult
  {
    let lane = lane
    var hasReplacedLease = false
    while true {
      var leaseID: Int64 = 0
      if let ttl = transaction.write.ttl, ttl > 0 {
        switch await withUnsafeContinuation({ asker in lane.enter { $0.leases.ask(for: ttl, asker) } }) {
        case .success(let id): leaseID = id
        case .failure(.unavailable(let cause)): return .failed(.notWritten(cause))
        case .failure(let failure): return .failed(failure)
        }
      }
      let request = StoreRequests.write(
        transaction.write, lease: leaseID, epoch: transaction.epoch, condition: transaction.condition,
        receipt: transaction.id.map { (epoch.receiptKey, $0.bytes) })
      do throws(CallFailure) {
        let response = try await transact(request, delivery, lane)
        if response.isDone { return .applied(revision: response.revision) }
        return .rejected(
          current: response.object(at: transaction.write.key),
          epoch: response.object(at: epoch.key)?.modRevision ?? 0)
      } catch {
        guard leaseID != 0, error.status.code == .notFound, !hasReplacedLease else {
          return await confirmed(TransactionResult(error), of: transaction.write)
        }
        // It was revoked, or lost with the store's data.
        hasReplacedLease = true
        lane.enter { [leaseID] in $0.leases.forget(leaseID) }
      }
    }
  }

  /// etcd applies the transaction that crosses its quota, and still responds that it has no space.
  private func confirmed(_ result: TransactionResult, of write: StoreWrite) async -> TransactionResult {
    guard case .noSpace(let failure) = result else { return result }
    if let found = try? await get(write.key), write.appliesTo(found.object) { return result }
    return .failed(.unknownOutcome(failure.cause))
  }

  func transact(
    _ request: ByteBuffer, _ delivery: TransactionDelivery, _ lane: StoreLane
  ) async throws(CallFailure) -> WriteResponse {
    // A write may wait for a leader for seconds, and must not be sent after its request has ended.
    let cancellation = CallCancellation()
    let options = CallOptions(isImpatient: delivery == .impatient, cancellation: cancellation)
    let result = await withTaskCancellationHandler {
      await lane.call(RPC.KV.txn, request, kind: delivery == .repeatable ? .read : .write, options: options)
    } onCancel: {
      cancellation.cancel()
    }
    let response = try WriteResponse(result.get())
    epoch.record(revision: response.revision)
    return response
  }

  package func findReceipt(_ id: WriteID, since: Int64) async throws(StoreFailure) -> Int64? {
    try await lostWrites.verdict(on: id, since: since, in: self).get()
  }

  /// Begins a new epoch, and returns the revisions up to there at which the receipt key got one of these values.
  ///
  /// The transaction that begins the epoch also puts the receipt key, which marks the end of the watch. A progress
  /// notification would not do, because etcd before 3.4.31 and 3.5.13 may send it ahead of the changes.
  func revisions(
    ofReceipts receipts: Set<[UInt8]>, since: Int64
  ) async throws(StoreFailure) -> [[UInt8]: Int64] {
    let end: Int64
    do {
      end = try await transact(StoreRequests.touch([epoch.key, epoch.receiptKey]), .repeatable, lane).revision
    } catch {
      throw StoreFailure(error)
    }
    epoch.record(epoch: end)
    guard since < end else { throw .refused("the store has gone back to revision \(end)") }
    let history = EtcdWatch(lane, prefix: epoch.receiptKey, after: since, options: options)
    defer { history.cancel() }
    var found: [[UInt8]: Int64] = [:]
    while true {
      let (changes, revision) = try await nextChanges(of: history)
      for change in changes
      where change.object.key == epoch.receiptKey && receipts.contains(change.object.value) {
        found[change.object.value] = change.object.modRevision
      }
      if revision >= end { return found }
    }
  }

  /// The timeout is for each batch, so that a long history on a slow link is read to its end.
  private func nextChanges(of watch: EtcdWatch) async throws(StoreFailure) -> ([StoredChange], Int64) {
    let timeout = Duration.nanoseconds(options.timeout.nanoseconds)
    do {
      return try await withTimeout(timeout, throwing: StoreFailure.unavailable("timed out")) {
        () async throws -> ([StoredChange], Int64) in
        while true {
          if case .changes(let changes, let revision) = try await watch.next() { return (changes, revision) }
        }
      }
    } catch {
      throw error as? StoreFailure ?? .cancelled
    }
  }
}
