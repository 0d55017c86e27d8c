/// Lets the writes that one failure has lost share one put of the epoch key and one watch of the history. Both
/// must begin after a write was lost, so those that come meanwhile share the next round.
actor LostWriteQueue {
  /// The revision at which the write was applied, or nil if it was not.
  typealias Verdict = Result<Int64?, StoreFailure>

  private var waiting: [(write: LostWrite, done: CheckedContinuation<Verdict, Never>)] = []
  private var isSearching = false

  func verdict(on write: LostWrite, in store: EtcdStore) async -> Verdict {
    await withCheckedContinuation { (done: CheckedContinuation<Verdict, Never>) in
      waiting.append((write, done))
      if !isSearching {
        isSearching = true
        Task { await self.search(in: store) }
      }
    }
  }

  private func search(in store: EtcdStore) async {
    while !waiting.isEmpty {
      let batch = waiting
      waiting = []
      do {
        let revisions = try await store.searchHistory(for: batch.map(\.write))
        for (item, revision) in zip(batch, revisions) { item.done.resume(returning: .success(revision)) }
      } catch {
        let failure = StoreFailure.unknownOutcome("the history could not be read: \(error)")
        for item in batch { item.done.resume(returning: .failure(failure)) }
      }
    }
    isSearching = false
  }
}
