import Testing

@testable import KubeClient

/// Server 0 is the preferred one, and a balancer unless it responds to pings.
@Suite struct DirectServerTests {
  private let start = ContinuousClock.now

  private func choice(pinged: Set<Int>, offset: Int = 0) -> ServerChoice {
    var choice = ServerChoice(count: 4, start: 0, stays: false, offset: offset)
    choice.responding = pinged
    return choice
  }

  @Test func `clients spread over the masters, and over those that are left`() {
    var choices = (0..<6).map { choice(pinged: [1, 2, 3], offset: $0) }
    #expect(choices.map { $0.pick(start) }.sorted() == [1, 1, 2, 2, 3, 3])

    for index in choices.indices { choices[index].failingPings = [2] }

    #expect(choices.map { $0.pick(start) }.sorted() == [1, 1, 1, 3, 3, 3])
  }

  @Test func `a preferred master is left only by a verdict`() {
    var choice = choice(pinged: [0, 1, 2], offset: 1)
    choice.responding = [1, 2]
    #expect(choice.pick(start) == 0)

    choice.failingPings = [0]

    #expect(choice.pick(start) == 1)
  }

  @Test func `the balancer stays unless a second master can witness the failure of the first`() {
    #expect([choice(pinged: []), choice(pinged: [1])].map { $0.pick(start) } == [0, 0])
  }

  @Test func `the survivor of two masters is preferred to the balancer, which may be on the other`() {
    var two = choice(pinged: [1, 2])

    two.failingPings = [1]

    #expect([two.pick(start), two.pick(start, except: [1]), two.pick(start, except: [2])] == [2, 2, 0])
  }

  @Test func `when all direct paths fail at once, the balancer is taken without a verdict`() {
    var choice = choice(pinged: [1, 2, 3])

    choice.responding = []

    #expect(choice.pick(start) == 0)
  }

  @Test func `a master that responds to pings and drops TCP is not tried again for ten minutes`() {
    var choice = choice(pinged: [1, 2])

    choice.handshakeTimedOut(1, start, despite: .zero)
    choice.failed(1, start)

    #expect([599, 600].map { choice.pick(start + .seconds($0)) } == [2, 1])
  }

  @Test func `when the masters fail one by one, the next is taken, and the balancer after the last`() {
    var choice = choice(pinged: [1, 2])

    choice.failed(1, start)
    #expect(choice.pick(start) == 2)
    choice.failed(2, start)

    #expect([0, 1].map { choice.pick(start + .seconds($0)) } == [0, 1])
  }

  @Test func `a request is repeated through the balancer unless the pings explain its failure`() {
    var choice = choice(pinged: [1, 2, 3])
    #expect(choice.pick(start, except: [1]) == 0)

    choice.failingPings = [1]

    #expect(choice.pick(start, except: [1]) == 2)
  }
}
