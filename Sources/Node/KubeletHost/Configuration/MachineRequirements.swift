internal import ComponentConfig

/// The settings that keep the kubelet from starting on a machine that does not meet them.
struct MachineRequirements: Sendable {
  typealias Failure = ConfigurationFieldError

  /// Only cgroup v2 has it.
  static let controllersFile = "/sys/fs/cgroup/cgroup.controllers"

  private var needsKernelDefaults = false
  private var refusesSwap = false
  private var refusesCgroupV1 = false

  /// Returns whether it knows the key.
  mutating func set(_ key: String, to field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "protectKernelDefaults": needsKernelDefaults = try field.required(field.bool())
    case "failSwapOn": refusesSwap = try field.required(field.bool())
    case "failCgroupV1": refusesCgroupV1 = try field.required(field.bool())
    default: return false
    }
    return true
  }

  /// `read` returns one of the kernel's files, or nil if it is missing.
  func problems(limitsProcesses: Bool, read: (_ path: String) -> String?) -> [String] {
    var problems: [String] = []
    for (name, wanted) in KernelDefaults.values where needsKernelDefaults {
      let actual = read("/proc/sys/" + name)?.filter { !$0.isNewline } ?? "unreadable"
      guard actual != String(wanted) else { continue }
      problems.append("protectKernelDefaults: \(name) is \(actual); run `sysctl \(name)=\(wanted)`")
    }
    // The first line has the names of the columns.
    if refusesSwap, let swaps = read("/proc/swaps"), swaps.split(separator: "\n").count > 1 {
      problems.append("failSwapOn: swap is on; run `swapoff -a`, or set this to false")
    }
    let controllers = read(Self.controllersFile)?.split(whereSeparator: \.isWhitespace)
    if refusesCgroupV1, controllers == nil {
      problems.append("failCgroupV1: the machine has cgroup v1; boot it with v2, or set this to false")
    }
    if limitsProcesses,
      !(controllers?.contains("pids") ?? (read("/sys/fs/cgroup/pids/notify_on_release") != nil))
    {
      problems.append(
        "podPidsLimit and a reserved pid need the cgroup controller pids; enable it, or remove them")
    }
    return problems
  }
}
