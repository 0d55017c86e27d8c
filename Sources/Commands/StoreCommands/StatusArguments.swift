package import ArgumentParser
import ClusterControl
package import CommandSupport
import EtcdClient
package import NIOCore
package import StoreAdministration
import StoreConfiguration

/// The flags of `tern status`, which `tern-masters status` has too.
package struct StatusArguments: ParsableArguments {
  package static let exitHelp = """
    Exits with 0 if a majority of the voters is ready and agrees on a leader, and no alarm restricts writes, and \
    with 1 otherwise. Exits with 74 if this machine does not let the user connect to them.

    \(DurationArgument.help)
    """

  @OptionGroup package var target: TargetOptions

  @Option(help: ArgumentHelp("Timeout for each request to a member or an API server.", valueName: "duration"))
  var timeout: DurationArgument = 2

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  package init() {}

  package var requestTimeout: TimeAmount { .nanoseconds(Int64(timeout.seconds * 1e9)) }

  package func validate() throws {
    guard timeout.seconds > 0, timeout.seconds < 1e6 else {
      throw ValidationError("--timeout must be greater than 0 and less than 1000000")
    }
  }

  /// Asks the members alone.
  package func reportOfStore() async throws -> StatusReport {
    let isLocal = target.endpoints == nil && !target.cluster.meansThisMachine
    let store = try await target.find(timeout: requestTimeout)
    var report = StatusReport(await ClusterSurvey.take(store, timeout: requestTimeout))
    if isLocal {
      let directory = target.selection.dataDirectory(of: try target.selection.load())
      report.dashboard = DashboardDirectory(dataDirectory: directory).url
    }
    return report
  }

  /// Prints the report, and fails unless the store accepts writes.
  package func finish(with report: StatusReport) throws {
    try output.print(report, text: report.text())
    guard report.acceptsWrites else { throw ExitCode.failure }
  }
}
