import ArgumentParser
import Host
import KubeObject
import MachineBackup
import MachineSetup
import MachineState

struct BackupRestoreCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract: "Rebuild a cluster from a backup, with this machine as its first master.",
    discussion: """
      Run it as root on a machine that belongs to no cluster. It is the same as `tern init --restore`, and refuses \
      while a master of the cluster responds. To take existing masters back in time, use `tern recover --snapshot`.
      """)

  static let trialHelp: ArgumentHelp = """
    Restore a copy that is safe beside the running cluster. It has its own CAs, takes none of the original's \
    addresses or nodes, and runs no pods until you allow them.
    """

  @Argument(help: "A file of `tern backup save`, or an archive's URL.", completion: .file())
  var backup: String

  @Flag(help: trialHelp)
  var trial = false

  @Option(
    help: ArgumentHelp("The API's floating address, instead of the backup's.", valueName: "address"),
    transform: SetupOptions.address)
  var address: IPAddress?

  @Option(
    help: ArgumentHelp("Your load balancer for the API, instead of the backup's.", valueName: "host:port"))
  var endpoint: String?

  @Option(help: ArgumentHelp("Addresses for LoadBalancers, instead of the backup's.", valueName: "ranges"))
  var loadBalancerPool: String?

  @OptionGroup var access: BackupSourceOptions
  @OptionGroup var options: SetupOptions

  func validate() throws { try access.check(backup, givenBy: "a backup") }

  func run() async throws {
    var choice = SettingsChoice()
    choice.externalEndpoint = try endpoint.map(InitCommand.externalEndpoint)
    (choice.floatingAddress, choice.loadBalancerPool) = (address, loadBalancerPool)
    try await options.restore(access.source(backup), choice, isTrial: trial)
  }
}

extension SetupOptions {
  func restore(_ source: BackupSource, _ choice: SettingsChoice, isTrial: Bool) async throws {
    if isTrial, choice.loadBalancerPool != nil || choice.externalEndpoint != nil {
      throw ValidationError(
        "a trial takes no --load-balancer-pool or --endpoint, which its original may be using")
    }
    try await source.withFile(on: MachineLayout()) {
      try await run(.restore(choice, file: $0, passphrase: $1, isTrial: isTrial))
    }
  }
}
