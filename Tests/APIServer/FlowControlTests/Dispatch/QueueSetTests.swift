import Bytes
import Testing

@testable import FlowControl

@Suite("The queues of a priority level")
struct QueueSetTests {
  /// Clients that repeat their request as soon as it has ended, on a simulated clock.
  private struct Simulation {
    struct Client {
      var flow: UInt64
      var seats = 1
      var seconds = 0.01
    }

    var set = QueueSet()
    var now = 0.0
    var clients: [UInt64: Client] = [:]
    var running: [(end: Double, request: QueueSet.Request)] = []
    /// Seat-seconds by flow.
    var work: [UInt64: Double] = [:]
    var mostSeats = 0

    init(limit: Int, handSize: Int, _ groups: [(count: Int, client: Client)]) {
      _ = set.configure(
        .queue(.init(queues: 1000, handSize: handSize, lengthLimit: 100)), limit: limit, now: 0)
      for client in groups.flatMap({ Array(repeating: $0.client, count: $0.count) }) {
        let id = UInt64(clients.count)
        clients[id] = client
        arrive(id)
      }
      while now < 10, let next = running.indices.min(by: { running[$0].end < running[$1].end }) {
        let (end, request) = running.remove(at: next)
        now = end
        run(set.finish(request, now: now))
        arrive(request.id)
      }
    }

    private mutating func arrive(_ id: UInt64) {
      guard let client = clients[id] else { return }
      let (arrival, started) = set.arrive(id: id, flow: client.flow, seats: client.seats, now: now)
      if case .executing(let request) = arrival { run([request]) }
      run(started)
    }

    private mutating func run(_ started: [QueueSet.Request]) {
      for request in started {
        guard let client = clients[request.id] else { continue }
        running.append((now + client.seconds, request))
        work[client.flow, default: 0] += Double(client.seats) * client.seconds
      }
      mostSeats = max(mostSeats, set.seatsInUse)
    }

    func share(of flow: UInt64) -> Double { (work[flow] ?? 0) / work.values.reduce(0, +) }
  }

  @Test("Flows get equal work, however many, long or wide their requests are")
  func fairness() {
    let modest = Simulation.Client(flow: 1)
    let rivals: [Simulation.Client] = [
      .init(flow: 2), .init(flow: 2, seconds: 0.2), .init(flow: 2, seats: 4),
    ]
    for rival in rivals {
      let result = Simulation(limit: 8, handSize: 1, [(90, rival), (20, modest)])
      #expect(abs(result.share(of: 1) - 0.5) < 0.05, "\(rival): \(result.work)")
      #expect(result.mostSeats == 8)
    }
  }

  @Test("A flow fills only the queues of its hand")
  func shuffleSharding() {
    let queuing = LevelConfiguration.Queuing(queues: 64, handSize: 4, lengthLimit: 5)
    var set = QueueSet()
    _ = set.configure(.queue(queuing), limit: 1, now: 0)
    let arrivals = (0..<30).map { set.arrive(id: $0, flow: 7, seats: 1, now: 0).arrival }
    let other = set.arrive(id: 30, flow: 8, seats: 1, now: 0).arrival
    #expect(arrivals.count { $0 == .rejected(.queueFull) } == 9)
    #expect(other != .rejected(.queueFull))
    #expect(Set(QueueSet.hand(of: 7, queuing)).isSubset(of: set.queues.keys))
  }

  @Test("Whatever happens, no request is lost, and none waits at an idle level")
  func randomOperations() {
    var random = SplitMix64(seed: 1)
    var set = QueueSet()
    var requests: [QueueSet.Request] = []
    func note(_ started: [QueueSet.Request]) {
      requests = requests.map { known in started.first { $0.id == known.id } ?? known }
    }
    for step in UInt64(0)..<5000 {
      let now = Double(step) / 100
      let choice = Int.random(in: 0..<20, using: &random)
      if choice == 0 {
        let queuing = LevelConfiguration.Queuing(
          queues: .random(in: 2...9, using: &random), handSize: 2, lengthLimit: 3)
        let overflows: [LevelConfiguration.Overflow] = [.reject, .exempt, .queue(queuing), .queue(queuing)]
        note(set.configure(overflows[Int(step % 4)], limit: .random(in: 0...6, using: &random), now: now))
      } else if choice < 11 {
        let (arrival, started) = set.arrive(id: step, flow: step % 5, seats: choice % 4 + 1, now: now)
        switch arrival {
        case .executing(let request), .waiting(let request): requests.append(request)
        case .rejected: break
        }
        note(started)
      } else if let index = requests.indices.randomElement(using: &random) {
        let request = requests.remove(at: index)
        note(request.started == nil ? set.withdraw(request, now: now) : set.finish(request, now: now))
      }
      let seats = requests.reduce(0) { $0 + ($1.started == nil ? 0 : $1.seats) }
      let isConsistent = set.seatsInUse == seats && set.waiting + set.executing == requests.count
      guard isConsistent, set.waiting == 0 || set.executing > 0, set.queues.count <= requests.count else {
        Issue.record("step \(step): \(set)")
        return
      }
    }
  }
}
