import Bytes
import RaftSearch
import Testing

@testable import Raft

/// `Disk` is the model: it keeps all entries in an array.
@Suite struct EntryLogTests {
  private var random = SplitMix64(seed: 1)
  private var disk = Disk(snapshot: SnapshotDescriptor(position: .origin, membership: .none))
  private var log = EntryLog(restoring: RestoredState(initialMembership: .none))
  private var cache: [Entry] = []

  private var positions: [LogPosition] { [disk.snapshot.position] + disk.entries.map(\.position) }

  private func cost(_ entries: [Entry]) -> Int { entries.reduce(0) { $0 + $1.payload.count + 64 } }

  @Test mutating func `after any changes, the log is what a restart would build from an array`() throws {
    for _ in 0..<400 {
      change()
      cache = cache.filter(disk.entries.contains)

      try #require(log == EntryLog(restoring: disk.restored(cached: cache.count)))
      try #require(log.cachedBytes == cost(cache))
      try compareQueries()
    }
  }

  private mutating func change() {
    let (any, last) = (positions[random.below(positions.count)], positions.last!)
    let membership = Membership(voters: [MemberID(random.next())])
    switch random.below(16) {
    case 0, 1:
      log.truncate(from: any.index + 1)
      disk.entries.removeAll { $0.index > any.index }
    case 2, 3:
      disk.snapshot = SnapshotDescriptor(position: any, membership: membership)
      disk.entries.removeAll { $0.index <= any.index }
      log.cut(to: disk.snapshot)
    case 4:
      disk = Disk(snapshot: SnapshotDescriptor(position: any, membership: membership))
      log.reset(to: disk.snapshot)
    case 5, 6:
      let limit = cost(cache.suffix(random.below(3)))
      log.evict(beyond: limit, upTo: any.index)
      while cost(cache) > limit, cache[0].index <= any.index { cache.removeFirst() }
    case let choice:
      let entry = Entry(
        index: last.index + 1, term: last.term + Term(random.below(2)),
        kind: choice == 7 ? .membership : .command,
        payload: choice == 7 ? membership.encoded : Array(repeating: 0, count: random.below(3)))
      log.append(entry, membership: choice == 7 ? membership : nil)
      disk.entries.append(entry)
      cache.append(entry)
    }
  }

  private mutating func compareQueries() throws {
    let positions = positions
    let index = max(positions[0].index, 1) - 1 + LogIndex(random.below(positions.count + 2))
    let term = max(positions[0].term, 1) - 1 + Term(random.below(4))
    let (through, limit) = (index + LogIndex(random.below(4)), random.below(4))
    var fitting = cache.filter { (index...through).contains($0.index) }
    while fitting.count > 1, fitting.flatMap(\.payload).count > limit { fitting.removeLast() }
    let cached = fitting.first?.index == index ? fitting : nil
    let hint = positions.last { $0.index <= index && $0.term <= term }

    try #require(log.term(at: index) == positions.first { $0.index == index }?.term)
    try #require(log.lastPosition(notAfter: index, termAtMost: term) == hint)
    try #require(log.cached(from: index, through: through, maxBytes: limit) == cached)
    try #require(log.cachedEntry(at: index) == cached?.first)
  }
}
