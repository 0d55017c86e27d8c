import ArgumentParser
import CommandSupport
import LocalCluster
import MachineState
import StoreAdministration
import StoreCommands

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the status of a cluster's members, API servers and nodes.",
    discussion: """
      The member list comes from the leader, if there is one. API servers are shown if their \
      credentials are in the data directory and --endpoints is not set. With a [nodes] section, so are the \
      schedulers, the controller managers, the cloud controller managers and the nodes. The last line is \
      the address of the dashboard, if `tern up` has started one.

      On a master of `tern init` or `tern join`, it shows that cluster unless ./cluster.conf exists. That needs root.

      \(StatusArguments.exitHelp)
      """)

  @OptionGroup var arguments: StatusArguments

  func run() async throws {
    let (target, timeout) = (arguments.target, arguments.requestTimeout)
    let report: StatusReport
    if target.endpoints != nil {
      report = try await arguments.reportOfStore()
    } else if target.cluster.meansThisMachine {
      report = try await ClusterStatus.report(
        ofMaster: MachineLayout(), store: target.find(timeout: timeout), timeout: timeout)
    } else {
      report = try await ClusterStatus.report(
        of: target.selection, store: target.find(timeout: timeout), timeout: timeout)
    }
    try arguments.finish(with: report)
  }
}
