/// Lets the writes that one failure has lost share one put of the epoch key and one watch of the receipts. Both
/// must begin after a write was lost, so those that come meanwhile share the next round.
actor LostWriteQueue {
  /// The revision at which the write was applied, or nil if it was not.
  typealias Verdict = Result<Int64?, StoreFailure>

  private(set) var waiting: [(receipt: [UInt8], since: Int64, done: CheckedContinuation<Verdict, Never>)] = []
  private var isSearching = false

  func verdict(on id: WriteID, since: Int64, in store: EtcdStore) async -> Verdict {
    await withCheckedContinuation { (done: CheckedContinuation<Verdict, Never>) in
      waiting.append((id.bytes, since, done))
      if !isSearching {
        isSearching = true
        Task { await self.search(in: store) }
      }
    }
  }

  private func search(in store: EtcdStore) async {
    while let since = waiting.map(\.since).min() {
      let batch = exchange(&waiting, with: [])
      do throws(StoreFailure) {
        let revisions = try await store.revisions(ofReceipts: Set(batch.map(\.receipt)), since: since)
        for write in batch { write.done.resume(returning: .success(revisions[write.receipt])) }
      } catch {
        for write in batch { write.done.resume(returning: .failure(error)) }
      }
    }
    isSearching = false
  }
}
