internal import Glibc
package import Host
package import KubeObject
package import Logging
package import MachineState
internal import Netlink

/// The files that the machine's owner edits. A mistake in one is named with its line, and what last worked stays in use.
package enum OwnerFiles {
  /// A role that has run this long has accepted its arguments.
  private static let provingTime = Duration.seconds(5)

  /// Returns machine.yaml or, if that has a mistake, the configuration that last worked. Throws if there is none, and
  /// returns nil if the machine belongs to no cluster.
  package static func configuration(_ layout: MachineLayout) throws(CommandFailure)
    -> (configuration: MachineConfiguration, mistake: String?)?
  {
    let good = lastGoodConfiguration(layout)
    let present: MachineConfiguration?
    do { present = try MachineConfiguration.load(layout) } catch {
      guard let good, error.status == .configuration else { throw error }
      return (good, error.description)
    }
    guard let present else { return nil }
    guard let good, let (key, problem) = mistake(in: present, after: good, addresses: localAddresses()) else {
      return (present, nil)
    }
    return (good, "\(location(of: [key], layout)): \(key): \(problem)")
  }

  /// The machine as its service is to run it. A mistake is logged.
  package static func machine(layout: MachineLayout = MachineLayout(), logger: Logger) throws(CommandFailure)
    -> Machine
  {
    guard let (configuration, mistake) = try configuration(layout) else {
      return try Machine.load(layout: layout, logger: logger)
    }
    if let mistake {
      logger.error(
        "\(mistake). Correct that and run `systemctl restart tern`. Until then, its earlier text applies")
    }
    return Machine(layout: layout, configuration: configuration, logger: logger)
  }

  /// Puts new addresses into machine.yaml, and into the configuration that last worked. The owner's comments stay.
  package static func writeAddresses(of moved: MachineConfiguration, _ layout: MachineLayout) throws {
    for path in [copyFile(layout), layout.configurationFile] {
      guard let bytes = try SmallFile.readIfPresent(path),
        let present = try? MachineConfiguration.parse(bytes),
        present.addresses != moved.addresses
      else { continue }
      let mode = (try? FileStatus(path).permissions) ?? 0o600
      try SmallFile.replace(path, with: text(bytes, of: present, movedTo: moved), mode: mode)
    }
  }

  static func text(_ bytes: [UInt8], of present: MachineConfiguration, movedTo moved: MachineConfiguration)
    throws
    -> [UInt8]
  {
    var wanted = present
    (wanted.address, wanted.secondaryAddress) = (moved.address, moved.secondaryAddress)
    var edited = bytes
    for (key, (old, new)) in zip(["address", "secondaryAddress"], zip(present.addresses, wanted.addresses)) {
      edited.replace("\(key): \(old.text)".utf8, with: "\(key): \(new.text)".utf8, maxReplacements: 1)
    }
    return (try? MachineConfiguration.parse(edited)) == wanted ? edited : try wanted.encoded()
  }

  /// Judges the keys that are valid by themselves, but not for this machine.
  static func mistake(in new: MachineConfiguration, after good: MachineConfiguration, addresses: [IPAddress])
    -> (key: String, problem: String)?
  {
    if new.kind != good.kind { return ("kind", "must stay \(good.kind)") }
    if new.name != good.name { return ("name", "must stay \(good.name), under which the machine has joined") }
    guard !addresses.contains(new.address), addresses.contains(good.address) else { return nil }
    return ("address", "no link has \(new.address.text), but one still has \(good.address.text)")
  }

  /// The mistakes in store.conf, and the arguments that a role has refused since the service's start.
  package static func mistakes(on machine: Machine, settings: ClusterSettings?) -> [String] {
    var mistakes = Role.allCases.compactMap { try? SmallFile.readText(rejectionFile(of: $0, machine.layout)) }
    guard let settings else { return mistakes }
    do { _ = try MasterFiles.checkedAdditions(of: machine, settings) } catch { mistakes.append("\(error)") }
    return mistakes
  }

  /// Where machine.yaml has the arguments of a role, or this one of them.
  package static func location(of role: MachineConfiguration.Role, argument: String?, _ layout: MachineLayout)
    -> String
  {
    let name = argument.map { String($0.prefix { $0 != "=" }) }
    return location(of: ["arguments", role.rawValue] + [name].compactMap(\.self), layout)
  }

  private static func location(of words: [String], _ layout: MachineLayout) -> String {
    let text = (try? SmallFile.readText(layout.configurationFile, limit: 1 << 20)) ?? ""
    return TextLocation.of(words, in: text, file: layout.configurationFile)
  }

  /// The addresses that the machine has for good, and not only while it holds a floating one.
  package static func localAddresses() -> [IPAddress] {
    ((try? InterfaceAddresses().list()) ?? []).filter { !$0.isTransient }.compactMap {
      IPAddress(bytes: $0.bytes)
    }
  }

  // MARK: - The configuration that last worked

  private static func copyFile(_ layout: MachineLayout) -> String {
    layout.lastGoodDirectory + "/machine.yaml"
  }

  static func lastGoodConfiguration(_ layout: MachineLayout) -> MachineConfiguration? {
    try? MachineConfiguration.parse(SmallFile.read(copyFile(layout)))
  }

  /// Records the running configuration, once each role that has arguments there has accepted them.
  static func recordIfGood(_ machine: Machine, status: (Role) -> MachineSupervisor.Status?) throws {
    let configuration = machine.configuration
    let isProven = configuration.arguments.keys.allSatisfy { role in
      // A cluster without a floating address starts no balancer.
      guard let own = status(role) else { return role == .balance && status(.node) != nil }
      return own.hasRun(for: provingTime) && !own.hasFallenBack
    }
    let bytes = try configuration.encoded()
    guard isProven, try SmallFile.readIfPresent(copyFile(machine.layout)) != bytes else { return }
    try DurableFile.createDirectory(machine.layout.lastGoodDirectory)
    try SmallFile.replace(copyFile(machine.layout), with: bytes, mode: 0o600)
  }

  /// For a setup, which may give the machine another name. The copies of an earlier attempt must not return.
  package static func forgetCopies(_ layout: MachineLayout) throws {
    for name in MachineLayout.entries(of: layout.lastGoodDirectory) {
      try DurableFile.remove(layout.lastGoodDirectory + "/" + name)
    }
  }

  // MARK: - Arguments that a role has refused

  private static func rejectionFile(of role: Role, _ layout: MachineLayout) -> String {
    "\(layout.runDirectory)/\(role.rawValue).rejected"
  }

  /// Returns the mistake, which `tern doctor` then finds too.
  static func recordRejection(of role: Role, _ configuration: MachineConfiguration, layout: MachineLayout)
    -> String
  {
    let good = lastGoodConfiguration(layout)?.arguments[role] ?? []
    let added = configuration.arguments[role]?.first { !good.contains($0) }
    let mistake = "\(location(of: role, argument: added, layout)): \(role.rawValue) has refused its arguments"
    try? SmallFile.replace(rejectionFile(of: role, layout), with: Array(mistake.utf8))
    return mistake
  }

  static func forgetRejections(of roles: [Role], layout: MachineLayout) {
    for role in roles { unlink(rejectionFile(of: role, layout)) }
  }
}
