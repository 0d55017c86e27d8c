extension WatchShard {
  /// Takes the changes that an applied batch made: whole revisions, ascending, all above `self.revision` and
  /// none above `revision`. Watches get a gap in them from history.
  package mutating func publish(_ changes: [RevisionEvents], revision: Int64, compactRevision: Int64) {
    precondition(revision >= self.revision, "changes must be published in order")
    if let first = changes.first, let last = changes.last {
      precondition(
        first.revision > self.revision && last.revision <= revision, "changes must be published only once")
    }
    if Int64(changes.count) == revision - self.revision {
      deliver(changes, through: revision, compactRevision: max(compactRevision, self.compactRevision))
    } else {
      skip(to: revision)
    }
    if compactRevision > self.compactRevision {
      self.compactRevision = compactRevision
      dropCompacted()
    }
    payProgress()
  }

  /// Every revision has changes, so fewer of them than revisions mean a gap: the keyspace was replaced by a
  /// snapshot, or this loop fell far behind the applier.
  /// History has what is left of them, and says so if something is not.
  private mutating func skip(to revision: Int64) {
    let first = self.revision + 1
    self.revision = revision
    for slot in watches.indices {
      guard case .synced(let wantsFrom)? = watches[slot]?.state, wantsFrom <= revision else { continue }
      fallBehind(slot, from: max(first, wantsFrom))
    }
  }

  private mutating func deliver(
    _ changes: [RevisionEvents], through revision: Int64, compactRevision: Int64
  ) {
    self.revision = revision
    guard watchCount > 0 else { return }
    let hits = collect(changes, for: nil, in: index)
    guard !hits.isEmpty else { return }
    let events = changes.count == 1 ? changes[0].events : changes.flatMap(\.events)
    for hit in hits {
      guard let stream = watches[hit.slot]?.stream else { continue }
      if hit.lacksPrevious, hit.firstRevision < compactRevision, hasCapacity(stream) {
        // History doesn't have these events any more, and had no version before them.
        var compacted = hit
        let end = events.firstIndex { $0.revision.main >= compactRevision } ?? events.count
        compacted.places = hit.places.below(end)
        deliver(compacted, of: events, through: compactRevision - 1)
        fallBehind(hit.slot, from: compactRevision)
        continue
      }
      guard !hit.lacksPrevious, hasCapacity(stream) else {
        fallBehind(hit.slot, from: hit.firstRevision)
        continue
      }
      deliver(hit, of: events, through: revision)
    }
  }

  /// Who gets which of the changes: the synced watches, or those that wait for the read `catchUp`.
  private mutating func collect(_ changes: [RevisionEvents], for catchUp: UInt64?, in index: WatchIndex)
    -> [WatchHit]
  {
    var hits: [WatchHit] = []
    var place = 0
    var slots: [Int] = []
    for change in changes {
      for event in change.events {
        // A closure that captured the event would copy it at each level of the tree.
        slots.removeAll(keepingCapacity: true)
        index.visit(watching: event.keyValue.key) { slots.append($0) }
        for slot in slots {
          guard let (from, hit, needsPrevious) = admission(of: slot, event, catchUp), change.revision >= from
          else { continue }
          if hit >= 0 {
            hits[hit].places.append(place)
            if needsPrevious { hits[hit].lacksPrevious = true }
          } else {
            watches[slot]?.hit = hits.count
            hits.append(
              WatchHit(
                slot: slot, firstRevision: change.revision, lacksPrevious: needsPrevious,
                places: PlaceSet(place..<place + 1)))
          }
        }
        place += 1
      }
    }
    for hit in hits { watches[hit.slot]?.hit = -1 }
    return hits
  }

  /// nil when the event is not for the watch; otherwise from which revision on it may be.
  private func admission(
    of slot: Int, _ event: Event, _ catchUp: UInt64?
  ) -> (from: Int64, hit: Int, lacksPrevious: Bool)? {
    guard let watch = watches[slot], watch.wants(event) else { return nil }
    let isCreate = event.kind == .put && event.keyValue.version == 1
    switch watch.state {
    case .synced(let from) where catchUp == nil:
      return (from, watch.hit, watch.request.wantsPrevious && !isCreate && event.previous == nil)
    case .reading(let from, let id) where id == catchUp:
      return (from, watch.hit, false)
    default: return nil
    }
  }

  /// Sends a hit's events in parts: cut anywhere when the watch allows it, and between revisions otherwise; it
  /// ends when one revision alone is too much for it.
  private mutating func deliver(_ hit: WatchHit, of events: [Event], through: Int64) {
    guard let watch = watches[hit.slot] else { return }
    watches[hit.slot]?.isIdle = false
    let withPrevious = watch.request.wantsPrevious
    let allowsFragments = watch.request.allowsFragments
    var part = PlaceSet()
    var size = WatchCost.control
    var lastRevision: Int64 = 0
    func output(revision: Int64, isFragment: Bool) -> WatchOutput {
      let response = WatchEvents(
        watchID: watch.id, revision: revision, events: EventSelection(part, of: events),
        withPrevious: withPrevious, isFragment: isFragment)
      return .events(watch.stream, response)
    }
    for place in hit.places {
      let cost = WatchCost.of(events[place], withPrevious: withPrevious)
      let revision = events[place].revision.main
      if part.count > 0, size + cost > limits.fragmentBytes, allowsFragments || lastRevision < revision {
        outputs.append(
          output(revision: allowsFragments ? through : lastRevision, isFragment: allowsFragments))
        spend(size, of: watch.stream)
        (part, size) = (PlaceSet(), WatchCost.control)
      }
      part.append(place)
      size += cost
      lastRevision = revision
      if size > limits.responseBytes, !allowsFragments { return endTooLarge(hit.slot) }
    }
    outputs.append(output(revision: through, isFragment: false))
    spend(size, of: watch.stream)
  }

  /// Ends the watches that still need what has been compacted; one whose read is under way is looked at
  /// after.
  private mutating func dropCompacted() {
    for stream in behindStreams.sorted() {
      for slot in (streams[stream]?.behind ?? []).sorted() {
        guard case .behind(let from)? = watches[slot]?.state, from < compactRevision else { continue }
        compactAway(slot)
      }
    }
  }

  // MARK: History

  /// What the read gave: all changes of its range from its `from` up to, but not with, revision `next`.
  package mutating func history(_ read: WatchCatchUp, _ changes: [RevisionEvents], next: Int64) {
    guard let group = reads.removeValue(forKey: read.id) else { return }
    // The shard's index would lead each event past all the watches that do not wait for this read.
    var readers = WatchIndex()
    for ref in group {
      guard let watch = watches[ref.slot], watch.serial == ref.serial else { continue }
      readers.insert(watch.request.range, slot: ref.slot)
    }
    let hits = collect(changes, for: read.id, in: readers)
    var served: [WatchStreamID: Int] = [:]
    var hitOf: [Int: WatchHit] = [:]
    for hit in hits { hitOf[hit.slot] = hit }
    let events = changes.flatMap(\.events)
    for ref in group {
      guard let watch = watches[ref.slot], watch.serial == ref.serial, let from = watch.missingFrom else {
        continue
      }
      let hit = hitOf[ref.slot]
      let fits = hit == nil || hasCapacity(watch.stream)
      guard next > from, fits else {
        if !fits { streams[watch.stream]?.readShare = max(4, served[watch.stream, default: 0]) }
        stayBehind(ref.slot, from: from)
        continue
      }
      served[watch.stream, default: 0] += 1
      streams[watch.stream]?.readShare += 1
      watches[ref.slot]?.readsAlone = false
      if let hit { deliver(hit, of: events, through: next - 1) }
      if next > revision {
        becomeSynced(ref.slot, wantsFrom: next)
      } else {
        stayBehind(ref.slot, from: next)
      }
    }
    payProgress()
  }

  /// The read found its start compacted: watches that still need what is gone end, the others go on.
  package mutating func historyCompacted(_ read: WatchCatchUp, compactRevision: Int64) {
    guard let group = reads.removeValue(forKey: read.id) else { return }
    self.compactRevision = max(self.compactRevision, compactRevision)
    for ref in group {
      guard let watch = watches[ref.slot], watch.serial == ref.serial, let from = watch.missingFrom else {
        continue
      }
      stayBehind(ref.slot, from: from)
    }
    dropCompacted()
    payProgress()
  }

  /// The changes of the read's first revision are more than one answer may hold. Of several watches each then
  /// reads alone, since it may be that none wants all of them.
  package mutating func historyTooLarge(_ read: WatchCatchUp) {
    guard let group = reads.removeValue(forKey: read.id) else { return }
    for ref in group {
      guard let watch = watches[ref.slot], watch.serial == ref.serial, let from = watch.missingFrom else {
        continue
      }
      if group.count == 1 {
        endTooLarge(ref.slot)
      } else {
        watches[ref.slot]?.readsAlone = true
        stayBehind(ref.slot, from: from)
      }
    }
    payProgress()
  }

  private mutating func stayBehind(_ slot: Int, from: Int64) {
    guard watches[slot] != nil else { return }
    watches[slot]?.state = .behind(from: from)
    if from < compactRevision { compactAway(slot) } else { wait(slot) }
  }

  private mutating func endTooLarge(_ slot: Int) {
    guard let watch = watches[slot] else { return }
    remove(slot)
    let reason =
      """
      the events of one revision exceed the response limit of \(limits.responseBytes) bytes; watch a \
      smaller range, or omit prev_kv
      """
    outputs.append(.ended(watch.stream, watchID: watch.id, reason: reason, revision: revision))
  }
}

extension KeyRange {
  /// The smallest range that covers both.
  func hull(with other: KeyRange) -> KeyRange {
    if self == other { return self }
    let start = KeyOrder.precedes(other.start, start) ? other.start : start
    guard let end = outside, let otherEnd = other.outside else {
      return KeyRange(start: start, end: .unbounded)
    }
    return KeyRange(start: start, end: .before(KeyOrder.precedes(end, otherEnd) ? otherEnd : end))
  }

  /// The first key outside; nil when there is none.
  private var outside: [UInt8]? {
    switch end {
    case .single: KeyOrder.successor(of: start)
    case .before(let outside): outside
    case .unbounded: nil
    }
  }
}
