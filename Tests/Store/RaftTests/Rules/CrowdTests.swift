import Raft
import Testing

@Suite struct CrowdTests {
  @Test func `the estimate fades with each release, and is dropped after a timeout or a pause`() {
    func awaited(outstanding: Int, hasTimedOut: Bool = false, pause: UInt64 = 20_000_000) -> Int? {
      var crowd = Crowd()
      let start = MonotonicTime(nanoseconds: 0)
      crowd.observe(outstanding: 64, at: start)
      crowd.noteRelease(outstanding: outstanding, hasTimedOut: hasTimedOut, at: start)
      crowd.observe(outstanding: 1, at: start.advanced(by: pause))
      return (1...64).first(where: crowd.hasGathered)
    }

    let counts = [
      awaited(outstanding: 64), awaited(outstanding: 16), awaited(outstanding: 16, hasTimedOut: true),
      awaited(outstanding: 64, pause: 20_000_001),
    ]

    #expect(counts == [56, 55, 14, 1])
  }

  @Test
  func `a leader times the wait by the write of its last batch, and waits only once for clients that left`() {
    var a = DrivenMember.leader { $0.maxBatchDelay = 15_000_000 }.stepped(.propose())
    let earlier = a.synced
    a.step(.accepted(2), .accepted(2, by: .c), .propose(count: 32))
    a.step(earlier, after: 1)
    a.step(a.synced, .accepted(34), after: 1)

    a.step(a.synced, .propose(), after: 1)
    #expect(a.untilTick == 8)
    a.step(.tick, after: 8)
    a.step(a.synced, .propose(), after: 1)

    #expect(a.text.hasPrefix("write [36@1]"))
  }
}
