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
    var delays = [backlog.isDelaying(at: time(19)), backlog.isDelaying(at: time(20))]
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
    backlog.sent(bytes: (32 << 10) - 1)
    #expect(!backlog.explains(silence: .milliseconds(80)))

    backlog.sent(bytes: 1)

    #expect(backlog.explains(silence: .milliseconds(149)))
    #expect(!backlog.explains(silence: .milliseconds(150)))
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
      Array(PeerFrame.report(.controlLaneOffer).encoded.dropFirst(PeerFrame.headerLength)) == [15, 4])
  }

  @Test mutating func `drains since the last pong, and is not delayed by a ping that has its pong`() {
    backlog.sentPing(at: time(0))
    backlog.receivedPong(toPingAt: time(0), at: time(100))
    #expect(!backlog.isDraining(since: time(99)))

    backlog.sent(bytes: 1 << 20)

    #expect([99, 100].map { backlog.isDraining(since: time($0)) } == [true, false])
    #expect(!backlog.isDelaying(at: time(200)))
  }

  @Test mutating func `remembers only the oldest pings and the newest for a silent peer`() {
    for ping in UInt64(1)...200 {
      if ping == 150 { backlog.sent(bytes: 1 << 20) }
      backlog.sentPing(at: time(ping))
    }

    let hasData = [time(199), time(200)].map {
      backlog.receivedPong(toPingAt: $0, at: time(300))
      return backlog.hasData
    }

    #expect(hasData == [true, false])
  }
}
