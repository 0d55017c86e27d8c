import ArgumentParser
import ClusterControl
import CommandSupport
import EtcdFlags
import Snapshots
import StoreConfiguration

struct SnapshotCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot",
    abstract: "Back up the store to a file, or restore a cluster from one.",
    discussion: "For snapshots on a schedule, add a [snapshots] section to cluster.conf.",
    subcommands: [
      SnapshotSaveCommand.self, SnapshotStatusCommand.self, SnapshotRestoreCommand.self,
      SnapshotArchiveCommand.self, SnapshotListCommand.self, SnapshotFetchCommand.self,
    ])
}

struct SnapshotStatusCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Verify a snapshot file and show what it contains.",
    discussion: """
      Checks the file's SHA-256 and every record, and does not modify it. Exits with 1 if the file is \
      truncated, altered or not a snapshot of Tern or etcd 3.4 to 3.7, and with 74 if it cannot be read.
      """)

  @Argument(help: "The snapshot file.", completion: .file())
  var file: String

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() throws {
    let status = try SnapshotStatus.verify(file)
    try output.print(status, text: status.text)
  }
}

struct SnapshotRestoreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "restore",
    abstract: "Create the data directories of a new cluster from a snapshot file.",
    discussion: """
      The file is a snapshot of Tern or of etcd 3.4 to 3.7, or the member/snap/db of a stopped etcd. Keys, \
      history, leases, users and roles are restored; members and alarms are not.

      The file is verified first, and nothing is written unless it is valid and the directories are empty. \
      The cluster gets a new ID, so members of the old one are rejected. The ID follows from the file, the \
      names in the configuration and the options: use the same ones on every machine. Each member's \
      directory is the one that `tern master` uses with the same --config and --data-dir.

      With --initial-cluster or --initial-advertise-peer-urls, it restores one member for `tern etcd`, as \
      etcdutl does. No cluster.conf is read, and --data-dir is that member's directory (default: NAME.etcd).

      Once the restored cluster has run, never restore a single member again: start it with an empty directory.

      For Kubernetes, pass --bump-revision 1000000000 --mark-compacted, so that clients that have seen later \
      revisions list again instead of keeping stale caches.
      """)

  @Argument(
    help: "The snapshot file, from `tern snapshot save` or `etcdctl snapshot save`.", completion: .file())
  var file: String

  @OptionGroup var cluster: ClusterOptions

  @Option(help: ArgumentHelp("Restore only this member. Without it, all are restored.", valueName: "member"))
  var name: String?

  @Option(
    help: ArgumentHelp(
      "Raise the snapshot's revision by this much. Requires --mark-compacted.", valueName: "count"))
  var bumpRevision: Int64 = 0

  @Flag(help: "Compact the history at the raised revision. Requires --bump-revision.")
  var markCompacted = false

  @Option(
    help: ArgumentHelp(
      "Any text. It changes the new cluster ID, to tell two restores of the same file apart.",
      valueName: "token"))
  var initialClusterToken: String?

  @Option(help: ArgumentHelp("For `tern etcd`: all members, as NAME=PEER-URL,...", valueName: "list"))
  var initialCluster: String?

  @Option(help: ArgumentHelp("For `tern etcd`: this member's peer URLs.", valueName: "urls"))
  var initialAdvertisePeerUrls: String?

  @Flag(help: "Accepted for scripts that call etcdutl. A checksum is verified if the file has one.")
  var skipHashCheck = false

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    guard bumpRevision >= 0 else { throw ValidationError("--bump-revision must not be negative") }
    guard markCompacted == (bumpRevision > 0) else {
      throw ValidationError(
        "--mark-compacted is required if --bump-revision is above 0, and not allowed otherwise")
    }
    guard !isForEtcdFlags || !isGiven("--config") else {
      throw ValidationError(
        "--config cannot be combined with --initial-cluster or --initial-advertise-peer-urls")
    }
    guard !cluster.selection.arguments.contains("") || !isForEtcdFlags else {
      throw ValidationError("--data-dir must not be empty")
    }
  }

  private func isGiven(_ option: String) -> Bool { cluster.selection.arguments.contains(option) }

  private var isForEtcdFlags: Bool { initialCluster != nil || initialAdvertisePeerUrls != nil }

  private func restoreForEtcdFlags() throws -> SnapshotRestore {
    let name = name ?? InitialCluster.defaultName
    let configuration: ClusterConfiguration
    do {
      configuration = try InitialCluster.configuration(
        name: name, initialCluster: initialCluster, advertisedPeerURLs: initialAdvertisePeerUrls,
        token: initialClusterToken)
    } catch {
      throw ValidationError(error.description)
    }
    return SnapshotRestore(
      path: file, configuration: configuration, members: [try configuration.member(named: name)]
    ) {
      isGiven("--data-dir")
        ? cluster.selection.dataDirectory(of: configuration) : configuration.dataDirectory(of: $0)
    }
  }

  func run() throws {
    if !isForEtcdFlags { try DataOwnership.leaveOwnersSudo(DataOwnership(cluster.selection)) }
    var restore =
      try isForEtcdFlags
      ? restoreForEtcdFlags() : SnapshotRestore(path: file, cluster: cluster.selection, member: name)
    restore.revisionBump = bumpRevision
    restore.token = initialClusterToken ?? ""
    let report = try restore.run()
    try output.print(report, text: report.text)
  }
}
