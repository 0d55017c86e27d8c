/// The actions that a dashboard has under `tern up`.
struct ClusterControls: Sendable {
  let processes: ProcessControl
  let load: LoadControl

  func view() -> ControlView {
    ControlView(processes: processes.view(), load: load.view())
  }

  /// Returns when the task is cancelled or the cluster is gone.
  func run() async {
    await processes.run()
    await load.shutdown()
  }
}
