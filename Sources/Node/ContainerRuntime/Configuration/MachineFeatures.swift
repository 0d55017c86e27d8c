/// What the machine offers to containers, as far as their configuration depends on it.
struct MachineFeatures: Sendable {
  var memoryBytes = 1 << 30
  var swapBytes = 0
  var isCgroupV2 = false
  /// Whether cgroups can limit swap.
  var hasSwapAccounting = false
  var hasAppArmor = false
  var hasSELinux = false
  /// In bytes. Empty without the hugetlb controller.
  var hugePageSizes: [Int] = []
  /// Files that tell about the load of other containers, and so are masked.
  var thermalThrottlePaths: [String] = []

  static func read(cgroups: CgroupTree) -> MachineFeatures {
    var features = MachineFeatures()
    if let memory = MachineInfo.memory() { (features.memoryBytes, features.swapBytes) = memory }
    features.isCgroupV2 = cgroups.isV2
    features.hasSwapAccounting = cgroups.hasSwapAccounting
    features.hasAppArmor =
      Files.text("/sys/module/apparmor/parameters/enabled") == "Y"
      && Files.exists("/sys/kernel/security/apparmor")
    features.hasSELinux = Files.exists("/sys/fs/selinux/enforce")
    if cgroups.has("hugetlb") { features.hugePageSizes = MachineInfo.hugePages().map(\.size) }
    features.thermalThrottlePaths = Files.readableEntries(of: "/sys/devices/system/cpu")
      .map { $0.path + "/thermal_throttle" }.filter(Files.exists)
    return features
  }
}
