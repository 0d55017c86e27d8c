internal import MachineService
package import MachineState

/// The checks of the files that the machine's owner edits, which `tern doctor` makes before a restart would.
package enum ConfigurationCheck {
  /// `mistake` is that of `OwnerFiles.configuration`. `check` returns why a role would refuse a command line.
  package static func findings(
    on machine: Machine, mistake: String?, check: (MachineConfiguration.Role, [String]) -> String?
  ) -> [Finding] {
    let (layout, configuration) = (machine.layout, machine.configuration)
    let settings = machine.isMaster ? try? ClusterSettings.load(layout) : nil
    var mistakes = [mistake].compactMap(\.self) + OwnerFiles.mistakes(on: machine, settings: settings)
    for role in MachineConfiguration.Role.allCases where settings != nil || !machine.isMaster {
      let generated = GeneratedConfiguration.flags(
        of: role, configuration, settings: settings, layout: layout)
      guard let own = configuration.arguments[role], let problem = check(role, generated + own) else {
        continue
      }
      let culprit = own.first { $0.hasPrefix("-") && problem.contains($0.prefix { $0 != "=" }) }
      mistakes.append(
        "\(OwnerFiles.location(of: role, argument: culprit, layout)): \(role.rawValue): \(problem)")
    }
    let remedy = "The service uses what last worked. Correct the file, and then:\nsystemctl restart tern"
    return mistakes.map {
      Finding(.error, "configuration", $0.hasSuffix(".") ? String($0.dropLast()) : $0, remedy: remedy)
    }
    .orPassed("configuration", "the files in /etc/tern have no mistake")
  }
}
