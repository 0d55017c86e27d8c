import ArgumentParser
import CBuildInfo
import CommandSupport
import MachineMaintenance
import MachineService
import MachineState

struct MachineCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "machine",
    abstract: "Run all roles of this machine. The unit tern.service does this.",
    discussion: """
      It reads /etc/tern/machine.yaml, which `tern init` and `tern join` write, and needs root. On a master it \
      runs the member, the API server, the balancer, the scheduler and the managers as the user tern. On every \
      machine it runs `tern node`. A role that exits is started again, and the others are not disturbed.

      On SIGTERM it stops the roles in order. Containers keep running, but the pods are evicted if it stays \
      stopped for about six minutes.
      """)

  @OptionGroup var log: LoggingOptions

  func run() async throws {
    let machine = try OwnerFiles.machine(logger: log.logger(name: "machine"))
    let completion = Task { await RebootCompletion.run(on: machine) }
    defer { completion.cancel() }
    try await MachineProcess.run(
      machine, version: TernVersion.text(commit: String(cString: tern_build_commit())))
  }
}
