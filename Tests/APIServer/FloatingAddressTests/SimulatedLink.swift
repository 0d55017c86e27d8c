import Bytes
import FailureDetection
import KubeObject

@testable import FloatingAddress

/// Three balancers, their store and a router on one link, with a virtual clock.
struct SimulatedLink {
  struct Machine {
    var election: AddressElection
    /// When the kernel removes the address.
    var addressExpiresAt = Duration.zero
    var isCutOff = false
    var isFrozen = false
    var resets = 0
    var hasExited = false
    var hasReadyServer = true
    /// What has arrived while it was frozen.
    var backlog: [AddressElection.Input] = []
  }

  private enum Delivery {
    case input(AddressElection.Input)
    /// Requests and responses travel by TCP, so they wait out a partition and are not lost.
    case request(swapping: Int64?, askedAt: Duration)
    case response(AddressRecord, askedAt: Duration)
  }

  static let addresses = (1...3).map { IPAddress(.v4, 0x0a00_000a + UInt128($0)) }
  private static let step = Duration.milliseconds(5)

  var machines: [Machine]
  var hasQuorum = true
  var isOutOfSpace = false
  /// Of datagrams and ARP, in percent.
  var loss: UInt64 = 0
  /// Pairs of machines that cannot reach each other.
  var brokenLinks: Set<Set<Int>> = []
  var dropsDatagrams = false
  var random: SplitMix64
  private(set) var now = Duration.seconds(100)
  private(set) var record = AddressRecord(revision: 0, holder: nil)
  private(set) var swappedAt = Duration.zero
  private(set) var events: [AddressElection.Event] = []
  private var pending: [(machine: Int, delivery: Delivery)] = []

  /// Starts with a settled holder.
  init(seed: UInt64, bounds: FailureDetector.Bounds = .init()) {
    random = SplitMix64(seed: seed)
    machines = Self.addresses.map {
      let election = AddressElection(
        own: $0, bounds: bounds, seed: seed &+ UInt64($0.number), at: .seconds(100))
      return Machine(election: election)
    }
    run(for: .milliseconds(2000 + random.next() % 2000))
  }

  var holders: [Int] { machines.indices.filter { machines[$0].addressExpiresAt > now } }

  var takeovers: Int { events.count { if case .holding = $0 { true } else { false } } }

  mutating func run(for duration: Duration) { _ = run(for: duration) { _ in false } }

  /// Returns whether the condition was met in time.
  mutating func run(for duration: Duration, until condition: (Self) -> Bool) -> Bool {
    let end = now + duration
    while now < end, !condition(self) {
      now += Self.step
      for (machine, delivery) in exchange(&pending, with: []) { deliver(delivery, machine) }
      for index in machines.indices where !machines[index].isFrozen {
        for input in exchange(&machines[index].backlog, with: []) { handle(input, index) }
        guard machines[index].election.deadline <= now else { continue }
        handle(.servers(isAnyReady: machines[index].hasReadyServer), index)
        handle(.tick, index)
      }
    }
    return condition(self)
  }

  mutating func handle(_ input: AddressElection.Input, _ index: Int) {
    guard !machines[index].hasExited else { return }
    guard !machines[index].isFrozen else { return machines[index].backlog.append(input) }
    for output in machines[index].election.handle(input, at: now) { carryOut(output, index) }
  }

  private mutating func deliver(_ delivery: Delivery, _ index: Int) {
    switch delivery {
    case .input(let input): handle(input, index)
    case .request(let revision, let askedAt):
      guard hasQuorum, !machines[index].isCutOff else {
        // A read that nobody waits for has no effect, but a swap may still be applied.
        if revision != nil || now - askedAt < .seconds(2) { pending.append((index, delivery)) }
        return
      }
      if isOutOfSpace, revision != nil { return }
      if revision == record.revision {
        (record, swappedAt) = (
          AddressRecord(revision: record.revision + 1, holder: Self.addresses[index]), now
        )
      }
      pending.append((index, .response(record, askedAt: askedAt)))
    case .response(let record, let askedAt):
      guard !machines[index].isCutOff else { return pending.append((index, delivery)) }
      handle(.record(record, askedAt: askedAt), index)
    }
  }

  private mutating func carryOut(_ output: AddressElection.Output, _ index: Int) {
    switch output {
    case .read: pending.append((index, .request(swapping: nil, askedAt: now)))
    case .swap(let revision): pending.append((index, .request(swapping: revision, askedAt: now)))
    case .send(let status, let peer):
      guard !dropsDatagrams, let other = Self.addresses.firstIndex(of: peer), passes(index, other) else {
        return
      }
      pending.append((other, .input(.status(status, from: Self.addresses[index]))))
    case .probe(let includingNeighbors):
      if includingNeighbors, passes(index, nil) { pending.append((index, .input(.neighborResponded))) }
      for other in holders where other != index && passes(index, other) {
        pending.append((index, .input(.addressClaimed)))
      }
    case .checkPort:
      if holders.contains(where: { machines[$0].hasExited && passes(index, $0) }) {
        pending.append((index, .input(.portRefused)))
      }
    case .announce:
      for other in machines.indices where other != index && passes(index, other) {
        pending.append((other, .input(.addressClaimed)))
      }
    case .hold(let until): machines[index].addressExpiresAt = until
    case .release, .suspend:
      machines[index].addressExpiresAt = .zero
      if output == .release { machines[index].resets += 1 }
    case .report(let event): events.append(event)
    case .exit: machines[index].hasExited = true
    case .resetClients: break
    }
  }

  /// Nil stands for the router.
  private mutating func passes(_ one: Int, _ other: Int?) -> Bool {
    guard !machines[one].isCutOff, random.next() % 100 >= loss else { return false }
    return other.map { !machines[$0].isCutOff && !brokenLinks.contains([one, $0]) } ?? true
  }
}
