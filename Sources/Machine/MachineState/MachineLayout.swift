internal import HostNetworking

/// Where a machine that `tern init` or `tern join` has set up keeps its files, and on which ports it serves.
///
/// The paths are those of the separate units, so a machine that ran them is adopted without moving a file.
package struct MachineLayout: Sendable, Equatable {
  package static let storeClientPort = ServerPort.storeClient.rawValue
  package static let storePeerPort = ServerPort.storePeer.rawValue
  package static let storeMetricsPort = ServerPort.storeMetrics.rawValue
  package static let apiServerPort = ServerPort.apiServer.rawValue
  package static let floatingPort = ServerPort.floatingAddress.rawValue
  /// While the floating address changes, the balancers of the newer one elect their holder on this UDP port.
  package static let secondElectionPort = ServerPort.secondElection.rawValue
  package static let unit = "tern.service"
  package static let watchdogUnit = "tern-watchdog.service"

  /// Stands before every path. It is empty except in tests.
  package let root: String

  package init(root: String = "") { self.root = root }

  /// A `MachineConfiguration`. `init` and `join` write it, and the machine's owner may edit it.
  package var configurationFile: String { root + "/etc/tern/machine.yaml" }
  /// Further keys and sections for a master's `cluster.conf`. Only the machine's owner writes it.
  package var storeAdditionsFile: String { root + "/etc/tern/store.conf" }
  /// The manifests that a master's owner wants applied.
  package var addonDirectory: String { root + "/etc/tern/addons" }
  /// What the service has last found in `addonDirectory`.
  package var addonStateFile: String { nodeDirectory + "/addons.json" }
  /// Process IDs and locks. It is gone after a reboot.
  package var runDirectory: String { root + "/run/tern-machine" }
  /// `init`, `join` and `reset` lock it, so that only one of them runs.
  package var setupLockDirectory: String { runDirectory + "-setup" }
  /// The volumes of the storage class `local-path`, on any machine. They outlast `tern reset`.
  package var volumeDirectory: String { stateDirectory + "/volumes" }
  /// The credentials of the machine's node. Masters are nodes too.
  package var nodeDirectory: String { root + "/var/lib/tern-node" }
  package var nodeKubeconfig: String { nodeDirectory + "/node.conf" }
  /// Exists only while `init` or `join` is unfinished.
  package var setupFile: String { nodeDirectory + "/setup.json" }
  /// Copies of small files as they last worked, from which the service repairs them.
  package var lastGoodDirectory: String { nodeDirectory + "/last-good" }
  /// For the logs that servers write themselves, such as an audit log. Only masters have it.
  package var logDirectory: String { root + "/var/log/tern" }

  // MARK: - Only on masters. `ServiceUser` owns all of these.

  package var stateDirectory: String { root + "/var/lib/tern" }
  /// The last `ClusterSettings` that the store has served, with which the master starts before there is a quorum.
  package var settingsFile: String { stateDirectory + "/cluster.json" }
  /// The member's `cluster.conf`, generated from the settings.
  package var storeConfigurationFile: String { stateDirectory + "/cluster.conf" }
  /// The store's certificates, with the file names of `tern certs`.
  package var storeCertificates: String { stateDirectory + "/certs" }
  /// The API server's `--cert-dir`.
  package var credentials: String { stateDirectory + "/kubernetes" }
  package var adminKubeconfig: String { credentials + "/admin.conf" }
  package var encryptionFile: String { stateDirectory + "/encryption.yaml" }
  /// The balancer's list of API servers, generated from the settings.
  package var apiServersFile: String { stateDirectory + "/api-servers" }
  package var snapshotDirectory: String { stateDirectory + "/snapshots" }

  package func dataDirectory(ofMember name: String) -> String { stateDirectory + "/" + name }
}
