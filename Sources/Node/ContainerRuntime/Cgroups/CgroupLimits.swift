internal import KubeObject

/// The resources of a cgroup, in the units of cgroup v1. Nil is no limit.
struct CgroupLimits: Equatable, Sendable {
  struct HugePages: Equatable, Sendable {
    var size: Int
    var limitBytes: Int

    /// As the kernel's files have it, such as `2MB`.
    var name: String {
      size >= 1 << 30 ? "\(size >> 30)GB" : size >= 1 << 20 ? "\(size >> 20)MB" : "\(size >> 10)KB"
    }
  }

  /// In microseconds, like the quota.
  static let period = 100_000
  static let shareRange = 2...262_144

  var cpuShares: Int
  var cpuQuota: Int?
  var memoryBytes: Int?
  var processes: Int?
  var hugePages: [HugePages] = []

  init(cpuRequest: Quantity? = nil, memoryLimit: Quantity? = nil) {
    let millicores = Int(min(max(cpuRequest?.milliValue ?? 0, 0), 1 << 30))
    cpuShares = min(max(millicores * 1024 / 1000, Self.shareRange.lowerBound), Self.shareRange.upperBound)
    memoryBytes = memoryLimit.flatMap { $0.sign > 0 ? Int($0.value) : nil }
  }

  /// The kernel takes no quota below 1 ms.
  static func quota(_ limit: Quantity) -> Int? {
    limit.sign > 0 ? max(Int(min(limit.milliValue, 1 << 30)) * period / 1000, 1000) : nil
  }

  /// The shares on the scale of cgroup v2, from 1 to 10,000.
  var cpuWeight: Int { 1 + (cpuShares - 2) * 9999 / 262_142 }

  /// The fewest shares that have this `cpuWeight`.
  static func shares(weight: Int) -> Int { 2 + ((weight - 1) * 262_142 + 9998) / 9999 }
}
