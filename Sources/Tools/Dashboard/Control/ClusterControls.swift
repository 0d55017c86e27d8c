/// The actions that a dashboard has under `tern up`.
struct ClusterControls: Sendable {
  let processes: ProcessControl
  let machines: MachineControl
  let nodes: NodeControl
  let load: LoadControl

  func view() -> ControlView {
    let processes = processes.view()
    return ControlView(
      processes: processes, machines: machines.view(of: processes), outages: machines.outages,
      nodeLoss: nodes.view, load: load.view())
  }

  /// Returns when the task is cancelled or the cluster is gone.
  func run() async {
    await processes.run()
    machines.shutdown()
    await load.shutdown()
    await nodes.shutdown()
  }
}
