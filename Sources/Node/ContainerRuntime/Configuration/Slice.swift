/// A cgroup that systemd manages, and the calls of org.freedesktop.systemd1(5) for it, as arguments of `busctl call`.
///
/// Limits must be properties of the slice, since systemd overwrites the cgroup's files at each `daemon-reload`.
struct Slice: Equatable, Sendable {
  let unit: String

  /// Nil for a cgroup of the cgroupfs driver.
  init?(cgroup: String) {
    guard let name = cgroup.split(separator: "/").last, name.hasSuffix(".slice") else { return nil }
    unit = String(name)
  }

  /// It fails if the slice exists. A transient unit leaves no file behind when it stops.
  func start(_ limits: CgroupLimits?, isV2: Bool) -> [String] {
    // With the default dependencies, a shutdown would signal all containers before the kubelet has stopped them.
    let all =
      [["DefaultDependencies", "b", "false"]] + (limits.map { Self.properties($0, isV2: isV2) } ?? [])
    return ["StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "replace", String(all.count)] + all.joined() + [
      "0"
    ]
  }

  func update(_ limits: CgroupLimits, isV2: Bool) -> [String] {
    let all = Self.properties(limits, isV2: isV2)
    return ["SetUnitProperties", "sba(sv)", unit, "true", String(all.count)] + all.joined()
  }

  var stop: [String] { ["StopUnit", "ss", unit, "replace"] }

  /// systemd stores a quota in whole percent. Rounding it up, as runc does, keeps a reload from changing it.
  static func rounded(_ limits: CgroupLimits) -> CgroupLimits {
    var limits = limits
    let percent = CgroupLimits.period / 100
    limits.cpuQuota = limits.cpuQuota.map { ($0 + percent - 1) / percent * percent }
    return limits
  }

  private static func properties(_ limits: CgroupLimits, isV2: Bool) -> [[String]] {
    let numbers: [(name: String, value: Int?)] = [
      isV2 ? ("CPUWeight", limits.cpuWeight) : ("CPUShares", limits.cpuShares),
      ("CPUQuotaPerSecUSec", limits.cpuQuota.map { $0 * (1_000_000 / CgroupLimits.period) }),
      (isV2 ? "MemoryMax" : "MemoryLimit", limits.memoryBytes), ("TasksMax", limits.processes),
    ]
    // The largest number stands for infinity.
    return ["CPU", "Memory", "Tasks"].map { [$0 + "Accounting", "b", "true"] }
      + numbers.map { [$0.name, "t", $0.value.map { String($0) } ?? String(UInt64.max)] }
  }
}
