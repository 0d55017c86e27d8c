/// How far one watch is behind its shard.
package struct WatchLag: Hashable, Sendable {
  package var stream: WatchStreamID
  package var range: KeyRange
  /// The revisions from the first one that it was not sent. Not all of them need concern its range.
  package var revisions: Int64
}

extension WatchShard {
  /// Bounds the time that `slowestWatches` takes from the event loop.
  private static let maxInspected = 1024

  /// How many watches get their events from history.
  package var behindCount: Int { behindStreams.reduce(0) { $0 + (streams[$1]?.behind.count ?? 0) } }

  /// Returns the watches that are furthest behind, and then synced ones, up to `limit`. When very many are behind,
  /// it chooses among some of them.
  package func slowestWatches(limit: Int) -> [WatchLag] {
    var lags: [WatchLag] = []
    for stream in behindStreams.prefix(Self.maxInspected) {
      let share = max(1, Self.maxInspected / behindStreams.count)
      for slot in (streams[stream]?.behind ?? []).prefix(share) {
        guard let watch = watches[slot], let from = watch.missingFrom else { continue }
        lags.append(
          WatchLag(stream: stream, range: watch.request.range, revisions: max(0, revision - from + 1)))
      }
    }
    lags.sort { ($1.revisions, $0.stream) < ($0.revisions, $1.stream) }
    for case let watch? in watches.prefix(Self.maxInspected) where watch.missingFrom == nil {
      guard lags.count < limit else { break }
      lags.append(WatchLag(stream: watch.stream, range: watch.request.range, revisions: 0))
    }
    return Array(lags.prefix(limit))
  }
}
