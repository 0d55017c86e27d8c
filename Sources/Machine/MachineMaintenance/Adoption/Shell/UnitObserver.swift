internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MachineState
internal import Programs
internal import StoreConfiguration

/// Reads a machine's `SeparateUnits`.
struct UnitObserver {
  let layout: MachineLayout

  static func isActive(_ unit: String) async -> Bool {
    (try? await Program("systemctl").run(["is-active", "--quiet", unit])) != nil
  }

  func observe() async throws -> SeparateUnits {
    var units = SeparateUnits(layout: layout, name: "")
    units.storeConfiguration = try text(SeparateUnits.configurationFile(layout)) ?? ""
    // A node has the package's example, or any other file.
    for member in (try? ClusterConfiguration.parse(units.storeConfiguration))?.members ?? [] {
      guard await Self.isActive(Role.master.unit(member: member.name)) else { continue }
      guard units.name.isEmpty else {
        throw AdoptionPlan.refusal(["it runs several members, and a master has one"])
      }
      units.name = member.name
    }
    for role in Role.allCases where role != .master || !units.name.isEmpty {
      let unit = role.unit(member: units.name)
      guard await Self.isActive(unit) else { continue }
      units.environments[role] = try text(role.environmentFile(layout)) ?? ""
      let stems = (role == .master ? [unit, "tern-master@"] : [unit]).map {
        "\(layout.root)/etc/systemd/system/\($0)"
      }
      let files: [String] = stems.flatMap { ["\($0).service", "\($0).service.d"] }
      units.overrides += files.filter { access($0, F_OK) == 0 }
    }
    if units.environments[.node] != nil { units.joined = try await joinedNode(isMaster: !units.name.isEmpty) }
    if !units.name.isEmpty {
      units.storeAdditions = try text(layout.storeAdditionsFile)
      units.encryption = try ServiceUser.find().accessingFiles { try text(layout.encryptionFile) }
    } else if let joined = units.joined {
      units.name = joined.name
    } else {
      throw CommandFailure(
        "neither tern-node nor a member of \(SeparateUnits.configurationFile(layout)) runs on this machine. "
          + "Start its units, or set it up with `tern init` or `tern join`.", status: .configuration)
    }
    return units
  }

  private func joinedNode(isMaster: Bool) async throws -> (name: String, addresses: String?) {
    guard let stored = try SmallFile.readIfPresent(layout.nodeDirectory + "/node.json") else {
      throw AdoptionPlan.refusal([
        "its node has not joined with `tern node --join` into \(layout.nodeDirectory)"
      ])
    }
    let joined = try JSONValue.parse(stored)
    let name = joined.string(at: "nodeName")
    guard !isMaster else { return (name, nil) }
    let kubeconfig = try KubeConfig.load(path: layout.nodeKubeconfig)
    let addresses = try await kubeconfig.withClient(timeout: KubeClient.defaultTimeout) { client in
      let path = RequestText.path(.nodes, namespace: "")
      let masters = ListOptions(labelSelector: WellKnownKey.controlPlane)
      guard try await !client.raw("GET", path, query: masters.query).json().array(at: "items").isEmpty else {
        throw AdoptionPlan.refusal(["no master has been adopted yet. Adopt the masters first"])
      }
      return Node(try await client.raw("GET", path + "/" + name).json()).status.addresses
    }
    return (name, joined["nodeIP"]?.string ?? addresses.first { $0.type == "InternalIP" }?.address)
  }

  private func text(_ path: String) throws -> String? {
    access(path, F_OK) != 0 && errno == ENOENT ? nil : try SmallFile.readText(path, limit: 1 << 20)
  }
}
