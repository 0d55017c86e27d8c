import Raft
import Testing

/// Each limit of `ElectionTimeout` from both sides. All numbers are milliseconds, and the bounds are 100 and 1000.
@Suite struct TimeoutBoundaryTests {
  private enum Event {
    case silence(UInt64)
    case trips(UInt64, count: Int = 1, peer: UInt64 = 1)
    case wait(UInt64)
    case election
  }

  private func timeout(after events: Event...) -> Int {
    var timeout = ElectionTimeout(bounds: 100_000_000...1_000_000_000)
    var now = MonotonicTime(nanoseconds: 5_000_000_000)
    for event in events {
      switch event {
      case .silence(let time): timeout.recordSilence(time * 1_000_000, at: now)
      case .wait(let time): now = now.advanced(by: time * 1_000_000)
      case .election: timeout.recordTimedOutLeader(at: now)
      case .trips(let time, let count, let peer):
        for _ in 0..<count {
          timeout.recordRoundTrip(
            time * 1_000_000, to: MemberID(peer), voters: [MemberID(1), MemberID(2)], at: now)
        }
      }
    }
    return Int(timeout.value(at: now) / 1_000_000)
  }

  @Test func `the longest silence within a second of an election is remembered for long`() {
    let long = Event.wait(100_000)
    let before = [999, 1000].map { timeout(after: .silence(200), .wait($0), .election, long) }
    let after = [999, 1000].map { timeout(after: .election, .wait($0), .silence(200), long) }
    let shorter = [999, 1000].map { timeout(after: .silence(200), .wait($0), .silence(100), .election, long) }
    let again = [199, 200].map {
      timeout(after: .silence(200), .wait(500), .silence($0), .wait(500), .election, long)
    }

    #expect([before, after, shorter, again] == [[400, 100], [400, 100], [400, 200], [100, 400]])
  }

  @Test func `an outage teaches nothing`() {
    let raised = Event.silence(150)
    let alone = [299, 300].map { timeout(after: .silence($0)) }
    let before = [999, 1000].map { timeout(after: raised, .silence(300), .wait($0), .election) }
    let after = [999, 1000].map { timeout(after: raised, .election, .wait($0), .silence(300)) }
    let two = [999, 1000].map { timeout(after: raised, .silence(300), .wait($0), .silence(400), .election) }

    #expect([alone, before, after, two] == [[598, 100], [300, 600], [300, 600], [300, 600]])
  }

  @Test func `a distance is the shortest of the last sixteen round trips, unless a few are very long`() {
    let long = [499, 500].map { timeout(after: .trips($0)) }
    let repeated = [2, 3].map { timeout(after: .trips(500, count: $0)) }
    let window = [15, 16].map { timeout(after: .trips(1), .trips(60, count: $0)) }
    let silent = [4999, 5000].map { timeout(after: .trips(60), .wait($0), .trips(1, peer: 2)) }

    #expect([long, repeated, window, silent] == [[1000, 100], [100, 1000], [100, 300], [300, 100]])
  }

  @Test func `only a silence as long as the last one keeps the timeout from fading`() {
    let values = [199, 200].map { timeout(after: .silence(200), .wait(20_000), .silence($0), .wait(20_000)) }

    #expect(values == [200, 400])
  }
}
