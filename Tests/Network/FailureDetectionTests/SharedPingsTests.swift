import Bytes
import NIOCore
import Testing

@testable import FailureDetection

/// One client and three servers, with or without `SharedPings`, in steps of 1 ms. Responses take one step.
private struct Machine {
  static let addresses = (1...3).compactMap { try? SocketAddress(ipAddress: "10.0.0.\($0)", port: 6443) }

  var client: PeerLiveness
  var exchange: SharedPings?
  /// What each server responds. Nil is silence.
  var conditions: [ServerCondition?] = [.fit, .fit, .fit]
  private(set) var now = Duration.seconds(1)
  private(set) var verdicts: [(at: Duration, server: Int, verdict: PeerVerdict)] = []
  private(set) var ownPings = 0
  var pace = PingPace.minimum
  private var isSubscribed = false
  private var responses: [(server: Int, token: UInt64?, condition: ServerCondition)] = []

  init(sharesPings: Bool, isUrgent: Bool) {
    client = PeerLiveness(count: 3, settings: .init(isUrgent: isUrgent))
    exchange = sharesPings ? SharedPings(firstToken: 0) : nil
  }

  mutating func run(for duration: Duration, dropping isLost: () -> Bool = { false }) {
    for _ in 0..<Int(duration / .milliseconds(1)) {
      now += .milliseconds(1)
      for (server, token, condition) in Swift.exchange(&responses, with: []) where !isLost() {
        let response = Ping.Response(condition: condition, pace: pace)
        if let token {
          exchange?.receive(Ping(token: token, response: response))
        } else {
          client.receive(response, from: server, at: now)
        }
      }
      if let deadline = exchange?.deadline, deadline <= now { tickExchange() }
      if client.deadline <= now { tickClient() }
    }
  }

  private mutating func tickExchange() {
    for output in exchange?.tick(at: now) ?? [] {
      switch output {
      case .ping(let address, let token): ping(Self.addresses.firstIndex(of: address) ?? 0, token: token)
      case .alert(_, let alert):
        client.wake(PingAlert(decoding: alert.encoded), at: now)
        isSubscribed = false
      }
    }
  }

  private mutating func tickClient() {
    let wasAsleep = client.isAsleep
    for output in client.tick(at: now) {
      switch output {
      case .ping(let server):
        ownPings += 1
        ping(server, token: nil)
      case .verdict(let server, let verdict): verdicts.append((now, server, verdict))
      }
    }
    if wasAsleep, !client.isAsleep {
      exchange?.remove(0)
      isSubscribed = false
    }
    guard exchange != nil, !isSubscribed, client.maySubscribe(at: now) else { return }
    let servers = Self.addresses.indices.map {
      PingSubscription.Server(address: Self.addresses[$0], responds: client.detector($0).isKnown)
    }
    exchange?.add(PingSubscription(servers: servers, isUrgent: client.isUrgent), of: 0, at: now)
    client.recordSubscription()
    isSubscribed = true
  }

  private mutating func ping(_ server: Int, token: UInt64?) {
    if let condition = conditions[server] { responses.append((server, token, condition)) }
  }
}

@Suite struct SharedPingsTests {
  @Test(arguments: [false, true])
  func `a client of healthy servers sends few pings of its own`(isUrgent: Bool) {
    var (alone, sharing) = (
      Machine(sharesPings: false, isUrgent: isUrgent), Machine(sharesPings: true, isUrgent: isUrgent)
    )

    alone.run(for: .seconds(60))
    sharing.run(for: .seconds(60))

    #expect(sharing.ownPings * 10 < alone.ownPings && sharing.verdicts.isEmpty)
  }

  /// The rule of the exchange. A response is read only after 100 ms, so an unfit server may be left a round later.
  @Test(arguments: [false, true], [nil, ServerCondition.unfit])
  func `a fault leads to the same verdicts in time, whenever it begins`(
    isUrgent: Bool, condition: ServerCondition?
  ) {
    var random = SplitMix64(seed: 1)
    var delays: [Duration] = []
    for _ in 0..<40 {
      let start = Duration.milliseconds(1000 + random.next() % 11_000)
      let machines = [false, true].map { sharesPings in
        var machine = Machine(sharesPings: sharesPings, isUrgent: isUrgent)
        machine.run(for: start)
        machine.conditions[1] = condition
        machine.run(for: .seconds(3))
        machine.conditions[1] = .fit
        machine.run(for: .seconds(2))
        return machine
      }

      let expected: [PeerVerdict] = condition == nil ? [.avoid, .cut, .avoid, .use] : [.drain, .avoid, .use]
      #expect(machines.allSatisfy { $0.verdicts.map(\.verdict) == expected }, "from \(start)")
      #expect(machines[1].client.isAsleep)
      delays += zip(machines[0].verdicts, machines[1].verdicts).map { $1.at - $0.at }
    }
    #expect(delays.allSatisfy { $0 <= .milliseconds(condition == nil ? 0 : 200) }, "\(delays.max() ?? .zero)")
  }

  @Test func `a client does not sleep on a subscription from before a server's first response`() {
    var client = PeerLiveness(count: 2, settings: .init())
    func run(_ milliseconds: Range<Int>, responding servers: Int) {
      for now in milliseconds.map(Duration.milliseconds) where client.deadline <= now {
        for case .ping(let server) in client.tick(at: now) where server < servers {
          client.receiveEcho(from: server, at: now)
        }
      }
    }
    run(1000..<3000, responding: 1)
    client.recordSubscription()

    client.receiveEcho(from: 1, at: .seconds(3))
    run(3000..<6000, responding: 2)

    #expect(!client.isAsleep && client.maySubscribe(at: .seconds(6)))
  }

  @Test(arguments: [false, true])
  func `lost packets wake the client, and cause no verdict`(isUrgent: Bool) {
    var (machine, random) = (Machine(sharesPings: true, isUrgent: isUrgent), SplitMix64(seed: 2))

    machine.run(for: .seconds(60)) { random.next() % 20 == 0 }

    #expect(machine.verdicts.isEmpty)
  }

  @Test func `a server that begins to respond is noticed within about a second`() {
    var machine = Machine(sharesPings: true, isUrgent: false)
    machine.conditions[2] = nil
    machine.run(for: .seconds(3))
    #expect(machine.client.isAsleep && machine.client.responding == [0, 1])

    machine.conditions[2] = .fit
    machine.run(for: .milliseconds(1300))

    #expect(machine.client.responding == [0, 1, 2])
  }

  @Test func `a client that slept through a flood of pings does not keep its slow pace`() {
    var machine = Machine(sharesPings: true, isUrgent: false)
    machine.run(for: .seconds(1))
    machine.pace = .seconds(20)
    machine.run(for: .seconds(30))
    machine.pace = PingPace.minimum
    machine.run(for: .seconds(30))

    machine.conditions[0] = nil
    machine.run(for: .milliseconds(2500))

    #expect(machine.verdicts.map(\.verdict) == [.avoid, .cut])
  }

  @Test func `if the exchange hangs, the client finds a lost server after its sleep`() {
    var machine = Machine(sharesPings: true, isUrgent: true)
    machine.run(for: .seconds(2))

    (machine.exchange, machine.conditions[0]) = (nil, nil)
    machine.run(for: .seconds(12))

    #expect(machine.verdicts.map(\.verdict) == [.avoid, .cut])
  }

  @Test func `after a pause of the machine, clients are told of it, and no silence is longer`() {
    var pings = SharedPings(firstToken: 0)
    pings.add(
      PingSubscription(servers: [.init(address: Machine.addresses[0], responds: true)], isUrgent: true),
      of: 7, at: .zero)
    _ = pings.tick(at: .milliseconds(100))

    let outputs = pings.tick(at: .seconds(5))

    let alert = PingAlert(wasPaused: true, silences: [.init(index: 0, length: .milliseconds(100))])
    #expect(outputs == [.alert(client: 7, alert)] && pings.deadline == nil)
  }

  @Test func `servers are pinged once for all clients, at the pace that they ask for`() {
    var pings = SharedPings(firstToken: 0)
    let subscription = PingSubscription(
      servers: [.init(address: Machine.addresses[0], responds: true)], isUrgent: false)
    for client in 0..<4 { pings.add(subscription, of: client, at: .zero) }
    var times: [Duration] = []

    while times.count < 3, let now = pings.deadline {
      for case .ping(_, let token) in pings.tick(at: now) {
        times.append(now)
        pings.receive(Ping(token: token, response: .init(pace: .seconds(3))))
      }
    }

    #expect(times == [200, 400, 3400].map { .milliseconds($0) })
  }

  @Test func `a subscription decodes only when it is whole`() throws {
    let servers = try ["10.0.0.1", "fd00::1"].map {
      PingSubscription.Server(
        address: try SocketAddress(ipAddress: $0, port: 2379), responds: $0.contains(":"))
    }
    let subscription = PingSubscription(servers: servers, isUrgent: true)
    let bytes = try #require(subscription.encoded)

    let decoded = (0...bytes.readableBytes).compactMap {
      bytes.getSlice(at: 0, length: $0).flatMap(PingSubscription.init(decoding:))
    }

    #expect(decoded == [subscription])
  }
}
