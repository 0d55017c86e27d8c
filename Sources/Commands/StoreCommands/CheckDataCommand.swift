import ArgumentParser
import CommandSupport
import MasterProcess

struct CheckDataCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "data",
    abstract: "Verify the integrity of the data of stopped members.",
    discussion: """
      Reads the WAL and keyspace of each member that has a data directory on this machine, and does not \
      modify them. Running members verify their own data periodically (check-interval in cluster.conf).

      Exits with 1 if data is corrupt (standard error has the details), with 74 if it could not be read, and \
      with 75 if a member is running.
      """)

  @OptionGroup var cluster: ClusterOptions

  @Option(help: ArgumentHelp("Verify only this member.", valueName: "member"))
  var name: String?

  @Option(
    help: ArgumentHelp("Verify this data directory, which the parent has locked.", visibility: .private))
  var heldDirectory: String?

  @Option(help: ArgumentHelp("Verify this snapshot, and print its index and term.", visibility: .private))
  var snapshot: String?

  @Option(help: ArgumentHelp("Verify this snapshot file, and print its summary.", visibility: .private))
  var backup: String?

  @Option(help: ArgumentHelp("Exit when this parent process exits.", visibility: .private))
  var forProcess: Int32?

  func run() throws {
    if let forProcess { try OfflineCheck.exitWithParent(forProcess) }
    if let snapshot {
      try OfflineCheck.verify(snapshot: snapshot)
    } else if let backup {
      try OfflineCheck.verify(backup: backup)
    } else if let heldDirectory {
      try OfflineCheck.verify(lockedDirectory: heldDirectory)
    } else {
      try OfflineCheck.verify(cluster: cluster.selection, member: name)
    }
  }
}
