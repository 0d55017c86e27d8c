internal import Bytes
internal import InMemoryCluster
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SimulatedNodes
internal import VolumeManager

/// How a machine's CSI driver behaves.
struct DriverConditions {
  var isRegistered = true
  var failureRate = 0.0
  var hangs = false
}

/// The volume manager of one kubelet process, with what the actor `NodeVolumes` does around it.
final class VolumeConnection {
  /// Far shorter than the real one, so that a run sees it.
  private static let timeout = Duration.seconds(4)

  private unowned let machine: SimulatedMachine
  private var manager: VolumeManager
  private var wakeTime: Duration?
  private var lastNodeDelivery = Duration.zero
  /// Nil before the kubelet has started, and after it has died.
  private var deliver: ((Kubelet.Input) -> Void)?

  init(_ machine: SimulatedMachine) {
    self.machine = machine
    manager = VolumeManager(found: Array(machine.driver.records))
  }

  var held: [String] { manager.heldVolumes }

  func open(deliver: @escaping (Kubelet.Input) -> Void) {
    self.deliver = deliver
    observe(machine.cluster.get(Node.self, ObjectKey(name: machine.name)))
    observeDriver()
  }

  func close() { deliver = nil }

  func observe(_ node: Node?) {
    lastNodeDelivery = max(lastNodeDelivery, machine.cluster.uptime + machine.conditions.maxDelay)
    after(lastNodeDelivery - machine.cluster.uptime) { $0.observe(node) }
  }

  func observeDriver() {
    after(.milliseconds(300)) { [machine] in
      let driver = VolumeDriver([.staging], spec: CSIDriverSpec())
      $0.observe(driver: SimulatedDriver.name, machine.driverConditions.isRegistered ? driver : nil)
    }
  }

  /// Does the part of a call that `PodEnvironment` passes on to the manager.
  func prepare(_ call: RuntimeCall) -> VolumeProgress {
    switch call.operation {
    case .setUpVolumes:
      let uses = Self.uses(of: call.pod, in: machine.cluster)
      for use in uses { manager.request(use) }
      advance()
      return uses.map(manager.progress).first { $0 != .done } ?? .done
    case .tearDownVolumes, .removeSandboxes:
      manager.release(podUID: call.podUID)
      advance()
      return manager.progress(ofReleasing: call.podUID)
    default: return .done
    }
  }

  static func uses(of pod: Pod, in cluster: InMemoryCluster) -> [VolumeUse] {
    pod.claimNames.map { ObjectKey(namespace: pod.namespace, name: $0) }.compactMap { key in
      cluster.get(PersistentVolumeClaim.self, key)
        .flatMap { cluster.get(PersistentVolume.self, ObjectKey(name: $0.spec.volumeName)) }
        .flatMap { VolumeUse($0, claim: key, isReadOnly: false, for: pod) }
    }
  }

  private func advance() {
    let now = machine.cluster.uptime
    let plan = manager.plan(at: now)
    precondition(manager.agreesWithFullScan(at: now), "the volume manager has lost track of a volume")
    if !plan.holds.isEmpty { deliver?(.volumeHolds(plan.holds)) }
    for call in plan.calls { carryOut(call) }
    if let time = plan.wakeTime, exchange(&wakeTime, with: time) != time { after(time - now) { _ in } }
  }

  private func carryOut(_ call: VolumeCall) {
    func finish(after delay: Duration, _ failure: VolumeCall.Failure?) {
      after(delay) { [machine] in
        machine.driver.updateRecords(after: call, failure)
        $0.finish(call, failure, at: machine.cluster.uptime)
      }
    }
    let conditions = machine.driverConditions
    let delay =
      conditions.hangs ? machine.random.duration(seconds: 2...8) : machine.random.duration(seconds: 0...0.5)
    guard isAttached(for: call) else { return finish(after: delay, .init("not attached", isFinal: true)) }
    guard machine.driver.begin(call) else { return finish(after: delay, .init("aborted", isFinal: false)) }
    var (failure, takesEffect): (VolumeCall.Failure?, Bool) = (nil, true)
    if machine.random.chance(conditions.failureRate) {
      let isFinal = machine.random.chance(0.3)
      (failure, takesEffect) = (
        .init("an injected error", isFinal: isFinal), !isFinal && machine.random.chance(0.6)
      )
    }
    // The driver goes on, whatever happens to its caller.
    machine.cluster.schedule(after: delay) { [machine, boots = machine.boots, takesEffect] in
      if machine.boots == boots { machine.endVolumeCall(call, takesEffect: takesEffect) }
    }
    finish(
      after: min(delay, Self.timeout), delay > Self.timeout ? .init("timed out", isFinal: false) : failure)
  }

  private func isAttached(for call: VolumeCall) -> Bool {
    switch call.action {
    case .stage(let use), .publish(let use):
      let key = ObjectKey(name: use.record.attachmentName(on: machine.name))
      return machine.cluster.get(VolumeAttachment.self, key)?.status.attached == true
    default: return true
    }
  }

  private func after(_ delay: Duration, _ change: @escaping (inout VolumeManager) -> Void) {
    machine.cluster.schedule(after: delay) { [self] in
      guard deliver != nil else { return }
      change(&manager)
      advance()
    }
  }
}
