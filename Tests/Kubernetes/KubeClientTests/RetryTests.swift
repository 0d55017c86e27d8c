import Testing

@testable import KubeClient

private let start = ContinuousClock.now

@Suite struct Retrying {
  typealias Attempts = CallAttempts

  @Test("given several servers, when one got nothing of a request, then each other is asked once")
  func unsent() {
    var attempts = Attempts(servers: 3, changesNothing: false)
    #expect(attempts.judge(.unsent, from: 1) == .askAnother)
    #expect(attempts.judge(.unsent, from: 2) == .askAnother)
    #expect(attempts.judge(.unsent, from: 0) == .accept)
  }

  @Test("given one address, when a write is refused unprocessed, then it is sent once more, at once")
  func refused() {
    var attempts = Attempts(servers: 1, changesNothing: false)
    #expect(attempts.judge(.refused, from: 0) == .wait(seconds: 0))
    #expect(attempts.judge(.refused, from: 0) == .accept)
  }

  @Test("given handshakes that time out, when no server does better, then each gets more time than the last")
  func slowHandshakes() {
    var choice = ServerChoice(count: 2, start: 0, stays: false)
    choice.failed(0, start)
    choice.handshakeTimedOut(0, start, despite: .zero)
    #expect(choice.extraHandshakeTime(0) == .zero)

    choice.failed(1, start)

    for seconds in [5, 10, 20, 25, 25] {
      #expect(choice.extraHandshakeTime(0) == .seconds(seconds))
      choice.handshakeTimedOut(0, start, despite: .seconds(seconds))
    }
  }

  @Test("given a write that may have been done, when nothing says so, then it is not sent again")
  func unknownWrites() {
    for outcome in [Attempts.Outcome.brokenOff, .timedOut, .responded(status: 503, retryAfter: nil)] {
      var write = Attempts(servers: 2, changesNothing: false)
      #expect(write.judge(outcome, from: 0) == .accept)
      var read = Attempts(servers: 2, changesNothing: true)
      #expect(read.judge(outcome, from: 0) == .askAnother)
    }
  }

  @Test(
    "given Retry-After, when another server is there it is asked; else the time is waited, ten times at most")
  func retryAfter() {
    var attempts = Attempts(servers: 2, changesNothing: false)
    let busy = Attempts.Outcome.responded(status: 429, retryAfter: 3)
    #expect(attempts.judge(busy, from: 0) == .askAnother)
    #expect(attempts.judge(busy, from: 1) == .wait(seconds: 3))
    #expect(attempts.judge(busy, from: 0) == .askAnother)

    var alone = Attempts(servers: 1, changesNothing: false)
    for _ in 0..<10 { #expect(alone.judge(busy, from: 0) == .wait(seconds: 3)) }
    #expect(alone.judge(busy, from: 0) == .accept)
    #expect(alone.judge(.responded(status: 409, retryAfter: 3), from: 0) == .accept)
  }

  @Test("given a preferred server, when it fails it is avoided for longer each time, and then asked again")
  func preference() {
    var choice = ServerChoice(count: 2, start: 0, stays: false)
    #expect(choice.pick(start) == 0)
    choice.failed(0, start)
    #expect(choice.pick(start) == 1)
    choice.worked(1)
    #expect(choice.pick(start + .milliseconds(900)) == 1)
    #expect(choice.pick(start + .seconds(1)) == 0)
    choice.failed(0, start + .seconds(1))
    #expect(choice.pick(start + .seconds(2)) == 1)
    choice.failed(1, start + .seconds(2))
    // Both are out: the one whose time is up sooner.
    #expect(choice.pick(start + .milliseconds(2500)) == 0 || choice.pick(start + .milliseconds(2500)) == 1)
    #expect(choice.pick(start + .milliseconds(2500), except: [0]) == 1)
  }

  @Test("given a server that does not respond to pings, then it is asked only after all others")
  func lastResort() {
    var choice = ServerChoice(count: 3, start: 0, stays: false)
    choice.failed(1, start)
    choice.failingPings = [0]
    #expect(choice.pick(start) == 2)
    #expect(choice.pick(start, except: [2]) == 1)
    #expect(choice.pick(start, except: [1, 2]) == 0)
  }

  @Test("given servers that are equal, when a client changed over, then it stays")
  func staying() {
    var choice = ServerChoice(count: 3, start: 2, stays: true)
    #expect(choice.pick(start) == 2)
    choice.failed(2, start)
    #expect(choice.pick(start) == 0)
    choice.worked(0)
    #expect(choice.pick(start + .seconds(100)) == 0)
  }

  @Test("given a bucket, when more is taken than it has, then the rest waits for its rate")
  func bucket() {
    var bucket = TokenBucket(rate: 10, burst: 2)
    #expect(bucket.reserve(start) == .zero)
    #expect(bucket.reserve(start) == .zero)
    #expect(bucket.reserve(start) == .milliseconds(100))
    #expect(bucket.reserve(start) == .milliseconds(200))
    let taken = [250, 301].map { bucket.take(start + .milliseconds($0)) }
    #expect(taken == [false, true])
  }
}
