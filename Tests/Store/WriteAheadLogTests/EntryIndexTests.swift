import Bytes
import Raft
import Testing

@testable import WriteAheadLog

@Suite struct `An index of entries` {
  /// A run that stays too long keeps its segment from being recycled, which no read shows.
  @Test(arguments: 0..<10)
  func `holds exactly the batches that have entries after the cut`(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var index = EntryIndex()
    // The batch of each entry, from index 1 on. Each batch has a segment of its own.
    var batches: [UInt64] = []
    var cut = 0
    for batch in UInt64(1)...100 {
      let (kept, count) = (
        max(cut, batches.count - .random(in: 0...2, using: &random)), Int.random(in: 1...5, using: &random)
      )
      batches = Array(batches[..<kept]) + repeatElement(batch, count: count)
      index.append(
        EntryIndex.Run(
          first: LogIndex(kept + 1), count: UInt32(count), bodyOffset: 0, segment: batch, batchOffset: 0,
          batchBytes: 0))
      let from = Int.random(in: cut..<batches.count, using: &random)
      let through = Int.random(in: from..<batches.count, using: &random)

      let found = index.runs(from: LogIndex(from + 1), through: LogIndex(through + 1), limit: 3)
      cut = min(batches.count, cut + .random(in: 0...3, using: &random))
      index.cut(through: LogIndex(cut))

      try #require(found.map(\.segment) == Array(Set(batches[from...through]).sorted().prefix(3)))
      try #require(index.runs.map(\.segment) == Set(batches[cut...]).sorted())
    }
  }
}
