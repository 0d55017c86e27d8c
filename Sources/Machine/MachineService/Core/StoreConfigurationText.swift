internal import KubeObject
internal import MachineState
internal import Primitives
internal import StoreConfiguration

/// The text of a master's `cluster.conf`.
struct StoreConfigurationText {
  /// The owner cannot set these.
  static let generatedKeys = ["cluster", "data-dir", "members"]

  var settings: ClusterSettings
  var layout: MachineLayout
  /// Whether a member without data starts a new cluster. Otherwise it waits for the others.
  var bootstraps: Bool
  /// The owner's keys and sections. Its `[tls]` and `[snapshots]` take the place of the generated ones.
  var additions = ConfigurationTable()
  /// The name of the master that reads the file.
  var reader: String?

  /// Whether a file that was generated earlier lets its member start a new cluster. In doubt it does not, because
  /// a second cluster would serve an empty store in place of the lost one.
  static func bootstraps(_ file: ConfigurationTable?) -> Bool {
    guard case .array(let members)? = file?["members"], members.count == 1,
      case .table(let member) = members[0]
    else { return false }
    return [nil, .string("new")].contains(member["initial-cluster-state"])
  }

  /// While masters move, the settings may give two the same address, which the file must not. The reader knows its own,
  /// and its member finds the one that is left out through the store's table of members.
  private var distinctMasters: [ClusterSettings.Master] {
    let preferred = settings.masters(preferring: reader ?? "")
    return settings.masters.filter { master in preferred.first { $0.address == master.address } == master }
  }

  var text: String {
    var file: ConfigurationTable = [
      "cluster": .string(settings.name), "data-dir": .string(layout.stateDirectory),
      "members": .array(distinctMasters.map(member)),
      "tls": .table(["directory": .string(layout.storeCertificates)]),
      "snapshots": .table([
        "directory": .string(layout.snapshotDirectory), "interval": .string("1h"), "keep": .integer(12),
      ]),
    ]
    file.overlay(additions)
    return "# Generated from the cluster's settings. Put other keys into \(layout.storeAdditionsFile).\n"
      + file.text
  }

  private func member(_ master: ClusterSettings.Master) -> ConfigurationTable.Value {
    var member: ConfigurationTable = [
      "name": .string(master.name),
      "client": .string(master.address.text(port: MachineLayout.storeClientPort)),
      "peer": .string(master.address.text(port: MachineLayout.storePeerPort)),
      "metrics": .string(master.address.text(port: MachineLayout.storeMetricsPort)),
    ]
    if settings.arbiter != nil, !master.isArbiter { member["priority"] = .integer(1) }
    // It must stay last: after a downgrade, an earlier release looks for it at the end of a line.
    if !bootstraps { member["initial-cluster-state"] = .string("existing") }
    return .table(member)
  }
}

extension IPAddress {
  func text(port: Int) -> String { HostText.joined(text, port: port) }
}
