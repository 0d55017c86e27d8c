internal import KubeObject
internal import MachineState

typealias Role = MachineConfiguration.Role

/// What a machine that runs a unit for each role has.
struct SeparateUnits {
  var layout: MachineLayout
  /// The name of its member or, if it has none, of its Node.
  var name: String
  /// The text of each running unit's `.env` file.
  var environments: [Role: String] = [:]
  /// The files with which `systemctl edit` has changed a running unit.
  var overrides: [String] = []
  /// The text of /etc/tern/cluster.conf.
  var storeConfiguration = ""
  /// The text of `MachineLayout.storeAdditionsFile` and of `encryptionFile`, where they exist.
  var storeAdditions: String?
  var encryption: String?
  /// What a running `tern-node` has stored when it joined, and its Node's address.
  var joined: (name: String, addresses: String?)?

  static func configurationFile(_ layout: MachineLayout) -> String { layout.root + "/etc/tern/cluster.conf" }
}

extension Role {
  /// The balancer hands its address over while the rest still serves, and each role needs those after it.
  static let stopOrder: [Role] = [
    .balance, .node, .scheduler, .controllerManager, .cloudControllerManager, .apiserver, .master,
  ]

  private var stem: String { self == .balance ? "balancer" : rawValue }

  func unit(member: String) -> String { self == .master ? "tern-master@\(member)" : "tern-\(stem)" }

  func environmentFile(_ layout: MachineLayout) -> String { "\(layout.root)/etc/tern/\(stem).env" }

  var flagsVariable: String { "TERN_\(String(stem.uppercased().map { $0 == "-" ? "_" : $0 }))_FLAGS" }
}
