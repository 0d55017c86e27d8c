import APIServer
import ArgumentParser
import Configuration
import EtcdClient
import NIOCore

struct StatusCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Show the members of a cluster, asked from any one of them, and its API servers.",
    discussion: """
      Exit codes: 0 when a majority of the members answers and agrees on a leader, 1 when there is no quorum.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(
    help: ArgumentHelp(
      "Members to ask first, as host:port,… instead of those in the file.", valueName: "list"))
  var endpoints: String?

  @Option(help: ArgumentHelp("How long a member may take to answer.", valueName: "seconds"))
  var timeout = 2.0

  @Option(help: "text or json; json goes to standard output as one object.")
  var output = OutputFormat.text

  func validate() throws {
    guard timeout > 0, timeout < 1e6 else { throw ValidationError("--timeout must be more than 0") }
    if let endpoints {
      do { _ = try Endpoint.list(parsing: endpoints) } catch { throw ValidationError(error.description) }
    }
  }

  func run() async throws {
    let configuration = endpoints == nil ? try cluster.load() : nil
    let list =
      try endpoints.map(Endpoint.list(parsing:))
      ?? configuration?.members.map { Endpoint(host: $0.client.host, port: $0.client.port) } ?? []
    let survey = await ClusterSurvey.take(endpoints: list, timeout: .nanoseconds(Int64(timeout * 1e9)))
    var report = StatusReport(survey)
    if let configuration { report.apiServers = await apiServers(configuration) }
    switch output {
    case .text: print(report.text())
    case .json: try print(JSONText.encode(report))
    }
    guard report.hasQuorum else { throw ExitCode.failure }
  }

  private func apiServers(_ configuration: ClusterConfiguration) async -> [StatusReport.APIServer]? {
    let credentials = ClusterCredentials(
      directory: cluster.dataDirectory(of: configuration) + "/kubernetes")
    guard let replicas = configuration.kubernetes?.replicas,
      let probe = try? ReplicaProbe(credentials: credentials)
    else { return nil }
    var servers: [StatusReport.APIServer] = []
    for address in replicas {
      let sample = await probe.sample(host: address.host, port: address.port)
      let state = sample.map { $0.isReady ? "ready" : "not ready" } ?? "unreachable"
      servers.append(
        .init(
          endpoint: "\(address)", state: state, watches: sample?.watches, memory: sample?.residentBytes))
    }
    return servers
  }
}
