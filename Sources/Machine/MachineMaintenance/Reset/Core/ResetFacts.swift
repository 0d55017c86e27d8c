internal import KubeObject
internal import MachineState

/// What `tern reset` has found on the machine and in its cluster.
struct ResetFacts: Sendable {
  enum Membership: Equatable, Sendable {
    /// It has never got as far as joining, has left, or was replaced.
    case outside
    /// `problem` says why the API does not respond.
    case node(name: String, problem: String?)
    /// `refusal` says why the others cannot do without it.
    case master(name: String, refusal: String?)
    /// `mayHaveBackup` is false only if the store has said that there is none.
    case lastMaster(cluster: String, mayHaveBackup: Bool, isServing: Bool = true)
    /// It lacks its address, or is a node on other hardware. So it may be a clone, whose original has this name.
    case displaced(name: String, isMaster: Bool)
    /// A master that has its address, and may be a clone all the same. See `Machine.isOnOtherHardware`.
    case masterOnOtherHardware(name: String, refusal: String?)
    /// A recovery has left it behind. See `Exclusion.ownsNode`.
    case superseded(by: [ClusterSettings.Master], ownsNode: Bool)
    /// A master's clone whose original does not respond.
    case cloneWithoutOriginal
    case masterWithoutQuorum(name: String, problem: String)
    /// It has a member's data, but no configuration that says how to reach the others.
    case unmanagedMaster(member: String)
  }

  enum Runtime: Equatable, Sendable {
    /// With the number of the kubelet's sandboxes.
    case running(pods: Int)
    case down(problem: String)
    case notInstalled
  }

  var paths: ResetPaths
  var membership = Membership.outside
  var lastCopy: LastCopy?
  /// Whether a member's data is here without the files with which to ask about it or to save it.
  var hasStrandedData = false
  var runtime = Runtime.notInstalled
  /// Tern's units that are active or enabled.
  var units: [String] = []
  /// It has a node's credentials, but has never run pods.
  var isArbiter = false
  var floatingAddress: IPAddress?
  /// The one that `init` or `join` has written for the user, if it is unchanged.
  var kubeconfig: String?
  /// The names in each of `ResetPaths.directories` that exists.
  var entries: [String: [String]] = [:]
  /// Those of them that are symbolic links.
  var links: Set<String> = []
  var mountPoints: [String] = []
  /// See `MachineLayout.foreignEntries`.
  var foreignEntries: [String] = []

  var layout: MachineLayout { paths.layout }

  func has(_ path: String) -> Bool {
    guard entries[path] == nil, !links.contains(path) else { return true }
    let (directory, name) = ResetPaths.split(path)
    return entries[directory]?.contains(name) == true
  }

  /// The kubelet's directories, cgroups and containers are the same as those of upstream's, so they count as Tern's
  /// only beside one of these, which a join that was refused does not leave. A reset removes the kubeconfig last.
  var hasRunNode: Bool {
    !isArbiter && [paths.joinFile, layout.nodeKubeconfig, paths.networkFile].contains(where: has)
  }
}

/// The places that a reset looks at, beside those of `MachineLayout`.
struct ResetPaths: Sendable {
  let layout: MachineLayout
  /// Where the runtime looks for CNI networks.
  var networkDirectory: String
  /// Where it looks for the mirrors of registries, if it says.
  var registryDirectory: String?

  init(_ layout: MachineLayout) {
    self.layout = layout
    networkDirectory = layout.root + "/etc/cni/net.d"
  }

  var kubelet: String { layout.root + "/var/lib/kubelet" }
  var podLogs: [String] { [layout.root + "/var/log/pods", layout.root + "/var/log/containers"] }
  var nodeRunDirectory: String { layout.root + "/run/tern" }
  var shutdownDirectory: String { layout.root + "/run/tern-shutdown" }
  var networkFile: String { networkDirectory + "/10-tern.conflist" }
  var networkState: String { layout.root + "/var/lib/cni" }
  /// A node's last file of a join.
  var joinFile: String { layout.nodeDirectory + "/node.json" }

  var directories: [String] {
    [
      layout.stateDirectory, layout.snapshotDirectory, layout.volumeDirectory, layout.nodeDirectory,
      layout.runDirectory,
    ]
      + [kubelet, nodeRunDirectory, shutdownDirectory] + podLogs
      + [networkDirectory, Self.split(layout.configurationFile).directory]
  }

  static func split(_ path: String) -> (directory: String, name: String) {
    guard let slash = path.lastIndex(of: "/") else { return (".", path) }
    return (String(path[..<slash]), String(path[slash...].dropFirst()))
  }
}
