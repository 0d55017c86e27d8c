import Testing

@testable import FailureDetection

/// Three servers and a client, on a virtual clock.
private struct Network {
  /// Of a verdict from or to `.use`.
  enum Change: Equatable {
    case failed(Int)
    case recovered(Int)
  }

  struct Server {
    var isSilent = false
    var delay = Duration.zero
    /// This many pings are lost before the next arrives.
    var losses = 0
    var response = Ping.Response()
    var pings = 0
  }

  var servers = [Server](repeating: Server(), count: 3)
  var liveness: PeerLiveness
  var now = Duration.zero
  var verdicts: [PeerVerdict] = []
  private var failed: Set<Int> = []
  private var responses: [(due: Duration, server: Int)] = []

  init(isUrgent: Bool = true) {
    liveness = PeerLiveness(count: 3, settings: PeerLiveness.Settings(isUrgent: isUrgent))
  }

  static var settled: Network {
    var network = Network()
    network.run(for: 2000)
    return network
  }

  @discardableResult
  mutating func run(for milliseconds: Int) -> [Change] {
    var changes: [Change] = []
    for _ in 0..<milliseconds {
      for output in liveness.deadline <= now ? liveness.tick(at: now) : [] {
        switch output {
        case .verdict(let index, let verdict):
          verdicts.append(verdict)
          if failed.insert(index).inserted { changes.append(.failed(index)) }
          if verdict == .use, failed.remove(index) != nil { changes.append(.recovered(index)) }
        case .ping(let index): deliver(to: index)
        }
      }
      for response in responses where response.due <= now {
        liveness.receive(servers[response.server].response, from: response.server, at: now)
      }
      responses.removeAll { [now] in $0.due <= now }
      now += .milliseconds(1)
    }
    return changes
  }

  private mutating func deliver(to index: Int) {
    servers[index].pings += 1
    if servers[index].losses > 0 {
      servers[index].losses -= 1
    } else if !servers[index].isSilent {
      responses.append((now + servers[index].delay, index))
    }
  }
}

@Suite("Which server a client leaves")
struct PeerLivenessTests {
  @Test("A silent server fails after 200 to 300 ms, and recovers half a second after its return")
  func silence() {
    for offset in stride(from: 0, to: 100, by: 9) {
      var network = Network.settled
      network.run(for: offset)

      network.servers[1].isSilent = true
      #expect(network.run(for: 200).isEmpty)
      #expect(network.run(for: 101) == [.failed(1)])
      #expect(network.run(for: 5000).isEmpty)

      network.servers[1].isSilent = false
      #expect(network.run(for: 500).isEmpty)
      #expect(network.run(for: 201) == [.recovered(1)])
      #expect(network.liveness.detector(1).timeout(at: network.now) == .milliseconds(200))
    }
  }

  @Test("Beside healthy servers a client wakes once a round, and at each step when a response is missing")
  func idleness() {
    var network = Network.settled
    network.servers[1].isSilent = true

    network.run(for: 1)
    #expect(network.liveness.isIdle && network.liveness.deadline == .milliseconds(2100))

    network.run(for: 100)
    #expect(!network.liveness.isIdle && network.liveness.deadline == .milliseconds(2125))
  }

  @Test("Pauses make a server avoided, and never cut", arguments: [450, 1000, 1500, 1800], [true, false])
  func pauses(length: Int, isUrgent: Bool) {
    var network = Network(isUrgent: isUrgent)
    network.run(for: 2000)

    for _ in 0..<10 {
      network.servers[1].isSilent = true
      network.run(for: length)
      network.servers[1].isSilent = false
      network.run(for: 337)
    }

    #expect(network.verdicts.max() == .avoid)
  }

  @Test("A server is cut two seconds after its last sign of life")
  func cut() {
    var network = Network.settled
    network.servers[1].isSilent = true
    network.run(for: 1900)
    network.liveness.recordProgress(of: 1)
    network.run(for: 1950)
    #expect(network.verdicts == [.avoid])

    network.run(for: 100)
    #expect(network.verdicts == [.avoid, .cut])

    network.servers[1].isSilent = false
    network.run(for: 800)
    #expect(network.verdicts == [.avoid, .cut, .avoid, .use])
  }

  @Test("Timers that are a little late do not delay the cut")
  func lateTimers() {
    var network = Network.settled
    network.servers[1].isSilent = true

    for _ in 0..<53 {
      network.run(for: 1)
      network.now += .milliseconds(39)
    }

    #expect(network.verdicts == [.avoid, .cut])
  }

  @Test("An avoided server is not cut once the others are silent too")
  func cutNeedsWitness() {
    var network = Network.settled
    network.servers[1].isSilent = true
    network.run(for: 1000)

    for index in 0..<3 { network.servers[index].isSilent = true }
    network.run(for: 5000)

    #expect(network.verdicts == [.avoid])
  }

  @Test("A server that is unfit after a pause gets two seconds to recover")
  func unfitAfterPause() {
    var network = Network.settled
    network.servers[0].isSilent = true
    network.run(for: 1500)

    network.servers[0] = Network.Server(response: Ping.Response(condition: .unfit))
    network.run(for: 1900)
    #expect(network.verdicts == [.avoid])

    network.run(for: 400)
    #expect(network.verdicts == [.avoid, .drain])
  }

  @Test("Servers that are unfit by turns are only avoided, unless one stays so")
  func sharedUnfitness() {
    var network = Network.settled
    for (index, length) in [(0, 500), (1, 4000), (2, 4000), (0, 9000)] {
      for other in 0..<3 { network.servers[other].response.condition = other == index ? .unfit : .fit }
      network.run(for: length)
    }
    #expect(network.verdicts.max() == .avoid)

    network.run(for: 1300)

    #expect(network.verdicts.last == .drain)
  }

  @Test("An unfit server is drained, and cut only when it falls silent")
  func drain() {
    var network = Network.settled
    network.servers[0].response.condition = .unfit
    network.run(for: 10_000)
    #expect(network.verdicts == [.drain])

    network.servers[0].isSilent = true
    network.run(for: 2200)

    #expect(network.verdicts == [.drain, .cut])
  }

  @Test("A server that has never responded does not fail, and is pinged once a second")
  func upstream() {
    var network = Network()
    network.servers[0].isSilent = true

    #expect(network.run(for: 10_000).isEmpty)
    #expect(network.servers.map(\.pings) == [10, 100, 100])
  }

  @Test("Servers that fall silent together and return one by one do not fail")
  func allSilent() {
    var network = Network.settled
    for index in 0..<3 { network.servers[index].isSilent = true }
    #expect(network.run(for: 3000).isEmpty)

    for index in 0..<3 {
      network.servers[index].isSilent = false
      #expect(network.run(for: 150).isEmpty)
    }
    #expect(network.run(for: 2000).isEmpty)
  }

  @Test("Neither lost pings nor a pause of the client make a server fail")
  func lossAndPause() {
    var network = Network.settled
    network.servers[0].losses = 6
    #expect(network.run(for: 30).isEmpty)

    network.now += .seconds(5)

    #expect(network.run(for: 1000).isEmpty)
  }

  @Test("The timeout grows with the delays, up to its bound, and shrinks again")
  func adaptation() {
    var network = Network.settled
    for (stall, timeout) in [(160, 300), (260, 500), (460, 900), (860, 1000)] {
      network.run(for: 100 - Int(network.now / .milliseconds(1)) % 100)
      network.servers[0].isSilent = true
      #expect(network.run(for: stall - 20).isEmpty)
      network.servers[0].isSilent = false
      #expect(network.run(for: 200).isEmpty)
      #expect(network.liveness.detector(0).timeout(at: network.now) == .milliseconds(timeout))
    }

    network.run(for: 40_000)

    #expect(network.liveness.detector(0).timeout(at: network.now) == .milliseconds(200))
  }

  @Test("A distant server does not fail")
  func distance() {
    var network = Network()
    network.servers[2].delay = .milliseconds(150)

    #expect(network.run(for: 30_000).isEmpty)
  }

  @Test("A server that is unfit for a second fails, unless all are")
  func fitness() {
    var one = Network.settled
    one.servers[0].response.condition = .unfit
    #expect(one.run(for: 1000).isEmpty)
    #expect(one.run(for: 201) == [.failed(0)])

    var all = Network.settled
    for condition in [ServerCondition.unfit, .fit] {
      for index in 0..<3 {
        all.servers[index].response.condition = condition
        #expect(all.run(for: 150).isEmpty)
      }
      #expect(all.run(for: 3000).isEmpty)
    }
  }

  @Test("One response that calls a server unfit is not enough, however slow the pace")
  func briefUnfitness() {
    var network = Network(isUrgent: false)
    network.servers[0].response.pace = .seconds(2)
    network.run(for: 3000)

    network.servers[0].response.condition = .unfit
    #expect(network.run(for: 2000).isEmpty)
    network.servers[0].response.condition = .fit

    #expect(network.run(for: 6000).isEmpty)
  }

  @Test("A server that starts or stops does not fail, and is no witness")
  func transition() {
    var network = Network.settled
    for index in 0..<2 { network.servers[index].response.condition = .inTransition }
    #expect(network.run(for: 3000).isEmpty)

    network.servers[2].isSilent = true

    #expect(network.run(for: 3000).isEmpty)
  }

  @Test("A server that has been away again and again still fails within 300 ms")
  func recurringPauses() {
    var network = Network.settled

    for _ in 0..<4 {
      network.servers[0].isSilent = true
      #expect(network.run(for: 301) == [.failed(0)])
      network.run(for: 199)
      network.servers[0].isSilent = false
      #expect(network.run(for: 2000) == [.recovered(0)])
    }
  }

  @Test("Clients that start at different times ping at the same ones", arguments: [1, 37, 99])
  func commonRounds(start: Int) {
    var network = Network()
    network.now = .milliseconds(start)

    network.run(for: 1050 - start)

    #expect(network.liveness.deadline == .milliseconds(1100))
  }

  @Test("Clients that learn a slow pace together drift apart", arguments: [(0.75, 7700), (1.25, 12_700)])
  func slowRounds(jitter: Double, due: Int) {
    var network = Network()
    network.liveness = PeerLiveness(count: 3, settings: PeerLiveness.Settings(), jitter: jitter)
    network.servers[0].response.pace = .seconds(10)

    network.run(for: 1000)

    #expect(network.liveness.deadline == .milliseconds(due))
  }

  @Test("Only clients that are not urgent keep the pace", arguments: [(true, 100), (false, 5)])
  func pace(isUrgent: Bool, pings: Int) {
    var network = Network(isUrgent: isUrgent)
    network.servers[1].response.pace = .seconds(2)
    network.run(for: 1000)
    network.servers[0].pings = 0

    network.run(for: 10_000)

    #expect(network.servers[0].pings == pings)
  }

  @Test(
    "An urgent client that saves pings ignores the pace, and hurries while a server is unfit",
    arguments: [(ServerCondition.fit, 50), (.unfit, 100)])
  func savedPings(condition: ServerCondition, pings: Int) {
    var settings = PeerLiveness.Settings(isUrgent: true)
    settings.savesPings = true
    var network = Network()
    network.liveness = PeerLiveness(count: 3, settings: settings)
    network.servers[1].response = Ping.Response(condition: condition, pace: .seconds(2))
    network.run(for: 1000)
    network.servers[0].pings = 0

    network.run(for: 10_000)

    #expect(network.servers[0].pings == pings)
  }
}
