internal import KubeObject
internal import MachineState

/// What the user has allowed a reset to do.
package struct ResetOptions: Sendable {
  /// Goes on although the cluster or the runtime does not respond.
  package var force = false
  package var deletesVolumes = false
  package var deletesSnapshots = false

  package init() {}
}

/// What a reset does, in order.
///
/// Invariant: each step can be repeated, and none removes what a later one needs to be found or carried out. A reset
/// that was interrupted is therefore completed by the next.
struct ResetPlan: Equatable, Sendable {
  enum Step: Equatable, Sendable {
    /// It comes first, because the promise is withdrawn through the API.
    case stopWatchdog
    case leaveMasters(name: String)
    /// Also the processes that run without a unit, and the DNS server, which outlives its node.
    case stop(units: [String])
    /// Makes it from the member's files. Only if `isRequired` does a failure end the reset.
    case saveData(LastCopy, isRequired: Bool)
    /// After the stop, because a running kubelet would undo it.
    case retireNode(name: String)
    /// Its kubelet may have registered with the recovered cluster before the service has noticed the recovery.
    /// An arbiter has only a node's rights, so it reports its Node as not ready instead.
    case deleteOwnNode(through: [ClusterSettings.Master])
    case removePods(count: Int)
    case removeCgroups
    case removeAddress(IPAddress)
    /// The bridge, the pods' network namespaces and host ports, and the state of the CNI plugins.
    case removePodNetwork
    /// The nftables tables, routes and load balancer addresses.
    case removeRules(keepsNetworkFile: Bool)
    case removeRegistryHosts
    case removeKubeconfig(String)
    case removeFile(String)
    /// Removes the directory too, unless something is kept in it, it is a mount point, or it is the package's.
    case clear(directory: String, keeping: [String])
  }

  private(set) var steps: [Step] = []
  /// Why it must not be carried out.
  private(set) var refusals: [String] = []
  private(set) var warnings: [String] = []
  /// What stays, and how to get rid of it.
  private(set) var remains: [String] = []

  init(_ facts: ResetFacts, options: ResetOptions) {
    if facts.units.contains(MachineLayout.watchdogUnit) { steps.append(.stopWatchdog) }
    leaveCluster(facts, options)
    if let address = facts.floatingAddress { steps.append(.removeAddress(address)) }
    if facts.hasRunNode { removeNode(facts, options) }
    removeState(facts, options)
  }

  private mutating func leaveCluster(_ facts: ResetFacts, _ options: ResetOptions) {
    let (layout, paths) = (facts.layout, facts.paths)
    var nodeName: String?
    switch facts.membership {
    case .outside:
      guard facts.hasStrandedData else { break }
      warnings.append(
        "\(layout.settingsFile) is missing. Unless a reset was interrupted, this may destroy the last copy of the "
          + "cluster's data. `systemctl restart tern` and `tern doctor` may keep it.")
    case .superseded, .cloneWithoutOriginal: break
    case .displaced(let name, let isMaster): remains.append(Self.remainingOriginal(name, isMaster: isMaster))
    case .masterOnOtherHardware(let name, let refusal):
      refusals += [refusal].compactMap(\.self)
      needForce(
        "this machine's UUID or machine ID has changed, so it may be a clone, whose reset must leave \(name) in the "
          + "cluster. If it is the original, first run `tern member remove \(name)`", options)
      remains.append(Self.remainingOriginal(name, isMaster: true))
    case .node(let name, nil): nodeName = name
    case .node(let name, let problem?):
      needForce("the cluster does not respond: \(problem)", options)
      remains.append(Self.remainingNode(name))
    case .master(let name, let refusal):
      refusals += [refusal].compactMap(\.self)
      steps.append(.leaveMasters(name: name))
      nodeName = name
    case .lastMaster(let cluster, _, _):
      warnings.append(
        "This is the last master, so the reset destroys the cluster \(cluster), with its objects and keys. "
          + "`tern backup save FILE` saves them.")
    case .masterWithoutQuorum(let name, let problem):
      let recovery = facts.isArbiter ? "saves the data for a new master" : "keeps the cluster"
      needForce(
        "this master cannot leave its cluster, whose store does not respond: \(problem). The quorum may need "
          + "`systemctl start tern`, also here. If the other masters are lost, `tern recover` \(recovery)",
        options)
      warnings.append(
        "If the other masters are lost, this one has the last copy of the data, and `tern recover` "
          + (facts.isArbiter ? "saves it." : "goes on from it.")
      )
      remains.append(Self.remainingMember(name))
    case .unmanagedMaster(let name):
      needForce(
        "this machine has the data of the member \(name), but no valid \(layout.configurationFile), so it cannot "
          + "leave its cluster", options)
      warnings.append("The other members may lose their quorum without this one.")
      remains.append(Self.remainingMember(name))
    }
    if !facts.units.isEmpty || facts.has(layout.runDirectory) || facts.has(paths.nodeRunDirectory) {
      steps.append(.stop(units: facts.units.filter { $0 != MachineLayout.watchdogUnit }))
    }
    if let copy = facts.lastCopy, !options.deletesSnapshots {
      steps.append(.saveData(copy, isRequired: !options.force))
    }
    if let nodeName { steps.append(.retireNode(name: nodeName)) }
    if case .superseded(let masters, true) = facts.membership {
      steps.append(.deleteOwnNode(through: masters))
    }
    // Without these, the next reset knows that the machine has left.
    for file in [layout.settingsFile, paths.joinFile] where facts.has(file) {
      steps.append(.removeFile(file))
    }
  }

  private mutating func removeNode(_ facts: ResetFacts, _ options: ResetOptions) {
    let paths = facts.paths
    checkStagedVolumes(facts, options)
    var keepsNetworkFile = false
    switch facts.runtime {
    case .running(let pods): steps.append(.removePods(count: pods))
    case .notInstalled: break
    case .down(let problem):
      needForce("the container runtime does not respond: \(problem)", options)
      // The runtime cannot remove a sandbox without its network's configuration.
      keepsNetworkFile = true
      remains.append(
        "The runtime's records of the pods, whose processes are killed, and \(paths.networkFile). Start the "
          + "runtime, and run `tern reset` again.")
    }
    steps.append(.removeCgroups)
    for directory in [paths.kubelet, paths.shutdownDirectory] + paths.podLogs { clear(directory, facts) }
    steps.append(.removeRegistryHosts)
    // Otherwise the bridge is another network plugin's.
    if facts.has(paths.networkFile) { steps.append(.removePodNetwork) }
    steps.append(.removeRules(keepsNetworkFile: keepsNetworkFile))
  }

  /// A master's Node is deleted as it leaves, before its containers stop. If the reset ended in between, the volumes would
  /// be attached to another node while those containers still write.
  private mutating func checkStagedVolumes(_ facts: ResetFacts, _ options: ResetOptions) {
    // The volumes of a driver that does not stage are mounted only in the pods' directories.
    let hasVolumes = facts.mountPoints.contains {
      $0.hasPrefix(facts.paths.kubelet + "/plugins/kubernetes.io/csi/")
        || ($0.hasPrefix(facts.paths.kubelet + "/pods/") && $0.contains("/volumes/kubernetes.io~csi/"))
    }
    guard hasVolumes else { return }
    if case .master(let name, _) = facts.membership {
      needForce("CSI volumes are in use here, until `tern drain \(name)` has moved their pods", options)
    }
    warnings.append(
      "CSI volumes are unmounted without their drivers, whose sessions and mapped devices stay until a reboot. "
        + "Draining the node first avoids that.")
  }

  private mutating func removeState(_ facts: ResetFacts, _ options: ResetOptions) {
    let (layout, paths) = (facts.layout, facts.paths)
    if let path = facts.kubeconfig { steps.append(.removeKubeconfig(path)) }
    var isSnapshotUseless = false
    // The keys go with the last master, and only a backup has them too.
    if case .lastMaster(_, mayHaveBackup: false, _) = facts.membership { isSnapshotUseless = true }
    let stores = [
      (layout.volumeDirectory, options.deletesVolumes, "The volumes in", "--delete-volumes"),
      (
        layout.snapshotDirectory, options.deletesSnapshots || isSnapshotUseless, "The snapshots in",
        "--delete-snapshots"
      ),
    ]
    for (directory, isDeleted, what, flag) in stores where !facts.links.contains(layout.stateDirectory) {
      if isDeleted || facts.entries[directory]?.isEmpty != false {
        clear(directory, facts)
      } else {
        remains.append("\(what) \(directory). `tern reset \(flag)` deletes them.")
      }
    }
    remains += facts.foreignEntries.map {
      "\(layout.stateDirectory)/\($0), which is not one of Tern's default files. It may hold data or keys."
    }
    let files = stores.map(\.0) + [facts.lastCopy?.file].compactMap(\.self)
    let kept = files.map { ResetPaths.split($0).name } + facts.foreignEntries
    clear(layout.stateDirectory, facts, keeping: kept)
    for directory in [paths.nodeRunDirectory, layout.runDirectory, layout.nodeDirectory] {
      clear(directory, facts)
    }
    if facts.has(layout.configurationFile) { steps.append(.removeFile(layout.configurationFile)) }
  }

  private mutating func clear(_ directory: String, _ facts: ResetFacts, keeping: [String] = []) {
    if facts.links.contains(directory) {
      return remains.append("\(directory), which is a symbolic link. Delete what it leads to yourself.")
    }
    guard let names = facts.entries[directory] else { return }
    var kept = keeping + ["lost+found"]
    // Only the mounts of pods and the staged volumes are the kubelet's. They are detached, and their data stays.
    let own = ["/pods", "/plugins"].map { facts.paths.kubelet + $0 }
    for name in names where !kept.contains(name) && !own.contains(directory + "/" + name) {
      let path = directory + "/" + name
      guard let mount = facts.mountPoints.first(where: { $0 == path || $0.hasPrefix(path + "/") }) else {
        continue
      }
      kept.append(name)
      remains.append(
        "\(path), because Tern has not mounted \(mount). Empty and unmount that, and run it again.")
    }
    let stays = directory == facts.layout.stateDirectory || facts.mountPoints.contains(directory)
    guard names.contains(where: { !kept.contains($0) }) || (names.isEmpty && !stays) else { return }
    steps.append(.clear(directory: directory, keeping: kept))
  }

  private mutating func needForce(_ problem: String, _ options: ResetOptions) {
    if !options.force { refusals.append("\(problem). Cure that, or reset the machine anyway with --force.") }
  }

  static func remainingNode(_ name: String) -> String {
    "The Node \(name). Run `kubectl delete node \(name)` as an administrator."
  }

  private static func remainingOriginal(_ name: String, isMaster: Bool) -> String {
    "The \(isMaster ? "master" : "Node") \(name), of which this machine may be a clone. If it is none, run `"
      + (isMaster ? "tern member remove \(name)` on a master." : "kubectl delete node \(name)`.")
  }

  private static func remainingMember(_ name: String) -> String {
    "The member and the Node \(name), if the cluster lives on. `tern member remove \(name)` on a master removes them."
  }
}

extension ResetPlan.Step: CustomStringConvertible {
  var description: String {
    switch self {
    case .stopWatchdog: "stop and disable \(MachineLayout.watchdogUnit)"
    case .leaveMasters(let name): "remove the master \(name) from the cluster"
    case .stop(let units):
      units.isEmpty ? "stop Tern's processes" : "stop and disable " + units.joined(separator: ", ")
    case .saveData(let copy, _): "save \(copy.contents) in \(copy.file)"
    case .retireNode(let name): "take the Node \(name) out of service"
    case .deleteOwnNode: "take this machine's Node out of service, if the recovered cluster has it"
    case .removePods(let count):
      "stop and remove the kubelet's containers, in \(count) \(count == 1 ? "sandbox" : "sandboxes")"
    case .removeCgroups: "remove the pods' cgroups"
    case .removeAddress(let address): "release the API's address \(address.text)"
    case .removePodNetwork:
      "remove the bridge cni0, the pods' network namespaces and host ports, and the CNI state"
    case .removeRules(let keepsNetworkFile):
      "remove Tern's firewall rules, routes and load balancer addresses"
        + (keepsNetworkFile ? "" : ", and its CNI configuration")
    case .removeRegistryHosts: "delete the registry mirrors that Tern has configured"
    case .removeFile(let path), .removeKubeconfig(let path): "delete \(path)"
    case .clear(let directory, let kept):
      kept == ["lost+found"] ? "delete \(directory)" : "delete the data and keys in \(directory)"
    }
  }
}
