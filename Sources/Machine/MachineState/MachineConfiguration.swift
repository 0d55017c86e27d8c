internal import ComponentConfig
package import Host
package import KubeObject

/// The settings of one machine, in `MachineLayout.configurationFile`. What all machines share is in `ClusterSettings`.
package struct MachineConfiguration: Sendable, Equatable {
  package enum Kind: String, Sendable, CaseIterable {
    case master, node
    /// A voter of the store that runs no API server and no pods.
    case arbiter

    /// Whether it runs a member of the store.
    package var hasMember: Bool { self != .node }

    /// The roles that such a machine may run.
    package var roles: [Role] {
      switch self {
      case .master: Role.allCases
      case .arbiter: [.master]
      case .node: [.node]
      }
    }
  }

  /// A process that the machine's service supervises. The raw value is its subcommand.
  package enum Role: String, Sendable, CaseIterable {
    case master, apiserver, balance, scheduler
    case controllerManager = "controller-manager"
    case cloudControllerManager = "cloud-controller-manager"
    case node
  }

  package var kind: Kind
  /// The name of its Node and, on a master, of its member.
  package var name: String
  /// The address at which the other machines reach it.
  package var address: IPAddress
  /// In a dual-stack cluster, its address of the other family.
  package var secondaryAddress: IPAddress?
  /// The socket of the container runtime. Nil means containerd's.
  package var runtimeEndpoint: String?
  /// They follow the generated arguments of each role, and so override them.
  package var arguments: [Role: [String]] = [:]

  package init(kind: Kind, name: String, address: IPAddress) {
    self.kind = kind
    self.name = name
    self.address = address
  }

  package var addresses: [IPAddress] { [address, secondaryAddress].compactMap(\.self) }

  /// Returns nil if the machine has no such file.
  package static func load(_ layout: MachineLayout) throws(CommandFailure) -> MachineConfiguration? {
    let bytes: [UInt8]?
    do { bytes = try SmallFile.readIfPresent(layout.configurationFile, limit: 1 << 20) } catch {
      throw CommandFailure("\(error). Use sudo.", status: .unreadable)
    }
    do { return try bytes.map(parse) } catch {
      // The error of a field begins with its path. An error of syntax has its line already.
      let path = "\(error)".prefix { $0 != ":" }
      let place = TextLocation.of(
        key: String(path), in: String(decoding: bytes ?? [], as: UTF8.self), file: layout.configurationFile)
      throw CommandFailure("\(place): \(error)", status: .configuration)
    }
  }

  package static func parse(_ bytes: [UInt8]) throws -> MachineConfiguration {
    let file = try ConfigurationField(file: bytes)
    try file.allow(["kind", "name", "address", "secondaryAddress", "runtimeEndpoint", "arguments"])
    let kind = try file["kind"].choice(Kind.allCases.map(\.rawValue)).flatMap(Kind.init)
    var machine = MachineConfiguration(
      kind: try file["kind"].required(kind), name: try file["name"].machineName(),
      address: try file["address"].required(file["address"].ipAddress()))
    machine.secondaryAddress = try file["secondaryAddress"].ipAddress()
    guard machine.secondaryAddress?.family != machine.address.family else {
      throw file["secondaryAddress"].failure("must be of the other family than address")
    }
    machine.runtimeEndpoint = try file["runtimeEndpoint"].string()
    let roles = machine.kind.roles
    try file["arguments"].allow(roles.map(\.rawValue))
    for role in roles where file["arguments"][role.rawValue].isPresent {
      machine.arguments[role] = try file["arguments"][role.rawValue].strings()
    }
    return machine
  }

  package func encoded() throws -> [UInt8] {
    var file: JSONValue = [
      "kind": .string(kind.rawValue), "name": .string(name), "address": .string(address.text),
    ]
    file["secondaryAddress"] = secondaryAddress.map { .string($0.text) }
    file["runtimeEndpoint"] = runtimeEndpoint.map(JSONValue.string)
    for role in Role.allCases {
      guard let words = arguments[role], !words.isEmpty else { continue }
      file.set("arguments", role.rawValue, to: .array(words.map(JSONValue.string)))
    }
    return try YAML.write(file)
  }
}
