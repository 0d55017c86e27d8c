/// What the shell needs in order to enforce permissions, of which a shard knows nothing.
extension WatchShard {
  /// Responds to a create request without creating a watch.
  package mutating func refuse(_ stream: WatchStreamID, reason: String, currentRevision: Int64) {
    outputs.append(.refused(stream, reason: reason, revision: max(revision, currentRevision)))
  }

  /// Ends each watch for which `reason` returns one.
  package mutating func endWatches(reason: (WatchStreamID, KeyRange) -> String?) {
    for slot in watches.indices {
      guard let watch = watches[slot], let reason = reason(watch.stream, watch.request.range) else {
        continue
      }
      remove(slot)
      outputs.append(.ended(watch.stream, watchID: watch.id, reason: reason, revision: revision))
    }
    payProgress()
  }
}
