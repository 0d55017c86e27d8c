internal import ComponentConfig
internal import ContainerRuntime

/// What a file's `featureGates` ask for.
struct FeatureGateSettings {
  /// Gates with the state that they have here. The other state would take a right from pods or clients, or
  /// isolate pods further.
  private static let fixed = [
    "AllAlpha": false, "AllBeta": true, "EnvFiles": true, "HostnameOverride": true,
    "InPlacePodVerticalScaling": true, "KubeletFineGrainedAuthz": true, "MemoryQoS": false,
  ]

  private(set) var disabled: Set<FeatureGate> = []
  /// The names of the gates that have no effect.
  private(set) var ignored: [String] = []

  init(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    for (name, value) in try field.members() {
      let isOn = try value.required(value.bool())
      if let gate = FeatureGate(rawValue: name) {
        if !isOn { disabled.insert(gate) }
      } else if Self.fixed[name] == nil {
        ignored.append(name)
      } else if Self.fixed[name] != isOn {
        throw value.failure("cannot be turned \(isOn ? "on" : "off"); remove it")
      }
    }
  }
}
