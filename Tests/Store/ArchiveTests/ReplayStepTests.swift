import Host
import Testing

@testable import Archive

@Suite struct ReplayStepTests {
  private let archive: ScriptedArchive

  init() throws { archive = try ScriptedArchive() }

  /// Starts at a backup of revision 10 that is compacted to 5. The segments among `others` are corrupt.
  private func replay(
    _ segments: [LinkedSegment], beside others: [ArchiveEntry] = [], to revision: Int64? = nil,
    digest: UInt64? = nil
  )
    -> (plan: ReplayPlan, steps: [String], end: String)
  {
    let base = archive.backup(10)
    let target = revision.map {
      RestoreGoal.Target(
        requested: moment($0), revision: $0, digest: digest, moment: moment($0), isFinal: true)
    }
    var plan = ReplayPlan(
      ArchiveCatalog(segments.map(\.entry) + others + [base]),
      to: RestoreGoal(timeline: 0, target: target, bases: [base]),
      from: base, digest: archive.store[10].point.digest, compactRevision: 5)
    var steps: [String] = []
    while true {
      switch plan.next() {
      case .read(let entry):
        plan.record(
          segments.first { $0.entry == entry }.map { .success($0) } ?? .failure(CommandFailure("corrupt")))
      case .apply(_, let last, let compacted):
        steps.append("\(last) at \(plan.moment.milliseconds / 1000), compacted to \(compacted)")
      case .finish(let hash, let refusal):
        return (plan, steps, refusal?.description ?? hash.map { "hash of \($0.revision)" } ?? "no hash")
      }
    }
  }

  @Test func `only the segments between the backup and the target are read and applied`() throws {
    let first = try archive.changes(8, 12) { $0.marks = [.init(time: moment(9), revision: 10)] }

    let (plan, steps, _) = try replay([archive.changes(5, 10), first] + archive.chain(11, 40), to: 25)

    #expect(plan.segments.map(\.last) == [12, 20, 30])
    #expect(steps == ["12 at 10, compacted to 5", "20 at 20, compacted to 5", "25 at 25, compacted to 5"])
    #expect(plan.lastGood.last == 20)
  }

  @Test(
    arguments: [
      (10, 5, false), (11, 5, true), (15, 4, false), (15, 15, true), (15, 16, false), (16, 5, false),
    ] as [(Int64, Int64, Bool)])
  func `a hash counts only if the replay has the history that it covers`(
    revision: Int64, compacted: Int64, counts: Bool
  ) throws {
    let segment = try archive.changes(11, 20) {
      $0.provenance?.hashes = [.init(revision: revision, compactRevision: compacted, value: 0)]
    }

    let (_, steps, end) = replay([segment], to: 15)

    #expect(steps == ["15 at 15, compacted to \(counts ? compacted : 5)"])
    #expect(end == (counts ? "hash of \(revision)" : "no hash"))
  }

  @Test func `a segment without a provenance keeps no history for a hash`() throws {
    let old = try archive.changes(11, 20) { $0.provenance = nil }

    #expect(replay([old]).steps == ["20 at 20, compacted to 20"])
  }

  @Test func `a join without digests is avoided, and no hash from before it proves it`() throws {
    let unlinked = try archive.changes(21, 25) {
      $0.unlink()
      $0.provenance?.hashes = [.init(revision: 20, compactRevision: 5, value: 0)]
    }

    #expect(try replay(archive.chain(11, 30) + [unlinked]).end == "no hash")
    #expect(try replay(archive.chain(11, 20) + [unlinked]).end.hasSuffix("--revision 20"))
  }

  @Test func `a refusal names the first gap, the last good object and the next backup`() throws {
    let others: [ArchiveEntry] = [.changes(9, 20), .backup(20), .backup(24, at: 24), .changes(31, 40)]
    let expected = """
      the archive has a gap: revisions 21 to 24 are missing.
      The last moment before that which can be restored: --to \(moment(20)) --revision 20
      The next full backup is from \(moment(24)) (--revision 24).
      """

    #expect(try replay(archive.chain(11, 20), beside: others).end == expected)
  }

  @Test func `a revision that was dated in another history is refused`() throws {
    let end = try replay(archive.chain(11, 20), to: 20, digest: 1).end

    #expect(end.hasPrefix("two stores") && end.hasSuffix("--revision 10"))
  }

  @Test(arguments: [4, 5, 6] as [Int64])
  func `only another history of an earlier term makes the backup suspect`(term: Int64) throws {
    let own = try archive.changes(11, 20) { $0.provenance?.term = 5 }
    let other = try ScriptedArchive(forkingAt: 8).changes(21, 30) { $0.provenance?.term = term }

    #expect(replay([own, other]).plan.isBaseSuspect == (term < 5))
  }
}
