internal import Configuration
internal import Host
internal import Logging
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
    let present = try user.accessingFiles { try SmallFile.readIfPresent(layout.storeConfigurationFile) }
    let previous = present.flatMap { try? ConfigurationTable(parsing: String(decoding: $0, as: UTF8.self)) }
    let additions = try additions(of: machine, previous: previous)
    try user.accessingFiles {
      try DurableFile.createDirectory(layout.stateDirectory)
      let bootstrapped = present.map { _ in StoreConfigurationText.bootstraps(previous) }
      let isAlone = settings.masters.map(\.name) == [machine.configuration.name]
      let configuration = StoreConfigurationText(
        settings: settings, layout: layout, bootstraps: isAlone && mayBootstrap(bootstrapped),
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

  /// A file that the owner has left half edited must not keep a master from following the cluster's settings. So
  /// what the `previous` cluster.conf has stays, if there is one.
  private static func additions(of machine: Machine, previous: ConfigurationTable?) throws
    -> ConfigurationTable
  {
    let path = machine.layout.storeAdditionsFile
    guard try SmallFile.readIfPresent(path, limit: 1 << 20) != nil else { return [:] }
    do {
      let additions = try ConfigurationTable(parsing: SmallFile.readText(path, limit: 1 << 20), file: path)
      if let key = StoreConfigurationText.generatedKeys.first(where: { additions[$0] != nil }) {
        throw CommandFailure(
          "\(path): \(key) comes from the cluster's settings. Remove that key.", status: .configuration)
      }
      return additions
    } catch {
      guard var kept = previous else { throw CommandFailure("\(error)", status: .configuration) }
      machine.logger.error("\(error) Then run `systemctl restart tern`. Until then, its earlier keys apply")
      for key in StoreConfigurationText.generatedKeys { kept[key] = nil }
      return kept
    }
  }
}
