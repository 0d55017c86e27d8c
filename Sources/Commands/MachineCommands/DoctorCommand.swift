import ArgumentParser
import CBuildInfo
import CommandSupport
import ComponentSupport
import Doctor
import Glibc
import Host
import KubeClient
import KubeObject
import Logging
import MachineIdentity
import MachineService
import MachineState

struct DoctorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor",
    abstract: "Check this machine and its cluster, and say how to cure what is wrong.",
    discussion: """
      It checks the runtime, the kernel, disks, ports, firewalls, the paths to the other machines, clocks, \
      certificates, the service, the nodes and their versions, and on a master also the quorum, alarms, backups \
      and snapshots. It changes nothing, and needs root. It contacts only the cluster's machines, but a master \
      without a quorum also searches its link for masters that have moved.

      On a machine that belongs to no cluster, it runs the checks of `tern init` or, with --node, of `tern join`.

      Exits with 1 if there is an error, and with 0 if there are only warnings.
      """)

  @Flag(help: "Check a machine that has not joined for being a node, and not a master.")
  var node = false

  @Option(
    help: ArgumentHelp(
      "Comma-separated API servers that a machine that has not joined should reach.", valueName: "urls"))
  var servers: String?

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON is one object on standard output.", valueName: "format"))
  var output = OutputFormat.text

  @Option(
    defaultAsFlag: "tern-bundle.txt",
    help: ArgumentHelp(
      "Write the findings, settings and recent log to a new file for a bug report, without keys, tokens or "
        + "Secrets. Exits with 0 once it is written.", valueName: "file"), completion: .file())
  var bundle: String? = nil

  func run() async throws {
    let servers = try servers.map { try JoinFlags.servers($0, flag: "--servers") } ?? []
    guard geteuid() == 0 else { throw CommandFailure("the checks need root. Use sudo.", status: .unreadable) }
    if let bundle { return try await writeBundle(to: bundle, servers: servers) }
    let diagnosis = Diagnosis(try await findings(servers: servers))
    try output.print(diagnosis, text: diagnosis.text)
    guard diagnosis.errors == 0 else { throw ExitCode.failure }
  }

  private func writeBundle(to path: String, servers: [ServerAddress]) async throws {
    var result: Result<[Finding], CommandFailure>
    do { result = .success(try await findings(servers: servers)) } catch let error as CommandFailure {
      result = .failure(error)
    }
    let text = await SupportBundle.text(
      version: TernVersion.text(commit: String(cString: tern_build_commit())), findings: result,
      layout: MachineLayout())
    try SupportBundle.write(text, to: path)
    try output.print(
      ["bundle": path], text: "Wrote \(path). It has names and addresses, so read it before you pass it on.")
  }

  private func findings(servers: [ServerAddress]) async throws -> [Finding] {
    let layout = MachineLayout()
    if let (configuration, mistake) = try OwnerFiles.configuration(layout) {
      guard !node, servers.isEmpty else {
        throw ValidationError("this machine has joined a cluster, so --node and --servers do not apply")
      }
      // The findings say what the clients would log.
      let logger = Logger(label: "tern.doctor") { _ in SwiftLogNoOpLogHandler() }
      let machine = Machine(layout: layout, configuration: configuration, logger: logger)
      return await Examination.run(machine)
        + ConfigurationCheck.findings(on: machine, mistake: mistake, check: RoleFlags.problem)
    }
    let toward = servers.lazy.compactMap { MachineIdentity.address(toward: $0.host) }.first
    guard let address = toward ?? MachineIdentity.defaultAddress else {
      throw CommandFailure(
        "this machine has no default route to tell its address. Add one, or give --servers.")
    }
    let name = MachineIdentity.hostName.lowercased()
    let new = ClusterSettings(name: name, masters: [.init(name: name, address: address)])
    return await Preflight.run(
      MachineConfiguration(kind: node ? .node : .master, name: name, address: address), layout: layout,
      settings: node || !servers.isEmpty ? nil : new, servers: servers)
  }
}
