internal import Bytes
internal import DequeModule

/// The core's view of the log: its compaction point (`cut`), the term of every later entry, the membership
/// entries, and a cache of the newest entries.
///
/// Invariants: indexes run without gaps from `cut.index + 1` to `lastIndex`, terms never decrease, and
/// `cache` is empty or ends at `lastIndex`. `Raft` checks LeaderAppendOnly and that no committed entry is
/// truncated, because only it knows the role and the commit index.
struct EntryLog: Hashable, Sendable {
  private(set) var cut: LogPosition
  private(set) var lastIndex: LogIndex
  private(set) var cachedBytes = 0
  private var runs: [TermRun]
  private var cache: Deque<Entry>
  private var cutMembership: Membership
  private var memberships: [MembershipEntry]

  /// The approximate bytes of memory that an entry takes in addition to its payload.
  private static let entryOverhead = 64

  init(restoring restored: RestoredState) {
    cut = restored.snapshot.position
    lastIndex = restored.lastIndex
    runs = restored.termRuns
    cache = Deque(restored.cachedTail)
    cutMembership = restored.snapshot.membership
    memberships = restored.memberships
    precondition(
      lastIndex >= cut.index,
      "the log ends before its compaction point: pass the checkpoint with an empty log")
    precondition(runs.isEmpty == (lastIndex == cut.index), "term runs and last index disagree")
    precondition(
      runs.first.map { $0.firstIndex == cut.index + 1 } ?? true,
      "term runs must begin at the compaction point")
    precondition(
      zip(runs, runs.dropFirst()).allSatisfy { $0.firstIndex < $1.firstIndex && $0.term < $1.term },
      "term runs must increase")
    precondition(
      cache.last.map { $0.index == lastIndex } ?? true, "the cached tail must end at the last index")
    precondition(
      memberships.allSatisfy { $0.index > cut.index && $0.index <= lastIndex },
      "a membership entry is outside the log")
    for entry in cache { cachedBytes += entry.payload.count + Self.entryOverhead }
  }

  var firstIndex: LogIndex { cut.index + 1 }
  var firstCachedIndex: LogIndex { lastIndex + 1 - UInt64(cache.count) }
  var lastTerm: Term { runs.last?.term ?? cut.term }
  var lastPosition: LogPosition { LogPosition(index: lastIndex, term: lastTerm) }

  /// The membership in effect, which is the last one appended, committed or not (§4.1 of the thesis).
  var membership: Membership { memberships.last?.membership ?? cutMembership }
  /// The membership before `membership`, or the one at the compaction point.
  var previousMembership: Membership { memberships.dropLast().last?.membership ?? cutMembership }
  /// The index of the entry that holds `membership`, or of the compaction point.
  var membershipIndex: LogIndex { memberships.last?.index ?? cut.index }

  /// Returns the term of the entry at `index`, or nil before the compaction point and after the end of the
  /// log.
  func term(at index: LogIndex) -> Term? {
    guard index >= cut.index, index <= lastIndex else { return nil }
    for run in runs.reversed() where run.firstIndex <= index { return run.term }
    return cut.term
  }

  func agrees(with position: LogPosition) -> Bool {
    term(at: position.index) == position.term
  }

  /// Returns the last position at or before `index` whose term is at most `term`, or nil if it has been
  /// compacted.
  ///
  /// The entries that this skips cannot match a log that has `term` at `index`, because terms never decrease.
  /// This is a variant of the optimization at the end of §5.3.
  func lastPosition(notAfter index: LogIndex, termAtMost term: Term) -> LogPosition? {
    var end = min(index, lastIndex)
    for run in runs.reversed() where run.firstIndex <= end {
      if run.term <= term { return LogPosition(index: end, term: run.term) }
      end = run.firstIndex - 1
    }
    return end == cut.index && cut.term <= term ? cut : nil
  }

  // MARK: Changing

  /// Appends an entry. For a membership entry, and no other, `membership` is its decoded payload.
  mutating func append(_ entry: Entry, membership: Membership? = nil) {
    precondition(entry.index == lastIndex + 1, "gap in the log")
    precondition(entry.term >= lastTerm, "terms must not decrease in the log")
    precondition(
      (entry.kind == .membership) == (membership != nil),
      "a membership must accompany membership entries and no others")
    if runs.last?.term != entry.term { runs.append(TermRun(firstIndex: entry.index, term: entry.term)) }
    if let membership { memberships.append(MembershipEntry(index: entry.index, membership: membership)) }
    cachedBytes += entry.payload.count + Self.entryOverhead
    cache.append(entry)
    lastIndex = entry.index
  }

  /// Removes the entry at `index` and all later ones.
  mutating func truncate(from index: LogIndex) {
    precondition(index > cut.index, "cannot truncate below the compaction point")
    while let last = cache.last, last.index >= index {
      cachedBytes -= last.payload.count + Self.entryOverhead
      cache.removeLast()
    }
    while let last = runs.last, last.firstIndex >= index { runs.removeLast() }
    while let last = memberships.last, last.index >= index { memberships.removeLast() }
    lastIndex = min(lastIndex, index - 1)
  }

  /// Compacts the log up to and including the descriptor's position, which must be in the log.
  mutating func cut(to descriptor: SnapshotDescriptor) {
    let position = descriptor.position
    precondition(agrees(with: position), "the checkpoint does not match this log")
    while runs.count > 1, runs[1].firstIndex <= position.index + 1 { runs.removeFirst() }
    if position.index == lastIndex {
      runs.removeAll()
    } else if !runs.isEmpty, runs[0].firstIndex <= position.index {
      runs[0].firstIndex = position.index + 1
    }
    cutMembership = descriptor.membership
    memberships.removeAll { $0.index <= position.index }
    cut = position
    while let first = cache.first, first.index <= position.index { evictFirst(first) }
  }

  /// Discards the whole log, which then continues after the snapshot.
  mutating func reset(to descriptor: SnapshotDescriptor) {
    cut = descriptor.position
    lastIndex = cut.index
    runs.removeAll()
    cache.removeAll()
    cachedBytes = 0
    cutMembership = descriptor.membership
    memberships.removeAll()
  }

  // MARK: The cache

  /// Evicts the oldest entries until the cache fits in `maxBytes`, but none after `index`.
  mutating func evict(beyond maxBytes: Int, upTo index: LogIndex) {
    while cachedBytes > maxBytes, let first = cache.first, first.index <= index { evictFirst(first) }
  }

  private mutating func evictFirst(_ first: Entry) {
    cachedBytes -= first.payload.count + Self.entryOverhead
    cache.removeFirst()
  }

  /// Returns the entries whose payloads fit in `maxBytes`, but at least one. Returns nil if `from` is not
  /// cached.
  func cached(from: LogIndex, through: LogIndex, maxBytes: Int) -> [Entry]? {
    let end = min(through, lastIndex)
    guard from >= firstCachedIndex, from <= end else { return nil }
    let start = Int(from - firstCachedIndex)
    let limit = Int(end - firstCachedIndex) + 1
    var stop = start
    var bytes = 0
    while stop < limit {
      bytes += cache[stop].payload.count
      if bytes > maxBytes && stop > start { break }
      stop += 1
    }
    return Array(cache[start..<stop])
  }

  func cachedEntry(at index: LogIndex) -> Entry? {
    guard index >= firstCachedIndex, index <= lastIndex else { return nil }
    return cache[Int(index - firstCachedIndex)]
  }
}
