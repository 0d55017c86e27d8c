import Host
import Testing

@testable import Archive

private func refusal(_ restore: @autoclosure () throws -> SimulatedBucket.Restored) -> String {
  do { return "it is restored to \(try restore().revision)" } catch { return "\(error)" }
}

@Suite struct ReplayPlanTests {
  private let archive: ScriptedArchive

  init() throws { archive = try ScriptedArchive() }

  @Test func `every moment is reached through overlapping segments`() throws {
    let segments = try [(5, 20), (15, 18), (19, 30), (31, 40)].map { try archive.changes($0, $1) }
    let bucket = archive.bucket(backups: [10, 25], segments)

    for target: Int64 in 10...40 {
      let restored = try bucket.restore(to: moment(target))
      #expect(restored.state == archive.store[target].state && restored.goal.warnings.isEmpty)
      #expect(restored.goal.bases[0] == archive.backup(target < 25 ? 10 : 25))
    }
    #expect(try bucket.restore().revision == 40)
    #expect(refusal(try bucket.restore(to: moment(9))).contains("no backup is that old"))
    #expect(refusal(try bucket.restore(to: moment(41))).contains("ends before"))
  }

  @Test func `a gap is named with a moment that can be restored, and a later backup bridges it`() throws {
    let segments = try [archive.changes(11, 20), archive.changes(26, 30)]

    for target in [nil, moment(22), moment(28)] {
      let text = refusal(try archive.bucket(segments).restore(to: target))
      #expect(text.contains("revisions 21 to 25") && text.hasSuffix("--to \(moment(20)) --revision 20"))
    }
    for revision: Int64? in [nil, 20] {
      #expect(try archive.bucket(segments).restore(to: moment(20), revision: revision).revision == 20)
    }
    #expect(try archive.bucket(backups: [10, 27], segments).restore().revision == 30)
    #expect(archive.bucket(backups: [10, 15, 27], segments).catalog().spans.map(\.lastRevision) == [20, 30])
  }

  @Test func `a corrupt segment fails the restore unless another has its revisions`() throws {
    var bucket = archive.bucket(try archive.chain(11, 20))
    bucket.segments = [:]
    #expect(refusal(try bucket.restore()).contains("is corrupt"))

    bucket.add(try archive.changes(8, 22))
    #expect(try bucket.restore().revision == 22)
  }

  @Test func `writes whose time is unknown are left out, with a warning`() throws {
    let bucket = archive.bucket([try archive.changes(11, 30) { $0.marks.removeFirst(18) }])

    let restored = try bucket.restore(to: moment(20))

    #expect(restored.revision == 10 && restored.moment == moment(10) && restored.goal.warnings.count == 1)
    #expect(try bucket.restore(to: moment(13)).goal.warnings.isEmpty)
  }

  @Test(arguments: [8, 15] as [Int64])
  func `a segment of another history follows neither a backup nor a segment`(fork: Int64) throws {
    let other = try ScriptedArchive(forkingAt: fork)
    let bucket = archive.bucket(try [(fork < 10 ? other : archive).changes(11, 20), other.changes(21, 30)])

    #expect(refusal(try bucket.restore()).contains("another history than revision \(fork < 10 ? 10 : 20)"))
  }

  @Test func `a clone's segment does not lead the original's restore astray`() throws {
    let stray = try ScriptedArchive(forkingAt: 22).changes(21, 25) { $0.provenance?.term = 22 }

    #expect(try archive.bucket(archive.chain(11, 40) + [stray]).restore().state == archive.store[40].state)
  }

  @Test(
    arguments: [(0, true, "restored to 30"), (0, false, "nothing shows"), (15, true, "own hash")]
      as [(Int64, Bool, String)])
  func `pieces without a link need the store's hash`(fork: Int64, hasHash: Bool, outcome: String) throws {
    let later = try ScriptedArchive(forkingAt: fork)
    let unlinked = try later.changes(21, 30) {
      $0.unlink()
      if hasHash, let hash = later.store.hash(at: 25) { $0.provenance?.hashes = [hash] }
    }

    #expect(refusal(try archive.bucket([archive.changes(11, 20), unlinked]).restore()).contains(outcome))
  }

  @Test func `a clone's backup is passed over`() throws {
    let clone = try ScriptedArchive(forkingAt: 22)
    let stray = try clone.changes(21, 28) { $0.provenance?.term = 22 }

    let bucket = clone.bucket(backups: [25], [stray], addedTo: archive.bucket(try archive.chain(11, 40)))

    #expect(try bucket.restore().state == archive.store[40].state)
  }

  @Test func `segments without a provenance are restored and continued`() throws {
    let segments = try [archive.changes(11, 20) { $0.provenance = nil }, archive.changes(21, 30)]

    #expect(try archive.bucket(segments).restore().state == archive.store[30].state)
  }
}

@Suite struct GoalSearchTests {
  private static let epoch: Int64 = 10_000_000

  @Test(arguments: [-86400, 30 * 86400] as [Int64])
  func `a clock that is far off for a while changes no other moment`(error: Int64) throws {
    var archive = try ScriptedArchive()
    archive.clock = { Self.epoch + $0 + ((45...64).contains($0) ? error : 0) }
    let bucket = archive.bucket(backups: [10, 50], try archive.chain(11, 100))

    for target: Int64 in [12, 43, 66, 95] {
      #expect(try bucket.restore(to: moment(Self.epoch + target)).revision == target)
    }
    #expect(try bucket.restore(to: moment(Self.epoch + 55)).revision == 44)
    #expect(try bucket.restore().revision == 100)
  }

  @Test
  func `a moment that the clock showed twice is refused with its revisions, of which each can be chosen`()
    throws
  {
    var archive = try ScriptedArchive()
    archive.clock = { $0 > 55 ? $0 - 30 : $0 }
    let bucket = archive.bucket(try archive.chain(11, 100))

    let text = refusal(try bucket.restore(to: moment(42)))

    #expect(
      text.contains("is ambiguous") && text.contains("--revision 42 ") && text.contains("--revision 72 "))
    for choice: Int64 in [42, 72] {
      let restored = try bucket.restore(to: moment(42), revision: choice)
      #expect(restored.revision == choice)
      #expect(restored.goal.warnings.joined().contains("set back") == (choice == 72))
    }
    #expect(refusal(try bucket.restore(to: moment(42), revision: 50)).contains("is not a state of"))
    #expect(refusal(try bucket.restore(revision: 42)).contains("needs --to"))
    #expect(try bucket.restore(to: moment(22)).revision == 22)
  }

  @Test func `a corrupt segment that may hide a second state of the moment is named`() throws {
    var archive = try ScriptedArchive()
    archive.clock = { $0 > 60 ? $0 - 25 : $0 }
    var bucket = archive.bucket(try archive.chain(11, 70))
    let corrupt = try archive.changes(61, 70).entry
    bucket.segments[corrupt] = nil

    let restored = try bucket.restore(to: moment(42))

    #expect(restored.revision == 42)
    #expect(restored.goal.warnings.joined().contains(corrupt.name))
    #expect(try bucket.restore(to: moment(42), revision: 42).goal.warnings.isEmpty)
  }

  @Test func `the date of a segment that ends at a step back is ambiguous`() throws {
    var archive = try ScriptedArchive()
    archive.clock = { $0 >= 20 ? $0 - 5 : $0 }
    let bucket = archive.bucket(try archive.chain(11, 40))

    let choices = try [15, 20].map { try bucket.restore(to: moment(15), revision: $0).revision }

    #expect(choices == [15, 20])
    #expect(throws: (any Error).self) { try bucket.restore(to: moment(15)) }
  }

  @Test func `the late date of a segment stands for its end only together with its revision`() throws {
    let archive = try ScriptedArchive()
    var late = archive
    late.clock = { $0 + 15 }
    let segment = try LinkedSegment(archive.changes(11, 20).content, as: late.changes(11, 20).entry)
    var bucket = archive.bucket(try [segment] + archive.chain(11, 40))

    let end = try bucket.restore(to: moment(35), revision: 20)

    #expect(end.revision == 20 && end.moment == moment(20))
    #expect(try bucket.restore(to: moment(35)).revision == 35)
    #expect(refusal(try bucket.restore(to: moment(19), revision: 20)).contains("is not a state of"))
    bucket.segments[segment.entry] = nil
    #expect(refusal(try bucket.restore(to: moment(35), revision: 20)).contains("is not a state of"))
  }

  /// A copy begins when the original is at revision 40, and runs for 20 s.
  private func fork(
    originalTo end: Int64, copyAt start: Int64 = 50, hasRecord: Bool = true, copyBackups: [Int64] = [20],
    keptFrom first: Int64 = 10
  ) throws -> SimulatedBucket {
    var (original, copy) = (try ScriptedArchive(), try ScriptedArchive(forkingAt: 15))
    (original.timeline, copy.timeline, copy.clock) = (9000, start * 1000, { $0 - 20 + start })
    var bucket = try copy.bucket(
      backups: copyBackups, copy.chain(21, 40),
      addedTo: original.bucket(backups: [first], original.chain(first + 1, end)))
    if hasRecord { bucket.branches = [BranchRecord(timeline: copy.timeline, earlier: 9000, revision: 40)] }
    return bucket
  }

  @Test(arguments: [true, false])
  func `the timeline is the one that ran at the moment, unless two ran side by side`(hasRecord: Bool) throws {
    let (succeeded, forked) = try (
      fork(originalTo: 40, hasRecord: hasRecord), fork(originalTo: 80, hasRecord: hasRecord)
    )

    #expect(try succeeded.restore().goal.timeline == 50_000)
    #expect(try [30, 55].map { try succeeded.restore(to: moment($0)).goal.timeline } == [9000, 50_000])
    for target in [nil, moment(55)] {
      let text = refusal(try forked.restore(to: target))
      #expect(text.contains("--timeline 9000 ") && text.contains("--timeline 50000 "))
    }
    #expect(try forked.restore(timeline: 9000).revision == 80)
    #expect(try forked.restore(to: moment(60), revision: 30).goal.timeline == 50_000)
    #expect(refusal(try succeeded.restore(to: moment(5))).hasSuffix("is \(moment(10)) (--revision 10)."))
    #expect(refusal(try succeeded.restore(to: moment(45))).contains("ends before"))
  }

  @Test(arguments: [nil, moment(55)])
  func `a temporary copy that the original has outlasted needs no choice`(target: Moment?) throws {
    let goal = try fork(originalTo: 200).restore(to: target).goal

    #expect(goal.timeline == 9000 && goal.warnings.joined().contains("50000 counts as a temporary copy"))
  }

  @Test(arguments: [100, 200] as [Int64])
  func `a copy does not stand in for a moment that the original no longer has`(end: Int64) throws {
    let bucket = try fork(originalTo: end, keptFrom: 70)

    let text = refusal(try bucket.restore(to: moment(55)))

    #expect(text.contains("may be a temporary copy") && text.contains("--timeline 50000 "))
    #expect(try bucket.restore(to: moment(55), timeline: 50_000).revision == 25)
  }

  @Test func `a late upload to the old timeline needs no choice once the new one has run for an hour`() throws
  {
    var (old, new) = (try ScriptedArchive(), try ScriptedArchive(forkingAt: 15))
    (old.timeline, new.timeline) = (9000, 50_000)
    new.clock = { ($0 - 19) * 60 }
    func bucket(oldTo end: Int64, minutes: Int64) throws -> SimulatedBucket {
      let last: Int64 = 20 + minutes
      let segments = try (21...last).map { try new.changes($0, $0) }
      var result = try new.bucket(backups: [20], segments, addedTo: old.bucket(old.chain(11, end)))
      result.branches = [BranchRecord(timeline: 50_000, earlier: 9000, revision: 40)]
      return result
    }
    let (early, forked) = try (bucket(oldTo: 50, minutes: 50), bucket(oldTo: 200, minutes: 70))

    let goal = try bucket(oldTo: 50, minutes: 70).restore().goal

    #expect(goal.timeline == 50_000 && goal.warnings.joined().contains("9000 grew briefly"))
    #expect(refusal(try early.restore()).contains("side by side"))
    #expect(refusal(try forked.restore()).contains("side by side"))
  }

  @Test func `the order of timelines does not come from their clocks`() throws {
    #expect(try fork(originalTo: 40, copyAt: 1).restore().goal.timeline == 1000)
    #expect(refusal(try fork(originalTo: 80, copyAt: Self.epoch).restore()).contains("side by side"))
  }

  @Test func `an old timeline does not pass for the latest when the new one has no backup`() throws {
    let bucket = try fork(originalTo: 40, copyBackups: [])

    #expect(refusal(try bucket.restore()).contains("has no full backup"))
    #expect(try bucket.restore(timeline: 9000).revision == 40)
  }
}

@Suite struct ReadRetriesTests {
  @Test(
    arguments: [(.outage, 600...608), (.refusal, 7...8), (.internalError, 55...56), (.permanent, 0...0)]
      as [(ReadRetries.Fault, ClosedRange<Double>)])
  func `a read is repeated for as long as its fault may pass`(
    fault: ReadRetries.Fault, seconds: ClosedRange<Double>
  ) {
    var (retries, now) = (ReadRetries(), Duration.zero)

    while let delay = retries.delay(after: fault, at: now) { now += delay }

    #expect(seconds.contains(now / .seconds(1)))
  }

  @Test func `an outage is given up after ten minutes`() {
    var retries = ReadRetries()

    let repeats = [5, 604, 605].map { retries.delay(after: .outage, at: .seconds($0)) != nil }

    #expect(repeats == [true, true, false])
  }
}
