import Keyspace
import Raft
import Testing

@testable import Member

@Suite struct LessorTests {
  private var lessor = Lessor(timing: LeaseTiming())
  private let renewed = PeerFrame.LeaseResponse.time(remaining: 305, granted: 305)

  private func second(_ count: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: count * 1_000_000_000) }

  private func leader(of term: Term) -> Status { Status(role: .leader, term: term, leader: MemberID(1)) }

  private mutating func lead(term: Term, remaining: Int64 = 0) {
    let loads = lessor.beginLoading(as: leader(of: term), appliedTerm: term)
    #expect(loads)
    lessor.loaded(
      [StoredLease(id: 7, ttl: 305, remaining: remaining)], term: term, at: second(0), electionTimeout: 0)
  }

  /// Renews the lease, and returns the renewal if it has to clear a checkpoint.
  private mutating func renew(at time: UInt64) -> Lessor.Renewal? {
    switch lessor.renew(7, at: second(time)) {
    case .afterClearing(let renewal): return renewal
    case .now(let response):
      #expect(response == renewed)
      return nil
    }
  }

  private mutating func applyCheckpoint(of seconds: Int64) {
    lessor.apply(.checkpointed(LeaseRemaining(id: 7, seconds: seconds)), at: second(300))
  }

  @Test mutating func `a renewal clears a checkpoint from its proposal until a later entry has cleared it`() {
    lead(term: 2)
    let work = lessor.dueWork(at: second(300), appliedIndex: 1)
    #expect(work.checkpoints == [LeaseRemaining(id: 7, seconds: 5)])

    var clears = [renew(at: 300) != nil]
    // The first of these entries belongs to a renewal from before the checkpoint.
    for seconds: Int64 in [0, 5, 0] {
      applyCheckpoint(of: seconds)
      clears.append(renew(at: 300) != nil)
    }

    #expect(clears == [true, true, true, false])
  }

  @Test mutating func `a renewal that cleared a checkpoint counts only in its own term`() throws {
    lead(term: 2, remaining: 5)
    let pending = renew(at: 1)
    let renewal = try #require(pending)
    #expect(lessor.cleared(renewal) == renewed)

    lessor.demote()
    #expect(lessor.cleared(renewal) == .notLeader)
    lead(term: 3, remaining: 5)
    #expect(lessor.cleared(renewal) == .notLeader)
  }

  @Test mutating func `nothing is proposed for a lease while its ID may be granted again`() {
    lead(term: 2)

    lessor.recordRevocation(of: 7, upTo: 9)
    let work = [(300, 8), (305, 8), (308, 9)].map { lessor.dueWork(at: second($0.0), appliedIndex: $0.1) }

    // The revocation was applied without effect, as when its caller lacks the permission.
    #expect(work.map(\.expired) == [[], [], [7]])
    #expect(work.map(\.checkpoints) == [[], [], []])
  }

  @Test(arguments: [false, true])
  mutating func `further revocations wait until a postponed expiry is proposed or needless`(isRevoked: Bool) {
    lead(term: 2)
    lessor.recordRevocation(of: 7, upTo: 9)
    #expect(lessor.admitsRevocation(of: 7))
    _ = lessor.dueWork(at: second(305), appliedIndex: 8)
    #expect(!lessor.admitsRevocation(of: 7))

    if isRevoked { lessor.apply(.revoked(id: 7), at: second(305)) }
    _ = lessor.dueWork(at: second(308), appliedIndex: 9)

    #expect(lessor.admitsRevocation(of: 7))
  }

  @Test mutating func `an expiry follows a failed revocation within milliseconds`() {
    lead(term: 2)
    lessor.recordRevocation(of: 7, upTo: 9)

    _ = lessor.dueWork(at: second(305), appliedIndex: 8)

    #expect(lessor.nextDeadline == second(305).advanced(by: 20_000_000))
  }

  @Test mutating func `a revocation from an earlier leadership holds nothing up`() {
    lead(term: 2)
    lessor.recordRevocation(of: 7, upTo: 900)

    lessor.demote()
    lead(term: 3)
    let work = lessor.dueWork(at: second(305), appliedIndex: 8)

    #expect(work.expired == [7])
  }

  @Test mutating func `the timers start only from leases that were read after an entry of this term`() {
    let loads = [2, 3, 3].map { lessor.beginLoading(as: leader(of: 3), appliedTerm: $0) }
    #expect(loads == [false, true, false])

    lessor.loaded([], term: 2, at: second(0), electionTimeout: 0)
    #expect(lessor.timeToLive(of: 7, at: second(0)) == .notLeader)
    lessor.loaded([], term: 3, at: second(0), electionTimeout: 0)
    #expect(lessor.timeToLive(of: 7, at: second(0)) == .notFound)
  }

  @Test mutating func `a lease does not expire a nanosecond early`() {
    lead(term: 2)

    _ = lessor.renew(7, at: second(1).advanced(by: 1))
    let work = [0, 1_000_000].map { lessor.dueWork(at: second(306).advanced(by: $0), appliedIndex: 1) }

    #expect(work.map(\.expired) == [[], [7]])
  }
}
