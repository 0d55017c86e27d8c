internal import Host
internal import Logging
package import MachineState
internal import StoreConfiguration
internal import Synchronization

/// The files that a master generates from the cluster's settings.
package enum MasterFiles {
  /// Keeps a repair from writing settings that have been replaced since it read them.
  private static let lock = Mutex(())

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
    try lock.withLock { _ in try replace(settings, for: machine, as: user, mayBootstrap: mayBootstrap) }
  }

  /// Writes them again from the master's copy of the settings, if one is corrupt. Returns that one's path.
  static func repair(_ machine: Machine, as user: ServiceUser) throws -> String? {
    try lock.withLock { _ in
      let layout = machine.layout
      let (settings, corrupt): (ClusterSettings, String?) = try user.accessingFiles {
        let settings = try ClusterSettings.load(layout)
        let files = [
          (
            layout.storeConfigurationFile,
            (try? ClusterConfiguration.read(file: layout.storeConfigurationFile)) != nil
          ),
          (layout.apiServersFile, (try? SmallFile.read(layout.apiServersFile)) == apiServers(of: settings)),
        ]
        return (settings, files.first { !$0.1 }?.0)
      }
      if corrupt != nil { try replace(settings, for: machine, as: user) { $0 ?? false } }
      if let good = try? Array(checkedAdditions(of: machine, settings).text.utf8),
        try SmallFile.readIfPresent(additionsCopy(layout)) != good
      {
        try DurableFile.createDirectory(layout.lastGoodDirectory)
        try SmallFile.replace(additionsCopy(layout), with: good, mode: 0o600)
      }
      return corrupt
    }
  }

  private static func replace(
    _ settings: ClusterSettings, for machine: Machine, as user: ServiceUser, mayBootstrap: (Bool?) -> Bool
  ) throws {
    let layout = machine.layout
    let present = try user.accessingFiles { try SmallFile.readIfPresent(layout.storeConfigurationFile) }
    let previous = present.flatMap { try? ConfigurationTable(parsing: String(decoding: $0, as: UTF8.self)) }
    let additions = try additions(of: machine, settings, previous: previous)
    try user.accessingFiles {
      try DurableFile.createDirectory(layout.stateDirectory)
      let bootstrapped = present.map { _ in StoreConfigurationText.bootstraps(previous) }
      let isAlone = settings.masters.map(\.name) == [machine.configuration.name]
      let configuration = StoreConfigurationText(
        settings: settings, layout: layout, bootstraps: isAlone && mayBootstrap(bootstrapped),
        additions: additions, reader: machine.configuration.name)
      let files = [
        (layout.storeConfigurationFile, Array(configuration.text.utf8)),
        (layout.apiServersFile, apiServers(of: settings)), (layout.settingsFile, settings.encoded()),
      ]
      for (path, bytes) in files where try SmallFile.readIfPresent(path) != bytes {
        try SmallFile.replace(path, with: bytes, mode: 0o600)
      }
    }
  }

  private static func apiServers(of settings: ClusterSettings) -> [UInt8] {
    var seen: Set<String> = []
    let lines = settings.controlPlane.map { $0.address.text(port: MachineLayout.apiServerPort) + "\n" }
    return Array(lines.filter { seen.insert($0).inserted }.joined().utf8)
  }

  /// A file that the owner has left half edited must not stop the member, or keep a master from following the
  /// cluster's settings. So what the `previous` cluster.conf has stays or, if that is corrupt, the last good keys.
  private static func additions(
    of machine: Machine, _ settings: ClusterSettings, previous: ConfigurationTable?
  )
    throws -> ConfigurationTable
  {
    do { return try checkedAdditions(of: machine, settings) } catch {
      let copy = try? ConfigurationTable(parsing: SmallFile.readText(additionsCopy(machine.layout)))
      guard var kept = previous.flatMap({ $0["members"] == nil ? nil : $0 }) ?? copy else {
        throw CommandFailure("\(error)", status: .configuration)
      }
      machine.logger.error("\(error) Then run `systemctl restart tern`. Until then, its earlier keys apply")
      for key in StoreConfigurationText.generatedKeys { kept[key] = nil }
      return kept
    }
  }

  private static func additionsCopy(_ layout: MachineLayout) -> String {
    layout.lastGoodDirectory + "/store.conf"
  }

  /// Reads store.conf, and throws what the member would object to, with the line in that file.
  static func checkedAdditions(of machine: Machine, _ settings: ClusterSettings) throws -> ConfigurationTable
  {
    let path = machine.layout.storeAdditionsFile
    guard try SmallFile.readIfPresent(path, limit: 1 << 20) != nil else { return [:] }
    let text = try SmallFile.readText(path, limit: 1 << 20)
    let additions = try ConfigurationTable(parsing: text, file: path)
    if let key = StoreConfigurationText.generatedKeys.first(where: { additions[$0] != nil }) {
      throw CommandFailure(
        "\(TextLocation.of(key: key, in: text, file: path)): \(key) comes from the cluster's settings. Remove that key.",
        status: .configuration)
    }
    let merged = StoreConfigurationText(
      settings: settings, layout: machine.layout, bootstraps: false, additions: additions,
      reader: machine.configuration.name)
    do { _ = try ClusterConfiguration.parse(merged.text) } catch {
      let lines = error.issues.map { issue in
        TextLocation.of(key: issue.key ?? "", in: text, file: path) + ": "
          + ConfigurationError(file: nil, issues: [issue]).description
      }
      throw CommandFailure(lines.joined(separator: " "), status: .configuration)
    }
    return additions
  }
}
