import NIOCore
import Testing

@testable import Member

@Suite struct `A link's backlog` {
  private var backlog = Backlog()

  private func time(_ milliseconds: UInt64) -> NIODeadline { .uptimeNanoseconds(milliseconds * 1_000_000) }

  @Test mutating func `lasts from a late ping until the last ping has its pong`() {
    backlog.sent(bytes: 1 << 20)
    backlog.sentPing(at: time(0))
    var delays = [backlog.isDelaying(at: time(1)), backlog.isDelaying(at: time(100))]
    backlog.sentPing(at: time(300))

    for ping in [time(0), time(300)] {
      backlog.receivedPong(toPingAt: ping)
      delays.append(backlog.isDelaying(at: time(301)))
    }

    #expect(delays == [false, true, true, false])
    #expect(!backlog.hasData)
  }

  @Test mutating func `is not caused by distance alone`() {
    backlog.sent(bytes: 1000)
    backlog.sentPing(at: time(0))

    let isDelaying = backlog.isDelaying(at: time(800))

    #expect(!isDelaying)
  }

  @Test func `is bypassed after an offer whose bytes are those of release 0.4.0`() {
    #expect(
      Array(PeerFrame.report(PeerSet.controlLaneOffer).encoded.dropFirst(PeerFrame.headerLength)) == [15, 4])
  }
}
