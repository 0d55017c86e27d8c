import Keyspace
import Testing

struct WatchLagTests {
  @Test func `the slowest watches come first, and synced ones fill the rest`() {
    var shard = WatchShard(revision: 100, compactRevision: -1)
    for (stream, start): (WatchStreamID, Int64) in [(1, 0), (2, 91), (3, 41), (4, 0)] {
      var request = WatchRequest(range: KeyRange(start: [1], end: .single))
      request.startRevision = start
      shard.create(stream, request, currentRevision: 100)
    }

    let lags = shard.slowestWatches(limit: 3)

    #expect(lags.map(\.stream) == [3, 2, 1])
    #expect(lags.map(\.revisions) == [60, 10, 0])
  }
}
