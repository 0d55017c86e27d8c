internal import Host
package import MachineState

/// The files that a master generates from the cluster's settings.
package enum MasterFiles {
  /// Replaces those that differ.
  ///
  /// Only the first files of a cluster's only master let an empty member start a new cluster. The service revokes
  /// that once the store has served the settings, and no later call grants it again.
  package static func write(_ settings: ClusterSettings, for machine: Machine, as user: ServiceUser) throws {
    try write(settings, for: machine, as: user) { previous in previous ?? true }
  }

  /// `mayBootstrap` is told whether the present cluster.conf does, if there is one.
  static func write(
    _ settings: ClusterSettings, for machine: Machine, as user: ServiceUser, mayBootstrap: (Bool?) -> Bool
  ) throws {
    let layout = machine.layout
    let hasAdditions = try SmallFile.readIfPresent(layout.storeAdditionsFile, limit: 1 << 20) != nil
    let additions = hasAdditions ? try SmallFile.readText(layout.storeAdditionsFile, limit: 1 << 20) : ""
    try user.accessingFiles {
      try DurableFile.createDirectory(layout.stateDirectory)
      let previous = try SmallFile.readIfPresent(layout.storeConfigurationFile).map {
        StoreConfigurationText.bootstraps(String(decoding: $0, as: UTF8.self))
      }
      let isAlone = settings.masters.map(\.name) == [machine.configuration.name]
      let configuration = StoreConfigurationText(
        settings: settings, layout: layout, bootstraps: isAlone && mayBootstrap(previous),
        additions: additions)
      let servers = settings.masters.map { $0.address.text(port: MachineLayout.apiServerPort) + "\n" }
      let files = [
        (layout.storeConfigurationFile, Array(configuration.text.utf8)),
        (layout.apiServersFile, Array(servers.joined().utf8)), (layout.settingsFile, settings.encoded()),
      ]
      for (path, bytes) in files where try SmallFile.readIfPresent(path) != bytes {
        try SmallFile.replace(path, with: bytes, mode: 0o600)
      }
    }
  }
}
