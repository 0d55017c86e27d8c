internal import BootstrapTokens
internal import Host
internal import MachineState
internal import NodeSupervisor
internal import PKI

extension SetupFacts {
  init(reading layout: MachineLayout) throws {
    let entries = MachineLayout.entries
    self.init(
      configuration: try MachineConfiguration.load(layout), settings: try? ClusterSettings.load(layout))
    if let bytes = try SmallFile.readIfPresent(layout.setupFile) {
      record = SetupRecord.parse(bytes)
      guard record != nil else {
        throw CommandFailure(
          "\(layout.setupFile) is damaged or from a later release. `tern reset` undoes the interrupted setup."
        )
      }
    }
    let authorities = [layout.credentials, layout.nodeDirectory].compactMap {
      try? SmallFile.read($0 + "/ca.crt")
    }
    pins = authorities.flatMap { (try? Certificate.all(pem: $0)) ?? [] }.map(ClusterInfo.pin)

    // Keys and members' data are in subdirectories. Old snapshots and volumes do no harm.
    let harmless = layout.foreignEntries(member: configuration?.name) + ["lost+found"]
    traces = entries(layout.stateDirectory).filter { !$0.hasPrefix(".") && !harmless.contains($0) }
      .map { layout.stateDirectory + "/" + $0 }
      .filter { $0 != layout.snapshotDirectory && $0 != layout.volumeDirectory }
      .filter { $0 == layout.settingsFile || !entries($0).isEmpty }
    if NodeState(directory: layout.nodeDirectory).hasJoined { traces.append(layout.nodeDirectory) }
    let wanted = layout.root + "/etc/systemd/system/multi-user.target.wants"
    traces += entries(wanted).filter { $0.hasPrefix("tern-master@") || $0 == "tern-node.service" }
      .map { wanted + "/" + $0 }
  }
}

extension SetupRecord {
  func write(to layout: MachineLayout) throws {
    try DurableFile.createDirectory(layout.nodeDirectory)
    try SmallFile.replace(layout.setupFile, with: encoded(), mode: 0o600)
  }
}
