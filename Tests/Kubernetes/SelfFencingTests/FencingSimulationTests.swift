import Bytes
import ControllerRuntime
import HostNetworking
import KubeClient
import KubeObject
import KubeTypes
import Primitives
import SelfFencing
import Testing

@Suite struct FencingSimulationTests {
  @Test func `a Node is never tainted while that boot lives`() {
    var taints = 0
    for seed in UInt64(0)..<60 {
      let world = World(seed: seed, isHarmless: false)
      world.run()
      #expect(!world.hasTaintedLiveBoot, "seed \(seed)")
      taints += world.taints
    }
    #expect(taints > 0)
  }

  @Test func `a node never reboots while a witness responds`() {
    for seed in UInt64(0)..<15 {
      let world = World(seed: seed, isHarmless: true)
      world.run()
      #expect(world.boot == 1 && world.taints == 0, "seed \(seed)")
    }
  }

  /// The last feeding and the death of the process each come just before the watchdog would fire.
  @Test func `the taint waits for a node that stretches its timeout`() {
    let world = World(seed: 1, isHarmless: false)
    world.runLongestSurvival()
    #expect(world.taints == 1 && !world.hasTaintedLiveBoot)
  }
}

/// A node, two witnesses and the controller, in steps of half a second.
private final class World {
  private enum Fault: Hashable {
    case pings(Int)
    case witnessPause(Int)
    case api, feederPause, kubelet, controllerPause
  }

  private struct Witness {
    var state: FencingWitness
    /// How much of `history` its watch has delivered.
    var position = 0
    var quiet: Set<FencingWitness.Duty> = []
  }

  private static let names = ["b", "c"]
  private static let timeout = 10

  private(set) var boot = 1
  private(set) var taints = 0
  private(set) var hasTaintedLiveBoot = false
  private let isHarmless: Bool
  private var random: SplitMix64
  private var now = 0
  private var hasDelays = true
  private var faultEnds: [Fault: Int] = [:]
  private var events: [Int: [() -> Void]] = [:]
  private var nodes: [String: Node] = [:]
  private var history: [Node] = []
  private var cache = Fixtures.cache([])
  private var cachePosition = 0
  private var witnesses = World.names.map { Witness(state: FencingWitness(nodeName: $0)) }
  /// Nil with a `resetTime` if the process has died.
  private var state: PromiseState?
  private var resetTime: Int?

  init(seed: UInt64, isHarmless: Bool) {
    self.isHarmless = isHarmless
    random = SplitMix64(seed: seed)
    for name in ["a", "b", "c"] { commit(Fixtures.node(name)) }
  }

  func run() {
    for _ in 0..<500 {
      disturb()
      advance(1)
    }
    events = [:]
  }

  func runLongestSurvival() {
    hasDelays = false
    faultEnds[.kubelet] = .max
    advance(20)
    faultEnds[.pings(0)] = .max
    faultEnds[.pings(1)] = .max
    faultEnds[.feederPause] = now + Self.timeout - 2
    advance(2 * Self.timeout - 3)
    crash()
    advance(60)
    events = [:]
  }

  private var own: Node { nodes["a"] ?? Node() }

  private func has(_ fault: Fault) -> Bool { faultEnds[fault, default: 0] > now }

  private func disturb() {
    var groups: [[Fault]] = [
      [.api], [.kubelet], [.pings(0)], [.witnessPause(0)], [.witnessPause(1)], [.controllerPause],
    ]
    if !isHarmless { groups += [[.pings(1)], [.feederPause], [.api, .pings(0), .pings(1)]] }
    for group in groups where random.chance(0.006) {
      let limit = random.chance(0.5) ? 12 : 200
      let end = now + random.below(limit)
      for fault in group { faultEnds[fault] = end }
    }
    for index in 0..<2 where random.chance(0.004) {
      witnesses[index] = Witness(state: FencingWitness(nodeName: Self.names[index]))
    }
    if random.chance(0.005) { state?.withdraw() }
    if !isHarmless, random.chance(0.002) { crash() }
  }

  private func crash() {
    if state.take() != nil { resetTime = now + Self.timeout }
  }

  private func later(isPrompt: Bool = false, _ event: @escaping () -> Void) {
    let limit = !isPrompt && random.chance(0.05) ? 60 : 2
    let delay = hasDelays ? random.below(limit) : 0
    events[now + 1 + delay, default: []].append(event)
  }

  private func commit(_ node: Node) {
    var stored = node
    stored.metadata.resourceVersion = "\(history.count + 1)"
    nodes[node.name] = stored
    history.append(stored)
  }

  private func send(_ update: Node) {
    later { [self] in
      guard update.resourceVersion == own.resourceVersion else { return }
      if own.spec.taints.isEmpty, !update.spec.taints.isEmpty {
        taints += 1
        if update.status.nodeInfo.bootID == "\(boot)" { hasTaintedLiveBoot = true }
      }
      commit(update)
    }
  }

  private func advance(_ steps: Int) {
    for _ in 0..<steps {
      now += 1
      for event in events.removeValue(forKey: now) ?? [] { event() }
      if resetTime == now { (boot, state, resetTime) = (boot + 1, nil, nil) }
      stepKubelet()
      if !has(.api) { stepPromise() }
      if !has(.feederPause) { stepFeeder() }
      for index in 0..<2 where !has(.witnessPause(index)) { stepWitness(index) }
      if !has(.controllerPause) { stepController() }
    }
  }

  private func stepKubelet() {
    var node = own
    let isUp = !has(.api) && !has(.kubelet)
    node.status.conditions = Fixtures.readiness(isUp ? .true : .unknown)
    if isUp { node.status.nodeInfo.bootID = "\(boot)" }
    if node != own { commit(node) }
  }

  private func stepPromise() {
    if state?.isReleased == true { (state, resetTime) = (nil, nil) }
    if resetTime == nil, own.status.nodeInfo.bootID == "\(boot)" {
      if let announcement = PromiseState.announcement(on: own) { return send(announcement) }
      state = PromiseState(Fixtures.promise(id: random.next(), bootID: "\(boot)"), on: own)
      resetTime = now + Self.timeout
    }
    guard let asking = state else { return }
    let read = own
    later { [self] in
      guard state?.promise == asking.promise else { return }
      if let update = state?.observe(read, challenge: asking.challenge) { send(update) }
    }
  }

  private func stepFeeder() {
    if state?.mayFeed == true {
      resetTime = now + Self.timeout
      state?.didFeed()
    }
    guard let asking = state else { return }
    for index in 0..<2 where !has(.pings(index)) {
      // The witness's kernel responds whatever its process does.
      later(isPrompt: isHarmless) { [self] in
        witnesses[index].quiet = witnesses[index].quiet.filter { $0.promiseID != asking.promise.id }
        later(isPrompt: isHarmless) { [self] in
          if state?.promise == asking.promise { state?.confirm(asking.challenge) }
        }
      }
    }
  }

  private func stepWitness(_ index: Int) {
    var witness = witnesses[index]
    while witness.position < history.count, !hasDelays || random.chance(0.7) {
      witness.state.apply(.put(history[witness.position].packed))
      witness.position += 1
    }
    let (quiet, uptime) = (witness.quiet, Duration.milliseconds(now * 500 + index * 77_000))
    var patch: JSONValue?
    for case .send(let id, let request, _) in witness.state.tick(
      quiet: quiet, nonce: random.next(), at: uptime)
    {
      patch = request.body
      // So that writes overtake each other.
      let timeout = APIStatus(code: 504, reason: "Timeout", message: "")
      _ = witness.state.receive(.failure(timeout), to: id, at: uptime)
    }
    witness.quiet = Set(witness.state.duties)
    witnesses[index] = witness
    guard let patch else { return }
    later { [self] in
      guard var node = nodes[World.names[index]],
        node.resourceVersion == patch.string(at: "metadata", "resourceVersion")
      else { return }
      node.metadata.annotations[FencingKey.report] = patch.optionalString(
        at: "metadata", "annotations", FencingKey.report)
      commit(node)
    }
  }

  private func stepController() {
    while cachePosition < history.count, !hasDelays || random.chance(0.7) {
      _ = cache.put(history[cachePosition])
      cachePosition += 1
    }
    if let update = Fixtures.update(in: cache) { send(update) }
  }
}
