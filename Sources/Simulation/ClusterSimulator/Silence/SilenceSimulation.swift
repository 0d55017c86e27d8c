internal import Bytes
internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes
internal import NodeLiveness

/// Runs the workload `silence`. It has its own cluster, clock and random numbers, so the rest of a seed's run is the
/// same with and without it, and needs no pings.
///
/// Invariant: each incident begins at rest, so every label is due to the present one.
final class SilenceSimulation {
  private enum Incident: CaseIterable {
    case powerLoss, massPowerLoss, pause, packetLoss, partition, oneWayPartition, lie
    case witnessRestart, flapping, leaseExpiry, ringChange, silentLeader
    /// It comes last, because the node controllers that it starts would take part in the others.
    case overlap
  }

  private static let controlPlaneFaults: [ClusterFault] = [
    .delay, .lostRequest, .lostResponse, .overload, .staleWatch, .brokenWatch, .crash, .outage,
  ]

  private let scenario: Scenario
  private let world: SilenceWorld
  private var random: SplitMix64
  private var injected: [ClusterFault: Int] = [:]
  /// Whether the control plane has no faults in this incident. Only then do time limits apply.
  private var isCalm = true

  init(_ scenario: Scenario, echo: ((String) -> Void)?) throws {
    var random = SplitMix64(seed: ~scenario.seed)
    let count = 3 + Int(scenario.seed % 13)
    let nodes: [String] = (1...count).map { "node-\($0)" }.shuffled(using: &random)
    world = try SilenceWorld(nodes: nodes, seed: random.next(), echo: echo)
    self.scenario = scenario
    self.random = random
  }

  private var cluster: InMemoryCluster { world.cluster }

  func run() throws -> SeedOutcome {
    var incidents: [Incident] = []
    for _ in 0..<max(scenario.seconds / 60, 1) {
      incidents += Incident.allCases.dropLast().shuffled(using: &random)
    }
    incidents.append(.overlap)
    do {
      try awaitRest()
      for incident in incidents.prefix(max(scenario.maxFaults, 0)) {
        world.beginIncident()
        disturbControlPlane()
        try play(incident)
        try heal()
        try awaitRest(hold: incident == .flapping ? FlapDamping.longestHold : .zero)
      }
      let restStart = cluster.uptime
      // Longer than the back-off of a patch.
      try cluster.advance(by: .seconds(6))
      if let write = world.lastWrite, write.uptime > restStart {
        world.violate(.rest, "`\(write)` was sent at rest")
      }
    } catch let failure as ClusterFailure {
      world.violate(.liveness, failure.description)
    }
    return SeedOutcome(
      seed: scenario.seed, simulatedSeconds: cluster.uptime / .seconds(1), requests: cluster.writes.count,
      writes: cluster.writes.flatMap(\.changes).count, faults: injected, reached: [],
      fingerprint: world.story.fingerprint, violation: world.violation,
      story: world.violation == nil ? [] : world.story.lines(about: ""))
  }

  private func play(_ incident: Incident) throws {
    let nodes = world.nodes.shuffled(using: &random)
    let side = Array(nodes.prefix(random.number(in: 1...(nodes.count / 2))))
    switch incident {
    case .powerLoss:
      let node = world.nodes[0]
      powerOff([node])
      // A round of pings, and the longest timeout that earlier incidents can have led to.
      try expect(.silentNode, after: 1.5, silent: node, label: "avoided")
      try expect(.silentNode, after: 1.5, silent: node, label: "lost")
      world.story.note("fault: the watches of the other nodes restart")
      for other in nodes where other != node { cluster.process(other)?.restart() }
      try expect(.silentNode, after: 2, silent: node, label: "lost")
    case .massPowerLoss:
      powerOff(Array(nodes.prefix((nodes.count + 1) / 2)))
      world.isMassSilence = isCalm
      for _ in 0..<2 { try expect(.massSilence, after: 1.5) }
      world.isMassSilence = false
    case .witnessRestart:
      powerOff([nodes[0]])
      try expect(.silentNode, after: 1.5, silent: nodes[0], label: "avoided")
      world.story.note("fault: the watches of the other nodes restart before the cut")
      for other in nodes.dropFirst() { cluster.process(other)?.restart() }
      try expect(.silentNode, after: 4, silent: nodes[0], label: "lost")
    case .flapping: try flap(nodes[0])
    case .leaseExpiry: try expireLease(of: nodes[0], thenLose: nodes[1])
    case .ringChange: try lose(nodes[0], whileJoining: nodes[1])
    case .silentLeader: try silenceLeader()
    case .overlap: try overlapFaults(of: Array(nodes.prefix(3)))
    case .pause:
      let period = min(random.duration(seconds: 0.2...2.5), SilenceWorld.briefPause)
      world.story.note("fault: \(nodes[0]) is paused for \(period.text)")
      cluster.process(nodes[0])?.pause()
      world.kubelets[nodes[0]]?.pause()
      world.network.drops = { _, target in target == nodes[0] }
      try cluster.advance(by: period)
    case .packetLoss:
      world.story.note("fault: \(nodes[0]) loses a fifth of its packets")
      world.network.makeLossy(nodes[0])
      try cluster.advance(by: .seconds(4))
    case .partition:
      partition(side)
      guard side.count == 1 else { return try cluster.advance(by: .seconds(3)) }
      try expect(.silentNode, after: 3, silent: side[0], label: "avoided")
    case .oneWayPartition:
      world.story.note("fault: \(side) can ping the other nodes, but cannot be pinged by them")
      world.network.drops = { sender, target in !side.contains(sender) && side.contains(target) }
      try expect(.witnesses, after: 3)
    case .lie:
      cluster.process(nodes[0])?.kill()
      for count in [1, nodes.count - 1] {
        let report = nodes[1...count].map { "\($0)=lost" }.joined(separator: ",")
        world.story.note("fault: \(nodes[0]) falsely reports \(report)")
        try cluster.update(Node.self, nodes[0]) {
          $0.metadata.annotations[SilenceWorld.reportAnnotation] = report
        }
        try cluster.advance(by: .seconds(1))
      }
    }
  }

  /// After one real loss, the pings, kubelets and watches of these nodes fail and return independently.
  private func overlapFaults(of nodes: [String]) throws {
    try world.startEviction(from: nodes)
    powerOff([nodes[0]])
    try expect(.silentNode, after: 5.5, silent: nodes[0], label: "lost")
    if isCalm, cluster.get(Pod.self, "movable-\(nodes[0])")?.isDeleting == false {
      world.violate(.earlyEviction, "a pod that can run elsewhere is still on the lost \(nodes[0])")
    }
    var cut: Set = [nodes[0]]
    for _ in 0..<10 {
      let node = random.pick(nodes)
      if random.chance(0.5) {
        cut.formSymmetricDifference([node])
        partition(cut.sorted())
      } else if let process = random.chance(0.7) ? world.kubelets[node] : cluster.process(node) {
        world.story.note("fault: \(process.name) \(process.isRunning ? "stops" : "starts again")")
        if process.isRunning { process.kill() } else { process.restart() }
      }
      try cluster.advance(by: random.duration(seconds: 0.1...3))
    }
  }

  private func flap(_ node: String) throws {
    for _ in 0..<4 {
      partition([node])
      try cluster.advance(by: .milliseconds(1800))
      world.network.heal()
      try cluster.advance(by: .milliseconds(1200))
    }
    try expect(.silentNode, after: 1, silent: node, label: "avoided")
  }

  /// The first keeps its label outside the ring, so the second is a single loss among the rest.
  private func expireLease(of first: String, thenLose second: String) throws {
    powerOff([first])
    try expect(.silentNode, after: 3, silent: first, label: "lost")
    world.story.note("the Lease of \(first) expires")
    try world.setLease(of: first, isExpired: true)
    try expect(.silentNode, after: 2, silent: first, label: "lost")
    if world.nodes.count > 3 {
      powerOff([first, second])
      try expect(.silentNode, after: 3, silent: first, second, label: "lost")
    }
    try world.setLease(of: first, isExpired: false)
  }

  /// The node that joins has never heard the lost one, and may take the place of a witness.
  private func lose(_ node: String, whileJoining other: String) throws {
    guard world.nodes.count > 3 else { return }
    world.story.note("\(other) leaves the ring")
    try cluster.update(Node.self, other) { $0.metadata.annotations["tern.dev/watched"] = "false" }
    try expect(.witnesses, after: 2)
    powerOff([node])
    try cluster.advance(by: random.duration(seconds: 0.1...2.5))
    world.story.note("\(other) joins the ring")
    try cluster.update(Node.self, other) { $0.metadata.annotations["tern.dev/watched"] = nil }
    try expect(.silentNode, after: 3, silent: node, label: "lost")
  }

  /// The leader still reaches the API and renews its Lease, so only the early takeover can replace it.
  private func silenceLeader() throws {
    for candidate in world.candidates {
      candidate.restart()
      try cluster.advance(by: .milliseconds(300))
    }
    partition([world.nodes[0]])
    try expect(.silentNode, after: 3, silent: world.nodes[0], label: "avoided")
    let lease = cluster.get(Lease.self, SilenceWorld.lease)
    let (holder, changes) = (lease?.spec.holderIdentity ?? "nobody", lease?.spec.leaseTransitions ?? 0)
    if isCalm, changes != 1 || holder.hasPrefix(world.nodes[0] + "_") {
      world.violate(
        .silentNode, "\(holder) leads after \(changes) changes, where one standby should take over")
    }
    for candidate in world.candidates { candidate.kill() }
    if let lease { try cluster.delete(Lease.self, lease.name, in: lease.key.namespace) }
  }

  private func partition(_ side: [String]) {
    world.story.note("fault: \(side) and the other nodes cannot ping each other")
    world.network.drops = { sender, target in side.contains(sender) != side.contains(target) }
  }

  private func powerOff(_ nodes: [String]) {
    world.story.note("fault: the power of \(nodes) fails")
    for node in nodes {
      cluster.process(node)?.kill()
      world.kubelets[node]?.kill()
    }
    world.network.drops = { _, target in nodes.contains(target) }
  }

  private func expect(
    _ invariant: Invariant, after seconds: Double, silent: String..., label: String? = nil
  ) throws {
    try cluster.advance(by: .seconds(seconds))
    if isCalm, let problem = world.deviation(silent: silent, label: label) {
      world.violate(invariant, problem)
    }
  }

  /// In some incidents, gives each process one of the scenario's faults.
  private func disturbControlPlane() {
    let faults = Self.controlPlaneFaults.filter(scenario.faults.contains)
    isCalm = faults.isEmpty || random.chance(0.6)
    guard !isCalm else { return }
    for process in world.processes {
      let (fault, period) = (random.pick(faults), random.duration(seconds: 0.2...2))
      world.story.note("fault: \(fault.rawValue) at \(process.name)")
      injected[fault, default: 0] += 1
      switch fault {
      case .delay: process.network.maxDelay = .milliseconds(400)
      case .lostRequest: process.network.requestLoss = 0.2
      case .lostResponse: process.network.responseLoss = 0.3
      case .overload: process.network.refusal = 0.3
      case .staleWatch: process.delayWatches(by: period, for: .seconds(6))
      case .brokenWatch: process.breakWatches(for: period, relists: random.chance(0.5))
      case .outage: cluster.stopControlPlane(for: period)
      case .crash:
        cluster.schedule(after: period) { if process.isRunning, !process.isPaused { process.restart() } }
      default: preconditionFailure("\(fault) is no fault of the control plane")
      }
    }
  }

  private func heal() throws {
    world.story.note("all nodes are well again")
    world.network.heal()
    for process in world.processes + world.nodes.compactMap({ world.kubelets[$0] }) {
      if process.isRunning { process.resume() } else { process.restart() }
    }
    // The control plane's faults also meet the withdrawal of the reports.
    if !isCalm { try cluster.advance(by: .seconds(2)) }
  }

  private func awaitRest(hold: Duration = .zero) throws {
    for process in world.processes { process.network = Nemesis.healthyNetwork }
    // A new watch needs 2 s to know its neighbors. After faults, a cache may be 2 s behind, and a controller may
    // wait 5 s for a write that was lost.
    let quietPeriod: Duration = isCalm ? .seconds(3) : .seconds(8)
    let began = cluster.uptime
    for _ in 0..<(30 + hold.components.seconds) * 2 {
      try cluster.advance(by: .milliseconds(500))
      let lastWrite: Duration = max(began, world.lastWrite?.uptime ?? began)
      if cluster.uptime - lastWrite >= quietPeriod, world.leftover == nil { return }
    }
    guard let leftover = world.leftover else {
      return world.violate(.rest, "all nodes are well, but writes go on")
    }
    world.violate(.leftovers, leftover)
  }
}
