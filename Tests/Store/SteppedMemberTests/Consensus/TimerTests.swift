import NIOCore
import NIOEmbedded
import Testing

@testable import Member

@Suite struct TimerTests {
  private let loop = EmbeddedEventLoop()
  private let fired = Recorder<UInt64>()

  private func timers() -> LoopTimers {
    let timers = LoopTimers(eventLoop: loop)
    timers.onFire = { [loop, fired] _, _ in fired.add(loop.now.uptimeNanoseconds) }
    return timers
  }

  @Test(arguments: [[30, 10, 20], [10, 20, 30]] as [[UInt64]])
  func `a timer fires once, at the earliest of its deadlines`(deadlines: [UInt64]) {
    let timers = timers()

    for deadline in deadlines { timers.set(.raft, at: .uptimeNanoseconds(deadline)) }
    loop.advanceTime(by: .seconds(1))

    #expect(fired.values == [10])
  }

  @Test func `no timer fires after the stop`() {
    let timers = timers()
    for name in LoopTimers.Name.allCases { timers.set(name, in: .zero) }

    timers.stop()
    timers.set(.raft, in: .zero)
    loop.advanceTime(by: .seconds(1))

    #expect(fired.values == [])
  }

  @Test func `a member takes up the applier's result without further traffic, and then rests`() throws {
    try MemberFixture.with { cluster in
      try cluster.follow()
      cluster.platform.held = ["apply"]
      cluster.b.append(.put("k"))
      cluster.platform.held = []

      cluster.run(100)

      #expect(cluster.member.loop.feed.appliedIndex == 4 && cluster.member.loop.timers.due(.sweep) == nil)
    }
  }
}
