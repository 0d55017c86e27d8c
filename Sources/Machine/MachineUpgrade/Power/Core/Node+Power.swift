internal import HostNetworking
internal import KubeObject
package import KubeTypes

extension Node {
  /// Nil if its machine has only run releases without `tern reboot`.
  package var powerReport: PowerReport? { annotations[PowerKey.report].flatMap(PowerReport.init(_:)) }

  package var powerRequest: PowerRequest? { annotations[PowerKey.request].flatMap(PowerRequest.init(_:)) }

  /// Whether the Node's status is of that boot, and says that it is ready.
  package func isReady(inBoot boot: String) -> Bool {
    isReady && status.nodeInfo.bootID == boot
  }

  /// Whether it is to switch itself off in this turn, and still needs the API for that.
  package func isStopping(in turn: PowerRequest.Turn) -> Bool {
    guard let request = powerRequest, case .powerOff(turn, _) = request.action, let report = powerReport
    else { return false }
    return request.boot == report.boot && report.progress != .stopped && report.failure == nil
      && !isOutOfContact
  }
}
