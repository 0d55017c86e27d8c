import Testing

@testable import MasterProcess

@Suite struct RevisionBumpTests {
  private let now: Int64 = 1_800_000_000

  private func restore(_ revision: Int64, above known: [Int64] = [], at seconds: Int64) -> Int64 {
    revision + RevisionBump.amount(from: revision, above: known, now: seconds)
  }

  @Test func `each restore starts above all earlier ones, also that of an older backup`() {
    let first = restore(500, at: now)
    let second = restore(first + 70, at: now + 60)
    let third = restore(500, at: now + 120)

    #expect(first > 1 << 40 && second > first + 1_000_000 && third > second + 1_000_000)
    #expect(restore(third, at: 0) == third + 1_000_000_000)
    #expect(restore(500, at: 250_000_000_000) < 1 << 53)
  }

  @Test func `a restore starts above the revisions of one whose clock was a year ahead`() {
    let ahead = restore(500, at: now + 365 * 86400)

    let next = restore(500, above: [700, ahead + 70, .max], at: now)

    #expect(next == ahead + 70 + 1_000_000_000)
  }

  @Test func `a snapshot is due after a restore under a clock that is behind`() {
    #expect(SnapshotGrowth(revisions: [1 << 44]).isDue(at: restore(1 << 44, at: 0)))
  }
}
