import NIOCore
import Raft
import Testing

@testable import Member

@Suite struct `A link's backlog` {
  private var backlog = Backlog()

  private func time(_ milliseconds: UInt64) -> NIODeadline { .uptimeNanoseconds(milliseconds * 1_000_000) }

  @Test mutating func `lasts from a late ping until pongs have confirmed the data`() {
    backlog.sent(bytes: 1 << 20)
    backlog.sentPing(at: time(0))
    var delays = [backlog.isDelaying(at: time(1)), backlog.isDelaying(at: time(100))]
    backlog.sent(bytes: 1 << 20)
    backlog.sentPing(at: time(300))

    for ping in [time(0), time(300)] {
      backlog.receivedPong(toPingAt: ping, at: time(400))
      delays.append(backlog.isDelaying(at: time(400)))
    }

    #expect(delays == [false, true, true, false])
    #expect(!backlog.hasData)
  }

  @Test mutating func `is not caused by distance alone`() {
    let delays = (UInt64(0)..<100).map { round in
      backlog.sent(bytes: 1000)
      backlog.sentPing(at: time(round * 300))
      let now = time(round * 300 + 200)
      if round >= 2 { backlog.receivedPong(toPingAt: time((round - 2) * 300), at: now) }
      return backlog.isDelaying(at: now)
    }

    #expect(!delays.contains(true))
  }

  @Test mutating func `explains a short silence, but not a retransmission timeout`() {
    #expect(!backlog.explains(silence: .milliseconds(80)))

    backlog.sent(bytes: 1 << 20)

    #expect(backlog.explains(silence: .milliseconds(80)))
    #expect(!backlog.explains(silence: .milliseconds(200)))
  }

  @Test mutating func `does not drain to a peer that only campaigns`() {
    backlog.sent(bytes: 1 << 20)

    backlog.received(.appendResponse(.accepted(agreed: 1, durable: 1)), at: time(100))
    backlog.received(.preVote(VoteRequest(lastPosition: .origin, isTransfer: false)), at: time(3000))

    #expect(backlog.isDraining(since: time(0)))
    #expect(!backlog.isDraining(since: time(1000)))
  }

  @Test func `is bypassed after an offer whose bytes are those of release 0.4.0`() {
    #expect(
      Array(PeerFrame.report(PeerSet.controlLaneOffer).encoded.dropFirst(PeerFrame.headerLength)) == [15, 4])
  }
}
