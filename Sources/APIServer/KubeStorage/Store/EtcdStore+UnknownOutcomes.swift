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
    let response: WriteResponse
    do throws(CallFailure) {
      response = try await transact(request, kind: .read, lane)
    } catch {
      throw StoreFailure.unknownOutcome(error.description)
    }
    let outcome = response.outcome(of: lost.write)
    guard case .conflict(let current)? = outcome else { return outcome }
    if let current {
      if current.modRevision <= lost.since { return outcome }
      if current.value == lost.write.value { return .done(revision: current.modRevision) }
    }
    guard let revision = try await appliedRevision(of: lost) else { return outcome }
    if lost.write.value == nil, try await !wasCurrent(lost.write, before: revision) { return outcome }
    return .done(revision: revision)
  }

  /// A deletion has no value to know it by. The history begins when the write was sent, and the key may have left
  /// the write's revision before that. The deletion that was found is then another client's.
  private func wasCurrent(_ write: StoreWrite, before revision: Int64) async throws(StoreFailure) -> Bool {
    do throws(StoreFailure) {
      let response = try await range(StoreRequests.range(write.key, revision: revision - 1))
      return response.objects.first?.modRevision == write.modRevision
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

  /// Begins a new epoch, and reads the history up to there.
  ///
  /// The watch covers the whole prefix, so that the put of the epoch key marks its end. A watch of single keys
  /// would need a progress notification, which etcd before 3.4.31 and 3.5.13 may send ahead of the changes.
  func searchHistory(for writes: [LostWrite]) async throws -> [Int64?] {
    let end = try await transact(StoreRequests.touch(epoch.key), kind: .read, lane).revision
    epoch.record(epoch: end)
    let initial = HistorySearch(writes)
    let history = EtcdWatch(lane, prefix: epoch.prefix, after: initial.start, options: options)
    defer { history.cancel() }
    let timeout = Duration.nanoseconds(options.timeout.nanoseconds)
    return try await withTimeout(timeout, throwing: StoreFailure.unavailable("timed out")) {
      () async throws -> [Int64?] in
      var search = initial
      while true {
        guard case .changes(let changes, let revision) = try await history.next() else { continue }
        for change in changes where change.object.modRevision <= end { search.see(change) }
        if revision >= end { return search.revisions }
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
