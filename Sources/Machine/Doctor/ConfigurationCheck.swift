internal import Encryption
internal import Host
internal import MachineService
package import MachineState

/// The checks of the files that the machine's owner edits, which `tern doctor` makes before a restart would.
package enum ConfigurationCheck {
  /// `mistake` is that of `OwnerFiles.configuration`. `check` returns why a role would refuse a command line.
  package static func findings(
    on machine: Machine, mistake: String?, check: (MachineConfiguration.Role, [String]) -> String?
  ) -> [Finding] {
    let (layout, configuration) = (machine.layout, machine.configuration)
    let settings = machine.hasMember ? try? ClusterSettings.load(layout) : nil
    var mistakes = [mistake].compactMap(\.self) + OwnerFiles.mistakes(on: machine, settings: settings)
    func flags(of role: MachineConfiguration.Role) -> [String] {
      GeneratedConfiguration.flags(of: role, configuration, settings: settings, layout: layout)
        + (configuration.arguments[role] ?? [])
    }
    for role in MachineConfiguration.Role.allCases where settings != nil || !machine.hasMember {
      guard let own = configuration.arguments[role], let problem = check(role, flags(of: role)) else {
        continue
      }
      let named = own.filter { $0.hasPrefix("-") && problem.contains($0.prefix { $0 != "=" }) }
      // A flag that passes another on, such as --kubelet-arg, may be repeated.
      let culprit =
        named.first { $0.split(separator: "=").prefix(2).allSatisfy { problem.contains($0) } } ?? named.first
      mistakes.append(
        "\(OwnerFiles.location(of: role, argument: culprit, layout)): \(role.rawValue): \(problem)")
    }
    let remedy = "The service uses what last worked. Correct the file, and then:\nsystemctl restart tern"
    let findings = mistakes.map {
      Finding(.error, "configuration", $0.hasSuffix(".") ? String($0.dropLast()) : $0, remedy: remedy)
    }
    let usesOwnFile = flags(of: .apiserver).last {
      $0.prefix { $0 != "=" } == "--encryption-provider-config"
    }?.hasSuffix(
      layout.encryptionFile)
    return (findings + (usesOwnFile == true && machine.isMaster ? encryption(layout.encryptionFile) : []))
      .orPassed("configuration", "the files in /etc/tern have no mistake")
  }

  /// The service does not fall back on an earlier version of this file, which may lack a key that is in use.
  private static func encryption(_ path: String) -> [Finding] {
    do {
      let bytes = try ServiceUser.find().accessingFiles { try SmallFile.read(path) }
      _ = try EncryptionConfiguration(parsing: bytes)
      return []
    } catch {
      let remedy =
        "The API server cannot start with it. Correct it, or copy it from another master, and drop no key."
      return [Finding(.error, "configuration", "\(path): \(error)", remedy: remedy)]
    }
  }
}
