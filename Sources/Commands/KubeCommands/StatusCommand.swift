import ArgumentParser
import CommandSupport
import EtcdClient
import LocalCluster
import MachineState
import NIOCore
import StoreAdministration

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the status of a cluster's members, API servers and nodes.",
    discussion: """
      The member list comes from the first endpoint that responds. API servers are shown if their \
      credentials are in the data directory and --endpoints is not set. With a [nodes] section, so are the \
      schedulers, the controller managers, the cloud controller managers and the nodes. The last line is \
      the address of the dashboard, if `tern up` has started one.

      On a master of `tern init` or `tern join`, it shows that cluster unless ./cluster.conf exists. That needs root.

      Exits with 0 if a majority of the members responds and agrees on a leader, and with 1 if there is no \
      quorum.

      \(DurationArgument.help)
      """)

  @OptionGroup var target: TargetOptions

  @Option(help: ArgumentHelp("Timeout for each request to a member or an API server.", valueName: "duration"))
  var timeout: DurationArgument = 2

  @Option(help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    guard timeout.seconds > 0, timeout.seconds < 1e6 else {
      throw ValidationError("--timeout must be greater than 0 and less than 1000000")
    }
    if let endpoints = target.endpoints {
      do { _ = try Endpoint.list(parsing: endpoints) } catch { throw ValidationError(error.description) }
    }
  }

  func run() async throws {
    let timeout = TimeAmount.nanoseconds(Int64(timeout.seconds * 1e9))
    let report: StatusReport
    if target.endpoints != nil {
      report = StatusReport(await ClusterSurvey.take(try target.access(), timeout: timeout))
    } else if target.cluster.meansThisMachine {
      report = try await ClusterStatus.report(
        ofMaster: MachineLayout(), store: target.access(), timeout: timeout)
    } else {
      report = try await ClusterStatus.report(
        of: target.selection, store: target.localAccess(), timeout: timeout)
    }
    try output.print(report, text: report.text())
    guard report.hasQuorum else { throw ExitCode.failure }
  }
}
