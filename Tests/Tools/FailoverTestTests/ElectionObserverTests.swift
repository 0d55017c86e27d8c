import MemberHealth
import NIOCore
import Testing

@testable import FailoverTest

@Suite struct ElectionObserverTests {
  private func change(from term: UInt64, suspected: UInt64?, elected: UInt64) -> LeaderChange {
    LeaderChange(
      old: .init(id: 1, term: term), new: .init(id: 2, term: term + 1), suspected: suspected, elected: elected
    )
  }

  @Test func `the earliest times of the survivors count, and no earlier election`() {
    let changes = [
      change(from: 3, suspected: 1, elected: 2), change(from: 4, suspected: 10, elected: 16),
      change(from: 4, suspected: nil, elected: 15),
    ]

    let seen = ElectionObserver.observation(of: changes, after: 4, clockOffsets: (100, 100))

    #expect([seen.suspected, seen.elected].map { $0?.uptimeNanoseconds } == [110, 115] && seen.leader == 2)
  }

  @Test(arguments: [0, 2_000_000] as [UInt64])
  func `times are discarded if the clock was set during the requests`(offset: UInt64) {
    let changes = [change(from: 4, suspected: 10, elected: 16)]

    let seen = ElectionObserver.observation(of: changes, after: 4, clockOffsets: (1_000_000, offset))

    #expect(seen.suspected == nil && seen.elected == nil)
  }
}
