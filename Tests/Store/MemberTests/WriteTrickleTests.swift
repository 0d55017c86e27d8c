import NIOCore
import Testing

@testable import Member

@Suite struct `A trickle of writes` {
  @Test(arguments: [(30, false), (2000, true), (60_000, false)])
  func `is neither a burst nor rare, and ends with a long pause`(gapMilliseconds: Int, isTrickle: Bool) {
    var trickle = WriteTrickle()
    var now = NIODeadline.uptimeNanoseconds(0)

    let results = (Array(repeating: gapMilliseconds, count: 20) + [WriteTrickle.endMilliseconds]).map { gap in
      now = now + .milliseconds(Int64(gap))
      return trickle.pause(at: now)
    }

    #expect([results[0], results[19], results[20]] == [false, isTrickle, false])
  }
}
