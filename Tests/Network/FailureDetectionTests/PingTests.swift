import NIOCore
import Testing

@testable import FailureDetection

@Suite("The ping protocol")
struct PingTests {
  @Test("The bytes of a response are fixed, because releases ping each other")
  func format() {
    let ping = Ping(
      token: 0x0102_0304_0506_0708, response: .init(condition: .unfit, pace: .milliseconds(300)))
    let bytes: [UInt8] = Array("tern".utf8) + [1, 2, 1, 44, 1, 2, 3, 4, 5, 6, 7, 8]

    #expect(Array(ping.encoded.readableBytesView) == bytes)
    #expect(Ping(decoding: ByteBuffer(bytes: bytes)) == ping)
    #expect(Ping(decoding: Ping(token: 7).encoded) == Ping(token: 7))
  }

  @Test(
    "So are those of a drain notice, which is no ping",
    arguments: [(DrainNotice.Kind.request, UInt8(4)), (.busy, 5), (.idle, 6)])
  func drainFormat(kind: DrainNotice.Kind, code: UInt8) {
    let notice = DrainNotice(token: 0x0102_0304_0506_0708, kind: kind)
    let datagram = ByteBuffer(bytes: Array("tern".utf8) + [1, code, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8])

    #expect(notice.encoded == datagram && DrainNotice(decoding: datagram) == notice)
    #expect(Ping(decoding: datagram) == nil && DrainNotice(decoding: Ping(token: 7).encoded) == nil)
  }

  @Test("A datagram of another length, protocol, version or kind is no ping")
  func garbage() {
    let bytes = Array(Ping(token: 7).encoded.readableBytesView)
    var inputs = (0..<16).map { Array(bytes.prefix($0)) } + [bytes + [0]]
    for index in 0..<6 { inputs.append(bytes.enumerated().map { $0 == index ? 9 : $1 }) }

    for input in inputs { #expect(Ping(decoding: ByteBuffer(bytes: input)) == nil) }
  }

  @Test(
    "Any number of clients settles within the budget",
    arguments: [(20, 200), (1000, 1000), (5000, 11_000), (20_000, 56_000), (50_000, 60_000)])
  func pace(clients: Int, milliseconds: Int) {
    var (server, now) = (PingPace(), Duration.seconds(100))

    while now < .seconds(250) {
      server.recordPing(at: now)
      now += server.pace / clients
    }

    #expect(abs(server.pace / .milliseconds(milliseconds) - 1) < 0.01)
  }

  @Test("A small cluster gets its pace back after a flood, although seven masters ignore it")
  func flood() {
    var (server, now) = (PingPace(), Duration.zero)
    while server.pace < PingPace.maximum {
      server.recordPing(at: now)
      now += .microseconds(200)
    }
    let end = now + .seconds(240)

    while now < end {
      server.recordPing(at: now)
      now += .seconds(1 / (7 * 15 + 20 / (server.pace / .seconds(1))))
    }

    #expect(server.pace == PingPace.minimum)
  }
}
