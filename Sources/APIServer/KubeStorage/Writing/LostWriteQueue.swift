/// Lets the writes that one failure has lost share one put of the epoch key and one watch of the history. Both
/// must begin after a write was lost, so those that come meanwhile share the next round.
actor LostWriteQueue {
  /// The revision at which the write was applied, or nil if it was not.
  typealias Verdict = Result<Int64?, StoreFailure>

  private var waiting: [(write: LostWrite, done: CheckedContinuation<Verdict, Never>)] = []
  private var isSearching = false
  private var claims = ClaimedChanges()

  /// Takes a change for a lost write that has succeeded when it was sent again. Returns false if an equal write
  /// has taken it.
  func claim(_ key: [UInt8], at revision: Int64) -> Bool { claims.claim(key, at: revision) }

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
        let changes = try await store.history(of: batch.map(\.write))
        var search = HistorySearch(batch.map(\.write), claims: claims)
        for change in changes { search.see(change) }
        claims = search.claims
        for (item, revision) in zip(batch, search.revisions) {
          item.done.resume(returning: .success(revision))
        }
      } catch {
        let failure = StoreFailure.unknownOutcome("the history could not be read: \(error)")
        for item in batch { item.done.resume(returning: .failure(failure)) }
      }
    }
    isSearching = false
  }
}
