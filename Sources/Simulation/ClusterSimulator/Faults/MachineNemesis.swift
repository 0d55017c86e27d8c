internal import Bytes
internal import InMemoryCluster
internal import Kubelet
internal import SimulatedNodes

/// Injects the faults of machines, at the times that `Nemesis` chooses.
final class MachineNemesis {
  /// The uptime at which the last fault is over.
  private(set) var busyUntil = Duration.zero
  private let world: World
  private var random: SplitMix64
  /// By the machine's name, a fault that waits for one of its next calls. A fault at a random time rarely falls
  /// between a call's effect and its result.
  private var targeted: [String: ClusterFault] = [:]

  init(_ world: World) {
    self.world = world
    random = world.random.split()
  }

  /// Returns what it did, or nil if the fault is not possible now.
  func inject(_ fault: ClusterFault) -> String? {
    let machine = random.pick(world.machines.all)
    switch fault {
    case .runtimeDelay:
      let delay = random.duration(seconds: 0.2...2)
      return degrade(machine, "is slow") { $0.maxDelay = $1 ? delay : RuntimeConditions().maxDelay }
    case .runtimeError:
      return degrade(machine, "fails calls") { $0.failureRate = $1 ? 0.2 : 0 }
    case .driverError, .driverHang, .driverRestart:
      return degradeDriver(of: machine, by: fault)
    case .clockStep:
      // A clock that is far ahead delays `minReadySeconds` by as much, here and upstream.
      machine.clockOffsetSeconds = random.pick([0, 0, -7200, -90, -3, 3, 60])
      return "the clock of \(machine.name) is set to \(machine.clockOffsetSeconds) s from the true time"
    case .processKill:
      return killProcess(on: machine)
    case .runtimeRestart, .kubeletRestart, .reboot:
      guard random.chance(fault == .reboot ? 0.4 : 0.7) else { return nil }
      guard random.chance(0.5) else { return interrupt(machine, by: fault) }
      targeted[machine.name] = fault
      return "\(fault.rawValue) of \(machine.name) waits for a call"
    default:
      return random.chance(0.4) ? interrupt(machine, by: fault) : nil
    }
  }

  func observe(_ event: MachineEvent, on machine: SimulatedMachine) {
    guard let fault = targeted[machine.name] else { return }
    switch event {
    case .submitted(let call), .performed(let call, _):
      guard call.operation.changesState, random.chance(0.15) else { return }
    default: return
    }
    targeted[machine.name] = nil
    world.cluster.schedule(after: .zero) { [unowned self] in
      guard !world.isCalm, let description = interrupt(machine, by: fault) else { return }
      world.story.note("fault: \(description)")
    }
  }

  private func interrupt(_ machine: SimulatedMachine, by fault: ClusterFault) -> String? {
    if fault == .runtimeRestart {
      guard machine.isRuntimeUp else { return nil }
      let period = random.duration(seconds: random.chance(0.9) ? 0.1...6 : 30...40)
      machine.stopRuntime()
      after(period, on: machine, "the runtime of \(machine.name) is back") { machine.startRuntime() }
      return "the runtime of \(machine.name) is down for \(period.text)"
    }
    guard machine.process.isRunning, world.machines.processes.count(where: \.isRunning) > 1 else {
      return nil
    }
    let period = random.duration(seconds: fault == .nodeDeath ? 2...60 : fault == .reboot ? 1...15 : 0...3)
    after(period, on: machine, "the kubelet of \(machine.name) is back") { machine.startKubelet() }
    guard fault == .reboot else {
      machine.stopKubelet()
      return "the kubelet of \(machine.name) is down for \(period.text)"
    }
    let losesState = random.chance(0.4)
    machine.powerOff(losesState: losesState)
    return "\(machine.name) has no power for \(period.text)"
      + (losesState ? ", and loses its runtime's state" : "")
  }

  private func degrade(
    _ machine: SimulatedMachine, _ description: String,
    _ set: @escaping (inout RuntimeConditions, _ isOn: Bool) -> Void
  ) -> String {
    let period = random.duration(seconds: 3...15)
    set(&machine.conditions, true)
    after(period, on: machine, nil) { set(&machine.conditions, false) }
    return "the runtime of \(machine.name) \(description) for \(period.text)"
  }

  private func degradeDriver(of machine: SimulatedMachine, by fault: ClusterFault) -> String {
    let period = random.duration(seconds: 3...15)
    func set(_ isOn: Bool) {
      switch fault {
      case .driverError: machine.driverConditions.failureRate = isOn ? 0.7 : 0
      case .driverHang: machine.driverConditions.hangs = isOn
      default: machine.driverConditions.isRegistered = !isOn
      }
    }
    set(true)
    after(period, on: machine, nil) { set(false) }
    return "\(fault.rawValue) on \(machine.name) for \(period.text)"
  }

  private func killProcess(on machine: SimulatedMachine) -> String? {
    guard random.chance(0.6), let pod = random.any(of: machine.runtime.inventory) else { return nil }
    if random.chance(0.4), pod.state.sandbox?.isReady == true {
      machine.killSandbox(of: pod.uid)
      return "the sandbox of \(pod.name) is killed"
    }
    guard let container = random.any(of: pod.state.containers.filter(\.isRunning)) else { return nil }
    machine.killContainer(container.id, of: pod.uid)
    return "container \(container.name) of \(pod.name) is killed"
  }

  private func after(
    _ delay: Duration, on machine: SimulatedMachine, _ note: String?, _ action: @escaping () -> Void
  ) {
    busyUntil = max(busyUntil, world.cluster.uptime + delay)
    world.cluster.schedule(after: delay) { [unowned world] in
      // It may have been switched off for good meanwhile.
      guard world.machines.machine(named: machine.name) != nil else { return }
      if let note { world.story.note(note) }
      action()
    }
  }
}
