internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeSchema
internal import KubeTypes

/// Injects faults at random times.
///
/// Invariant: no fault keeps a change from a leader for longer than a few seconds. `History.window` relies on that.
final class Nemesis {
  private static let watched = [
    Pod.resource, Pod.resource, Pod.resource, ReplicaSet.resource, Deployment.resource, Node.resource,
    Job.resource, StatefulSet.resource, PersistentVolume.resource, PersistentVolumeClaim.resource,
    PodDisruptionBudget.resource, EndpointSlice.resource, ConfigMap.resource, Lease.resource,
  ]

  private(set) var injected: [ClusterFault: Int] = [:]
  private let world: World
  private let faults: [ClusterFault]
  let machines: MachineNemesis
  private var remaining: Int
  private var random: SplitMix64
  private var nextOutage = Duration.zero
  /// The election whose leader is stopped after one of its next writes.
  private var ambush: (election: Election, until: Duration)?
  /// The uptime at which the last fault is over.
  private var busyUntil = Duration.zero

  init(_ world: World, _ scenario: Scenario) {
    self.world = world
    faults = ClusterFault.allCases.filter(scenario.faults.contains)
    remaining = scenario.maxFaults
    random = world.random.split()
    machines = MachineNemesis(world)
  }

  private var cluster: InMemoryCluster { world.cluster }

  func start() {
    for process in world.processes { process.network = Self.healthyNetwork }
    // Two series, so that the faults of machines do not thin out those of the control plane.
    scheduleNext(of: faults.filter { !$0.isLocal })
    scheduleNext(of: faults.filter(\.isLocal))
  }

  /// Returns how long the faults that are under way still take.
  func stop() -> Duration {
    let end = max(busyUntil, machines.busyUntil, world.managers.busyUntil, world.schedulers.busyUntil)
    return max(end - cluster.uptime, .zero) + .milliseconds(200)
  }

  static var healthyNetwork: NetworkConditions {
    var network = NetworkConditions()
    network.maxDelay = .milliseconds(5)
    return network
  }

  private func scheduleNext(of faults: [ClusterFault]) {
    guard !faults.isEmpty, remaining > 0 else { return }
    cluster.schedule(after: random.duration(seconds: 0...2)) { [unowned self] in
      guard !world.isCalm, remaining > 0 else { return }
      let fault = random.pick(faults)
      if cluster.isControlPlaneUp, let description = inject(fault) {
        world.story.note("fault: \(description)")
        injected[fault, default: 0] += 1
        remaining -= 1
      }
      scheduleNext(of: faults)
    }
  }

  /// Returns what it did, or nil if the fault is not possible now.
  private func inject(_ fault: ClusterFault) -> String? {
    let election = random.chance(0.7) ? world.managers : world.schedulers
    switch fault {
    case .delay: return degradeNetwork("has delays") { $0.maxDelay = .milliseconds($1 ? 400 : 5) }
    case .lostRequest: return degradeNetwork("loses requests") { $0.requestLoss = $1 ? 0.2 : 0 }
    case .lostResponse: return degradeNetwork("loses responses") { $0.responseLoss = $1 ? 0.3 : 0 }
    case .overload: return degradeNetwork("has requests refused") { $0.refusal = $1 ? 0.3 : 0 }
    case .conflict: return touchObjects()
    case .staleWatch, .brokenWatch: return disturbWatches(in: election, breaks: fault == .brokenWatch)
    case .crash, .handover, .pause:
      return election.isBusy || random.chance(0.3) ? nil : disrupt(election, by: fault)
    case .nodeDeath, .runtimeDelay, .runtimeError, .runtimeRestart, .kubeletRestart, .reboot, .clockStep,
      .processKill, .driverError, .driverHang, .driverRestart:
      return machines.inject(fault)
    case .outage: return stopControlPlane()
    case .ambush: return layAmbush(for: election)
    }
  }

  private func layAmbush(for election: Election) -> String {
    let resource = random.chance(0.5) ? Pod.resource : random.pick(Self.watched)
    let (delay, period) = (random.duration(seconds: 1...3), Duration.seconds(8))
    let watch = "watch of \(resource.resource) is \(delay.text) behind for \(period.text)"
    guard random.chance(0.6) else {
      let leader = election.holder
      leader.delayWatches(of: resource, by: delay, for: period)
      leader.network.responseLoss = 0.3
      after(period) { leader.network.responseLoss = 0 }
      return "\(leader.name) loses responses, and its \(watch)"
    }
    election.standby.delayWatches(of: resource, by: delay, for: period)
    ambush = (election, cluster.uptime + period)
    return "\(election.standby.name)'s \(watch), and the leader is about to stop"
  }

  func observe(_ record: RequestRecord) {
    guard let (election, until) = ambush, cluster.uptime < until, !record.changes.isEmpty,
      record.sender.process == election.holder.name, random.chance(0.25)
    else { return }
    ambush = nil
    cluster.schedule(after: .zero) { [unowned self] in
      guard !election.isBusy, !world.isCalm, cluster.isControlPlaneUp else { return }
      world.story.note("fault: \(disrupt(election, by: random.pick([.crash, .handover, .pause, .pause])))")
    }
  }

  private func degradeNetwork(
    _ description: String, _ set: @escaping (inout NetworkConditions, _ isOn: Bool) -> Void
  ) -> String? {
    let manager = world.managers.holder
    let process = random.pick([
      manager, manager, world.schedulers.holder, random.pick(world.machines.processes),
    ])
    let period = random.duration(seconds: 2...10)
    set(&process.network, true)
    after(period) { set(&process.network, false) }
    return "\(process.name) \(description) for \(period.text)"
  }

  private func disturbWatches(in election: Election, breaks: Bool) -> String {
    let process = random.chance(0.7) ? election.holder : random.pick(election.replicas)
    let resource = random.chance(0.2) ? nil : random.pick(Self.watched)
    let watches = "\(process.name)'s watch of \(resource?.resource ?? "everything")"
    let delay = random.duration(seconds: 0.3...3)
    if breaks {
      let relists = random.chance(0.6)
      process.breakWatches(of: resource, for: delay, relists: relists)
      return "\(watches) breaks for \(delay.text), and \(relists ? "relists" : "resumes")"
    }
    let period = random.duration(seconds: 3...15)
    process.delayWatches(of: resource, by: delay, for: period)
    return "\(watches) is \(delay.text) behind for \(period.text)"
  }

  private func disrupt(_ election: Election, by fault: ClusterFault) -> String {
    let (leader, period) = (election.holder.name, random.duration(seconds: 0.2...6))
    if fault == .pause {
      election.pauseLeader(for: period, overlap: random.duration(seconds: 0...1.5))
      return "\(leader) is paused for \(period.text)"
    }
    if fault == .crash, random.chance(0.2) {
      election.killStandby(for: period)
      return "the standby of \(leader) is killed for \(period.text)"
    }
    election.killLeader(for: period, releasesLease: fault == .handover)
    return "\(leader) \(fault == .handover ? "shuts down" : "is killed") for \(period.text)"
  }

  private func touchObjects() -> String? {
    let patch = "metadata: {annotations: {touched: '\(cluster.uptime.text)'}}"
    func touch<Object: ResourceView>(_ type: Object.Type) {
      guard random.chance(0.4), let object = random.any(of: cluster.list(type)) else { return }
      _ = try? cluster.patch(type, object.name, in: object.namespace, patch)
    }
    touch(Pod.self)
    touch(ReplicaSet.self)
    touch(StatefulSet.self)
    touch(Job.self)
    touch(Node.self)
    touch(PersistentVolumeClaim.self)
    touch(PodDisruptionBudget.self)
    return "somebody annotates objects"
  }

  private func stopControlPlane() -> String? {
    guard cluster.uptime >= nextOutage, !world.managers.isBusy, !world.schedulers.isBusy, random.chance(0.5)
    else { return nil }
    let period = random.duration(seconds: random.chance(0.6) ? 0.5...6 : 20...40)
    nextOutage = cluster.uptime + period + .seconds(20)
    world.stopControlPlane(for: period)
    after(period) { [unowned self] in world.story.note("the control plane is back") }
    // Without leader election a component stays active throughout.
    if random.chance(0.6) {
      for election in [world.managers, world.schedulers] {
        election.interrupt(for: period, changesLeader: random.chance(0.5))
      }
    }
    return "the control plane is down for \(period.text)"
  }

  private func after(_ delay: Duration, _ action: @escaping () -> Void) {
    busyUntil = max(busyUntil, cluster.uptime + delay)
    cluster.schedule(after: delay, action)
  }
}
