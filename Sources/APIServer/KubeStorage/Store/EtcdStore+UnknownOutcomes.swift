internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore

/// What became of a write whose answer was lost: the member died, or lost its leader, after it had been sent.
/// Its caller is told a definite outcome wherever the store can tell one.
///
/// Each of them takes an object of exactly the caller's bytes for the caller's own. Objects have a uid and
/// say who wrote them, so that two writers hardly write the same; where they might, and one must know that it
/// was not the other, they have to write something of their own into it.
extension EtcdStore {
  /// Whether there is any use in asking: after a whole timeout without an answer, there would be none to this
  /// either.
  private func mayAsk(_ failure: CallFailure) -> Bool {
    failure.status.code != .deadlineExceeded
  }

  /// It is not sent again: had it been done, and the object been deleted since, it would rise from the dead.
  func resolveCreation(
    _ key: [UInt8], _ value: [UInt8], _ failure: CallFailure
  ) async throws(StoreFailure) -> WriteOutcome {
    guard mayAsk(failure), let found = try await get(key).object else { throw StoreFailure(failure) }
    let first =
      found.modRevision == found.createRevision ? found : try await object(key, at: found.createRevision)
    return first?.value == value
      ? .done(revision: found.createRevision) : .conflict(current: found)
  }

  /// It can be sent again, since it is good for one revision only. But where that finds another revision,
  /// that may be the first try's work, or stand upon it: whoever took it for a conflict would make his change
  /// twice.
  func resolveUpdate(
    _ key: [UInt8], _ value: [UInt8], at modRevision: Int64, _ request: ByteBuffer, _ failure: CallFailure,
    _ lane: StoreLane
  ) async throws(StoreFailure) -> WriteOutcome {
    guard mayAsk(failure) else { throw StoreFailure(failure) }
    let again = try await repeated(request, lane)
    guard case .conflict(var successor?) = again else { return again }
    for _ in 0..<Self.maxSteps {
      if successor.value == value { return .done(revision: successor.modRevision) }
      guard let former = try await object(key, at: successor.modRevision - 1),
        former.modRevision > modRevision
      else { return again }
      successor = former
    }
    throw StoreFailure(failure)
  }

  /// How many later writes of the key are looked through for the one in question.
  private static let maxSteps = 20

  /// It can be sent again. Where nothing stands any more, the object is gone as it was wanted to be.
  func resolveDeletion(
    at modRevision: Int64, _ request: ByteBuffer, _ failure: CallFailure, _ lane: StoreLane
  ) async throws(StoreFailure) -> WriteOutcome {
    guard mayAsk(failure) else { throw StoreFailure(failure) }
    let again = try await repeated(request, lane)
    guard case .conflict(let found) = again else { return again }
    // Another object by now: this one is gone.
    if let found, found.createRevision <= modRevision { return again }
    return .done(revision: try await currentRevision())
  }

  private func repeated(_ request: ByteBuffer, _ lane: StoreLane) async throws(StoreFailure) -> WriteOutcome {
    do throws(CallFailure) {
      return try await outcome(lane.call(RPC.KV.txn, request, kind: .read))
    } catch {
      throw StoreFailure(error)
    }
  }

  private func object(
    _ key: [UInt8], at revision: Int64
  ) async throws(StoreFailure) -> StoredObject? {
    do throws(StoreFailure) {
      return try await range(StoreRequests.range(key, revision: revision)).objects.first
    } catch .compacted {
      throw .unavailable("the outcome of the write is unknown: its revision has been compacted")
    }
  }
}
