package import MachineState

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

  /// The text of `cluster.conf`.
  package static func store(_ settings: ClusterSettings, layout: MachineLayout, additions: String) -> String {
    StoreConfigurationText(settings: settings, layout: layout, bootstraps: false, additions: additions).text
  }
}
