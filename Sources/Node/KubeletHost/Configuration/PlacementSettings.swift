internal import ComponentConfig
internal import DeviceAllocation
internal import KubeObject
internal import KubeTypes

/// The settings of the CPU manager and the topology manager.
struct PlacementSettings: Sendable {
  typealias Failure = ConfigurationFieldError

  private var isStatic = false
  private var cpuOptions: Set<CPUPolicy.Option> = []
  private var topologyMode: TopologyPolicy.Mode?
  private var alignsWholePods = false
  private var prefersClosestNodes = false

  /// Returns whether it knows the key. Upstream's options that have no effect here are added to `ignored`.
  mutating func set(_ key: String, to field: ConfigurationField, ignored: inout [String]) throws(Failure)
    -> Bool
  {
    func enabledOptions(among supported: [String], lacking: [String]) throws(Failure) -> [String] {
      try field.allow(supported + lacking)
      ignored += lacking.filter { field[$0].isPresent }.map { "\(key).\($0)" }
      var enabled: [String] = []
      for name in supported where try Self.isOn(field[name]) { enabled.append(name) }
      return enabled
    }
    switch key {
    case "cpuManagerPolicy" where field.value != "":
      isStatic = try field.choice(["none", "static"]) == "static"
    case "cpuManagerPolicyOptions":
      let names = try enabledOptions(
        among: CPUPolicy.Option.allCases.map(\.rawValue),
        lacking: ["align-by-socket", "distribute-cpus-across-cores", "distribute-cpus-across-numa"])
      cpuOptions = Set(names.compactMap(CPUPolicy.Option.init))
    case "topologyManagerPolicy" where field.value != "":
      let name = try field.choice(["none"] + TopologyPolicy.Mode.allCases.map(\.rawValue))
      topologyMode = name.flatMap(TopologyPolicy.Mode.init)
    case "topologyManagerScope" where field.value != "":
      alignsWholePods = try field.choice(["container", "pod"]) == "pod"
    case "topologyManagerPolicyOptions":
      let names = try enabledOptions(
        among: ["prefer-closest-numa-nodes"], lacking: ["max-allowable-numa-nodes"])
      prefersClosestNodes = !names.isEmpty
    default: return false
    }
    return true
  }

  func cpuPolicy(_ node: NodeSettings, on machine: MachineTopology?) throws(Failure) -> CPUPolicy? {
    guard isStatic || cpuOptions.isEmpty else {
      throw Failure(description: "cpuManagerPolicyOptions: needs cpuManagerPolicy: static")
    }
    guard isStatic else { return nil }
    guard node.reserved["cpu"]?.sign ?? 0 > 0 else {
      throw Failure(
        description:
          "cpuManagerPolicy: static needs a CPU that no pod can take; set reservedSystemCPUs, or cpu in "
          + "systemReserved or kubeReserved")
    }
    guard let machine else { throw Self.unreadableTopology(for: "cpuManagerPolicy") }
    // The value of a quantity is rounded up.
    let count = Int(node.reserved["cpu"]?.value ?? 0)
    guard node.reservedCPUs.isSubset(of: machine.ids), count <= machine.ids.count else {
      throw Failure(
        description:
          "cpuManagerPolicy: reserve only CPUs that are online, which are \(CPUList.text(machine.ids))")
    }
    return node.reservedCPUs.isEmpty
      ? CPUPolicy(machine, reservedCount: count, options: cpuOptions)
      : CPUPolicy(machine, reserved: node.reservedCPUs, options: cpuOptions)
  }

  func topologyPolicy(on machine: MachineTopology?) throws(Failure) -> TopologyPolicy? {
    guard let topologyMode else { return nil }
    guard let machine else { throw Self.unreadableTopology(for: "topologyManagerPolicy") }
    guard var policy = TopologyPolicy(topologyMode, on: machine) else {
      throw Failure(
        description:
          "topologyManagerPolicy: works with at most \(TopologyPolicy.maxNodes) NUMA nodes, numbered below "
          + "64, and this machine has \(CPUList.text(machine.nodes)); set it to none")
    }
    (policy.alignsWholePods, policy.prefersClosestNodes) = (alignsWholePods, prefersClosestNodes)
    return policy
  }

  private static func unreadableTopology(for key: String) -> Failure {
    Failure(description: "\(key): cannot read /sys/devices/system/cpu/online; is /sys mounted?")
  }

  /// The values of options are strings, in any of Go's spellings of a Boolean.
  private static func isOn(_ field: ConfigurationField) throws(Failure) -> Bool {
    switch field.value.string?.lowercased() {
    case "true", "t", "1": true
    case "false", "f", "0": false
    default: try field.bool() ?? false
    }
  }
}
