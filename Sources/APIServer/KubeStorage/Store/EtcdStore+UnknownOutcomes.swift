internal import EtcdClient
internal import NIOCore
internal import Timing

/// Finds out what became of a write whose response was lost, because its member died, fell silent or lost its
/// leader. Such a member may still apply the write much later, so each result here is given only once the
/// write's conditions can never hold again.
extension EtcdStore {
  /// Sends an update or a deletion again, which is safe because it applies to one revision only. A conflict
  /// may then be the work of the first attempt, and a caller who was told of it would make its change twice.
  ///
  /// Returns nil if the key is unchanged, and so another condition of the request has failed.
  func resolveChange(
    _ lost: LostWrite, _ request: ByteBuffer, _ lane: StoreLane
  ) async throws(StoreFailure) -> WriteOutcome? {
    let outcome = try await resend(lost.write, request, lane)
    switch outcome {
    case nil: return nil
    case .done(let revision)?:
      if await lostWrites.claim(lost.write.key, at: revision) { return outcome }
      // The search has given this change to an equal write meanwhile. So this one is told of the conflict.
      return try await resend(lost.write, request, lane)
    case .conflict(let current)?:
      if let current, current.modRevision <= lost.since { return outcome }
      guard try await wasCurrent(lost), let revision = try await appliedRevision(of: lost) else {
        return outcome
      }
      return .done(revision: revision)
    }
  }

  private func resend(
    _ write: StoreWrite, _ request: ByteBuffer, _ lane: StoreLane
  ) async throws(StoreFailure) -> WriteOutcome? {
    do throws(CallFailure) {
      return try await transact(request, kind: .read, lane).outcome(of: write)
    } catch {
      throw StoreFailure.unknownOutcome(error.description)
    }
  }

  /// Whether the key had the write's revision where the history begins. A write that was stale by then must stay
  /// out of the search, where it could take the change of an equal write that was not.
  private func wasCurrent(_ lost: LostWrite) async throws(StoreFailure) -> Bool {
    guard lost.write.modRevision < lost.since else { return true }
    do throws(StoreFailure) {
      let response = try await range(StoreRequests.range(lost.write.key, revision: lost.since))
      return response.objects.first?.modRevision == lost.write.modRevision
    } catch {
      throw StoreFailure.unknownOutcome("the history could not be read: \(error)")
    }
  }

  /// Returns the revision at which the write was applied, or nil if it was not and now never will be. An update
  /// or a deletion must be known to have lost its revision; a creation is voided here.
  func appliedRevision(of lost: LostWrite) async throws(StoreFailure) -> Int64? {
    guard lost.write.key.starts(with: epoch.prefix) else {
      throw StoreFailure.unknownOutcome("its key is outside the prefix of the objects")
    }
    return try await lostWrites.verdict(on: lost, in: self).get()
  }

  /// Begins a new epoch, and returns the changes of the writes' keys up to there.
  ///
  /// The watch covers the whole prefix, so that the put of the epoch key marks its end. A watch of single keys
  /// would need a progress notification, which etcd before 3.4.31 and 3.5.13 may send ahead of the changes.
  func history(of writes: [LostWrite]) async throws -> [StoredChange] {
    let end = try await transact(StoreRequests.touch(epoch.key), kind: .read, lane).revision
    epoch.record(epoch: end)
    let keys = Set(writes.map(\.write.key))
    let start = writes.map(\.since).min() ?? end
    let history = EtcdWatch(lane, prefix: epoch.prefix, after: start, options: options)
    defer { history.cancel() }
    let timeout = Duration.nanoseconds(options.timeout.nanoseconds)
    return try await withTimeout(timeout, throwing: StoreFailure.unavailable("timed out")) {
      () async throws -> [StoredChange] in
      var found: [StoredChange] = []
      while true {
        guard case .changes(let changes, let revision) = try await history.next() else { continue }
        found += changes.filter { $0.object.modRevision <= end && keys.contains($0.object.key) }
        if revision >= end { return found }
      }
    }
  }
}

extension StoreFailure {
  /// Whatever stops the search for a lost write must not read as a refusal of that write.
  static func unknownOutcome(_ cause: String) -> StoreFailure {
    .unavailable("the outcome of the write is unknown: \(cause)")
  }
}
