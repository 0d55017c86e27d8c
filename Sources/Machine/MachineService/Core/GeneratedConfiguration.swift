package import MachineState
package import StoreConfiguration

/// What the service would generate, for those who compare it with what a machine has.
package enum GeneratedConfiguration {
  /// Without the owner's `arguments`.
  package static func flags(
    of role: MachineConfiguration.Role, _ configuration: MachineConfiguration, settings: ClusterSettings?,
    layout: MachineLayout
  ) -> [String] {
    var plan = MachinePlan(layout: layout, configuration: configuration, settings: settings)
    plan.configuration.arguments = [:]
    return Array(plan.arguments(of: role).dropFirst())
  }

  /// What a hand-written `cluster.conf` has beyond what a master generates.
  package static func additions(in file: ConfigurationTable) -> ConfigurationTable {
    var additions = file
    // Only `tern up` reads these two sections.
    for key in StoreConfigurationText.generatedKeys + ["kubernetes", "nodes"] { additions[key] = nil }
    // A section of its own replaces the generated one, so it is kept only if it has more than the directory.
    if case .table(let tls)? = file["tls"], tls.keys == ["directory"] { additions["tls"] = nil }
    return additions
  }

  /// The text of `cluster.conf`.
  package static func store(_ settings: ClusterSettings, layout: MachineLayout, additions: ConfigurationTable)
    -> String
  {
    StoreConfigurationText(settings: settings, layout: layout, bootstraps: false, additions: additions).text
  }
}
