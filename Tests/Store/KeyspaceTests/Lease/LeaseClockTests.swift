import Keyspace
import Testing

@Suite("The leader's clock of leases")
struct LeaseClockTests {
  private func leading(
    _ leases: [StoredLease] = [], at now: LeaseInstant = 0, timing: LeaseTiming = LeaseTiming(),
    extension: UInt64 = 0
  ) -> LeaseClock {
    var clock = LeaseClock(timing: timing)
    clock.promote(at: now, leases: leases, extension: `extension`)
    return clock
  }

  @Test("names a lease when its time is over, not a millisecond before")
  func expiry() {
    var clock = leading()
    clock.granted(7, ttl: 10, at: 1_000)
    #expect(clock.nextDeadline == 11_000)
    #expect(clock.expired(at: 10_999, limit: 10) == [])
    #expect(clock.expired(at: 11_000, limit: 10) == [7])
  }

  @Test("expires leases that are due together in the order of their grants")
  func ties() {
    var clock = LeaseClock()
    clock.promote(at: 0, leases: [], extension: 0)
    let ids: [LeaseID] = [5, 9, 1, 7, 3, 8, 2]
    for id in ids { clock.granted(id, ttl: 1, at: 0) }

    #expect([3, 10].map { clock.expired(at: 1000, limit: $0) } == [[5, 9, 1], [7, 3, 8, 2]])
  }

  @Test("counts anew after a renewal, and refuses one that comes too late")
  func renewal() {
    var clock = leading()
    clock.granted(7, ttl: 10, at: 0)
    #expect(clock.renewed(7, at: 9_000) == .renewed(ttl: 10, clearsCheckpoint: false))
    #expect(clock.expired(at: 18_999, limit: 10) == [])
    #expect(clock.remaining(7, at: 12_500)?.remaining == 6)
    var inLastMillisecond = clock
    #expect(inLastMillisecond.renewed(7, at: 19_000) == .renewed(ttl: 10, clearsCheckpoint: false))
    #expect(clock.renewed(7, at: 19_001) == .expired)
    #expect(clock.renewed(8, at: 19_000) == .notFound)
    clock.revoked(7)
    #expect(clock.renewed(7, at: 19_000) == .notFound)
  }

  @Test("names a lease again until its revocation is applied")
  func retry() {
    var clock = leading()
    clock.granted(7, ttl: 1, at: 0)
    #expect(clock.expired(at: 1_000, limit: 10) == [7])
    #expect(clock.renewed(7, at: 1_000) == .expired)
    #expect(clock.remaining(7, at: 2_000)?.remaining == 0)
    #expect(clock.expired(at: 2_000, limit: 10) == [])
    #expect(clock.nextDeadline == 4_000)
    #expect(clock.expired(at: 4_000, limit: 10) == [7])
    clock.revoked(7)
    #expect(clock.expired(at: 9_000, limit: 10) == [])
    #expect(clock.nextDeadline == nil)
  }

  @Test(
    "gives every lease its whole time after a change of leader, or what a checkpoint left, and an extension")
  func promotion() {
    var clock = leading(
      [StoredLease(id: 1, ttl: 60, remaining: 0), StoredLease(id: 2, ttl: 600, remaining: 20)], at: 5_000,
      extension: 1_000)
    #expect(clock.expired(at: 25_999, limit: 10) == [])
    #expect(clock.expired(at: 26_000, limit: 10) == [2])
    clock.revoked(2)
    #expect(clock.expired(at: 65_999, limit: 10) == [])
    #expect(clock.expired(at: 66_000, limit: 10) == [1])
  }

  @Test("wants a checkpoint cleared when a lease that has one is renewed, once")
  func clearing() {
    var clock = leading([StoredLease(id: 2, ttl: 600, remaining: 20)])
    #expect(clock.renewed(2, at: 1_000) == .renewed(ttl: 600, clearsCheckpoint: true))
    clock.checkpointed(LeaseRemaining(id: 2, seconds: 0), at: 1_001)
    #expect(clock.renewed(2, at: 2_000) == .renewed(ttl: 600, clearsCheckpoint: false))
    #expect(clock.remaining(2, at: 2_000)?.remaining == 600)
  }

  @Test("checkpoints long leases every five minutes unless they are renewed")
  func checkpoints() {
    var clock = leading()
    clock.granted(1, ttl: 900, at: 0)
    clock.granted(2, ttl: 300, at: 0)
    clock.granted(3, ttl: 900, at: 0)
    #expect(clock.checkpoints(at: 299_999) == [])
    #expect(clock.renewed(3, at: 200_000) == .renewed(ttl: 900, clearsCheckpoint: false))
    #expect(clock.checkpoints(at: 300_000) == [LeaseRemaining(id: 1, seconds: 600)])
    #expect(clock.checkpoints(at: 499_999) == [])
    #expect(clock.checkpoints(at: 600_000).count == 2)
  }

  @Test func `a checkpoint does not outlast a renewal, even before it is applied`() {
    var clock = leading()
    clock.apply(.granted(id: 1, ttl: 1_000), at: 0)
    for now: LeaseInstant in [300_000, 600_000] { _ = clock.checkpoints(at: now) }

    let renewals = [0, 700, 0, 400, 0].map { (seconds: Int64) in
      clock.apply(.checkpointed(LeaseRemaining(id: 1, seconds: seconds)), at: 600_000)
      return clock.renewed(1, at: 600_000)
    }

    #expect(renewals == [true, true, true, true, false].map { .renewed(ttl: 1_000, clearsCheckpoint: $0) })
  }

  @Test(
    arguments: [(300_000, 300), (300_999, 300), (301_000, 299), (600_000, nil), (600_001, nil)]
      as [(LeaseInstant, Int64?)])
  func `a checkpoint rounds up, and none is made of an expired lease`(now: LeaseInstant, seconds: Int64?) {
    var clock = leading([StoredLease(id: 1, ttl: 600, remaining: 0)])
    #expect(clock.nextDeadline == 300_000)

    #expect(clock.checkpoints(at: now).first?.seconds == seconds)
    #expect(clock.nextDeadline == 600_000)
  }

  @Test func `checkpoints end in the last five minutes, and a renewal starts them again`() {
    var clock = leading([StoredLease(id: 1, ttl: 600, remaining: 300)], extension: 1_000)
    #expect(clock.nextDeadline == 301_000)

    for now: LeaseInstant in [1_000, 302_000] {
      _ = clock.renewed(1, at: now)
      #expect(clock.checkpoints(at: now + 300_000) == [LeaseRemaining(id: 1, seconds: 300)])
    }
  }

  @Test func `checkpoints come in batches, and skip leases that are being revoked or have their whole TTL`() {
    var clock = leading([StoredLease(id: 9, ttl: 900, remaining: 0)], extension: 300_000)
    for id: LeaseID in 1...4 { clock.granted(id, ttl: 900, at: 0) }

    let batches = (0..<3).map { _ in clock.checkpoints(at: 300_000, limit: 2) { $0 == 2 }.map(\.id) }

    #expect(batches == [[1, 3], [4], []])
    #expect(clock.checkpoints(at: 600_000).map(\.id) == [9, 1, 2, 3, 4])
  }

  @Test func `a lease does not take the turn of a revoked one with the same ID`() {
    var clock = leading()
    for id: LeaseID in 1...3 { clock.apply(.granted(id: id, ttl: 400), at: 0) }
    for id: LeaseID in [1, 3] { clock.apply(.revoked(id: id), at: 0) }

    clock.apply(.granted(id: 1, ttl: 400), at: 0)

    #expect(clock.checkpoints(at: 300_000).map(\.id) == [2, 1])
    #expect(clock.expired(at: 400_000, limit: 10) == [2, 1])
  }

  @Test func `a lease that is being revoked is postponed briefly`() {
    var clock = leading([1, 2].map { StoredLease(id: $0, ttl: 1, remaining: 0) })

    #expect(clock.expired(at: 1_000, limit: 10) { $0 == 1 } == [2])
    #expect([1, 2, 3].map(clock.isPostponed) == [true, false, false])
    #expect(clock.expired(at: 1_020, limit: 10) == [1])
    #expect(!clock.isPostponed(1))
  }

  @Test(arguments: [(2, 1_500), (3, 1_167)] as [(Int, LeaseInstant)])
  func `the next deadline is when the rate allows another revocation`(rate: Int, next: LeaseInstant) {
    var timing = LeaseTiming()
    timing.revocationsPerSecond = rate
    var clock = leading([1, 2].map { StoredLease(id: $0, ttl: 1, remaining: 0) }, timing: timing)

    #expect(clock.expired(at: 1_000, limit: 10) == [1])
    #expect(clock.nextDeadline == next)
    #expect([999, next - 1, next].map { clock.expired(at: $0, limit: 10) } == [[], [], [2]])
  }

  @Test(arguments: [300, 900]) func `few deadlines of revoked leases are kept`(ttl: Int64) {
    var clock = leading()
    for id: LeaseID in 1...200 { clock.granted(id, ttl: ttl, at: LeaseInstant(id)) }

    for id: LeaseID in 1...200 { clock.revoked(id) }

    #expect(clock.nextDeadline ?? .max > 300_100)
  }

  @Test("does nothing on a follower")
  func follower() {
    var clock = leading()
    clock.granted(1, ttl: 1, at: 0)
    clock.demote()
    #expect(clock.expired(at: 99_000, limit: 10) == [])
    #expect(clock.renewed(1, at: 0) == .notLeading)
    #expect(clock.remaining(1, at: 0) == nil)
    #expect(clock.nextDeadline == nil)
  }

  @Test("revokes no more in a second than it may")
  func pace() {
    var timing = LeaseTiming()
    timing.revocationsPerSecond = 100
    var clock = leading(timing: timing)
    for id in 1...1_000 { clock.granted(LeaseID(id), ttl: 1, at: 0) }
    var named = 0
    for tick in 0..<10 { named += clock.expired(at: 1_000 + UInt64(tick) * 100, limit: 1_000).count }
    #expect(named <= 50 + 90)
    #expect(named >= 130)
  }

  @Test("keeps little of leases that are granted and revoked, and survives extreme TTLs")
  func churn() {
    var clock = leading()
    for id in 1...10_000 {
      clock.granted(LeaseID(id), ttl: 9_000_000_000, at: UInt64(id))
      clock.revoked(LeaseID(id))
    }
    #expect(clock.nextDeadline ?? .max > 0)
    clock.granted(1, ttl: .max, at: 0)
    clock.granted(2, ttl: .min, at: 5)
    #expect(clock.expired(at: 5, limit: 10) == [2])
  }

  @Test("never names a lease early, and each one in the end, whatever happens", arguments: 1...50)
  func neverEarly(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var timing = LeaseTiming()
    timing.revocationsPerSecond = 5 + random.below(50)
    var clock = leading(timing: timing)
    var notBefore: [LeaseID: LeaseInstant] = [:]
    var ttls: [LeaseID: Int64] = [:]
    var now: LeaseInstant = 0
    func settle(_ ids: [LeaseID]) {
      for id in ids {
        #expect(notBefore[id].map { $0 <= now } ?? false, "LeaseNeverEarly: seed \(seed)")
        if random.chance(80) {
          clock.revoked(id)
          notBefore[id] = nil
        }
      }
    }
    for _ in 0..<400 {
      now += UInt64(random.below(700))
      let id = LeaseID(1 + random.below(20))
      switch random.below(6) {
      case 0, 1:
        guard notBefore[id] == nil else { break }
        ttls[id] = Int64(1 + random.below(8))
        clock.granted(id, ttl: ttls[id] ?? 0, at: now)
        notBefore[id] = now + UInt64(ttls[id] ?? 0) * 1_000
      case 2, 3:
        if case .renewed(let ttl, _) = clock.renewed(id, at: now) {
          #expect(ttl == ttls[id])
          notBefore[id] = now + UInt64(ttl) * 1_000
        }
      case 4:
        if random.chance(5) {
          clock.demote()
          let leases = notBefore.keys.sorted().map { StoredLease(id: $0, ttl: ttls[$0] ?? 0, remaining: 0) }
          clock.promote(at: now, leases: leases, extension: 500)
          for lease in leases { notBefore[lease.id] = now + UInt64(lease.ttl) * 1_000 + 500 }
        }
      default: settle(clock.expired(at: now, limit: 10))
      }
    }
    for _ in 0..<1_000 where !notBefore.isEmpty {
      now = max(now + 10, clock.nextDeadline ?? now)
      settle(clock.expired(at: now, limit: 10))
    }
    #expect(notBefore.isEmpty, "every lease ends: seed \(seed)")
  }
}
