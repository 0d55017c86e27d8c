import ClusterControl
import FailoverTest

/// The actions that a dashboard has under `tern up`.
struct ClusterControls: Sendable {
  let processes: ProcessControl
  let machines: MachineControl
  let load: WriteLoad
  let layer: (any DashboardLayer)?

  func view() -> ControlView {
    let processes = processes.view()
    return ControlView(
      processes: processes, machines: machines.view(of: processes), outages: machines.outages,
      nodeLoss: layer?.nodeLoss ?? NodeLoss(), load: ControlView.Load(load.status))
  }

  func loseNode() throws(Refusal) {
    guard let layer else { throw Refusal(409, "Losing a node needs real nodes, and this cluster has none.") }
    try layer.loseNode()
  }

  /// Returns when the task is cancelled or the cluster is gone.
  func run() async {
    await processes.run()
    machines.shutdown()
    await load.shutdown()
    await layer?.shutdown()
  }
}
