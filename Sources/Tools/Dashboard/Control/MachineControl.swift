import ClusterControl
import Host
import StoreConfiguration
import Synchronization

/// Takes all processes of a master away at once, and measures how long API writes then take to resume.
final class MachineControl: Sendable {
  private struct State {
    /// The master that is about to be taken away, while the writers connect.
    var leaving: String?
    var outages: [ControlView.Outage] = []
    var measurements: [Task<Void, Never>] = []
  }

  private static let outagesKept = 16

  private let machines: [MasterMachine]
  private let processes: ProcessControl
  private let layer: (any DashboardLayer)?
  private let state = Mutex(State())

  init(_ list: ProcessList, processes: ProcessControl, layer: (any DashboardLayer)?) {
    machines = MasterMachine.all(in: list)
    self.processes = processes
    self.layer = layer
  }

  var outages: [ControlView.Outage] { state.withLock { $0.outages } }

  func view(of processes: [ControlView.Process]) -> [ControlView.Machine] {
    let leaving = state.withLock { $0.leaving }
    return machines.map { machine in
      let names = machine.entries.map(\.name)
      let isPresent = processes.contains { names.contains($0.name) && $0.state == .running }
      return ControlView.Machine(
        name: machine.name, processes: names,
        state: machine.name == leaving ? .leaving : isPresent ? .present : .away)
    }
  }

  func perform(_ action: MachineAction, on name: String) throws(Refusal) {
    let current = processes.view()
    guard let index = machines.firstIndex(where: { $0.name == name }) else {
      throw Refusal(404, "\(ProgramName.quoting("up")) has no master of this name.")
    }
    let machine = machines[index]
    let isAway = view(of: current)[index].state == .away
    let serving = current.filter { $0.kind == .apiserver && $0.state == .running }.map(\.name)
    // The writers are spread over this API server and the others, if both run.
    let victim = machine.apiServer.flatMap {
      serving.count > 1 && serving.contains($0.name) ? $0.addresses.first : nil
    }
    try state.withLock { state throws(Refusal) in
      if let leaving = state.leaving {
        throw Refusal(409, "The machine of \(leaving) is being taken away. Try again in a moment.")
      }
      guard action == .takeAway else { return processes.bringBack(machine) }
      guard !isAway else { throw Refusal(409, "The machine of \(name) is away already.") }
      guard let layer else { return processes.takeAway(machine) }
      state.leaving = name
      state.measurements.append(Task { await self.measure(machine, victim: victim, layer) })
      if state.measurements.count > Self.outagesKept { state.measurements.removeFirst().cancel() }
    }
  }

  /// No master is taken away after this.
  func shutdown() {
    for task in state.withLock({ $0.measurements }) { task.cancel() }
  }

  private func measure(_ machine: MasterMachine, victim: Address?, _ layer: any DashboardLayer) async {
    var began: Int64 = 0
    await layer.measureOutage(victim: victim) {
      began = Clocks.unixMilliseconds
      processes.takeAway(machine)
      let outage = ControlView.Outage(machine: machine.name, takenAway: began)
      state.withLock {
        $0.leaving = nil
        $0.outages = $0.outages.suffix(Self.outagesKept - 1) + [outage]
      }
    } report: { outcome in
      state.withLock { state in
        guard let index = state.outages.lastIndex(where: { $0.takenAway == began }) else { return }
        switch outcome {
        case .resumed(let gap): state.outages[index].apiWrites = began + Int64(gap / .milliseconds(1))
        case .problem(let text): state.outages[index].problem = text
        }
      }
    }
  }
}
