internal import CLinux
package import DeviceAllocation
internal import Glibc
internal import Host
package import KubeObject
package import KubeTypes
internal import Kubelet

/// What a Node's status says about its machine.
package struct MachineInfo: Sendable {
  /// `cpu`, `memory`, `ephemeral-storage` and `hugepages-SIZE`.
  package var capacity: [String: Quantity] = [:]
  /// Without the versions of the kubelet and the runtime.
  package var system = NodeSystemInfo()

  /// Reads a few files of the kernel, and blocks meanwhile. Ephemeral storage is the file system of `rootDirectory`.
  package static func read(rootDirectory: String = "/var/lib/kubelet") throws -> MachineInfo {
    guard let memory = memory() else {
      throw RuntimeFailure("cannot read /proc/meminfo; is /proc mounted?")
    }
    var info = MachineInfo()
    info.capacity["cpu"] = Quantity(Int64(cores()))
    info.capacity["memory"] = Quantity(Int64(memory.bytes), format: .binarySI)
    if let disk = Files.fileSystem(rootDirectory) {
      info.capacity["ephemeral-storage"] = Quantity(Int64(disk.capacityBytes), format: .binarySI)
    }
    for (size, count) in hugePages() {
      let name = "hugepages-" + Quantity(Int64(size), format: .binarySI).canonical
      info.capacity[name] = Quantity(Int64(size * count), format: .binarySI)
    }
    (info.system.machineID, info.system.systemUUID, info.system.bootID) = identifiers
    info.system.kernelVersion = Files.text("/proc/sys/kernel/osrelease") ?? ""
    info.system.osImage = osImage() ?? "Linux"
    if memory.swapBytes > 0 { info.system.swap = .with { $0.capacity = memory.swapBytes } }
    info.system.operatingSystem = "linux"
    info.system.architecture = architecture()
    return info
  }

  /// They stay the same until the next boot, so they are read once.
  static let identifiers: (machine: String, system: String, boot: String) = {
    let machine = Files.text(HostIdentifierFile.machineID) ?? Files.text("/var/lib/dbus/machine-id") ?? ""
    let system = Files.text(HostIdentifierFile.systemUUID) ?? machine
    return (machine, system, Files.text(HostIdentifierFile.bootID) ?? "")
  }()

  /// It blocks.
  package static func topology() -> MachineTopology? {
    MachineTopology { Files.text("/sys/devices/system/" + $0) }
  }

  /// Whether swap can be limited apart from memory. It blocks.
  package static func limitsSwap(cgroupMountPoint: String) -> Bool {
    let tree = CgroupTree(mountPoint: cgroupMountPoint)
    return tree.isV2 && tree.hasSwapAccounting
  }

  static func cores() -> Int { max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))) }

  static func memory() -> (bytes: Int, swapBytes: Int)? {
    let table = Files.table("/proc/meminfo")
    return table["MemTotal:"].map { ($0 * 1024, (table["SwapTotal:"] ?? 0) * 1024) }
  }

  /// The root cgroup of v2 does not count it.
  static func swap() -> (usedBytes: Int, totalBytes: Int)? {
    let table = Files.table("/proc/meminfo")
    guard let total = table["SwapTotal:"], let free = table["SwapFree:"] else { return nil }
    return ((total - free) * 1024, total * 1024)
  }

  static func hugePages() -> [(size: Int, count: Int)] {
    Files.readableEntries(of: "/sys/kernel/mm/hugepages").compactMap { entry in
      Int(entry.name.filter(\.isNumber)).map { ($0 * 1024, Files.number(entry.path + "/nr_hugepages") ?? 0) }
    }
  }

  static func bootTime() -> Timestamp? {
    Files.table("/proc/stat")["btime"].map { Timestamp(seconds: Int64($0)) }
  }

  /// Threads count as processes, since each takes a PID.
  static func processes() -> ResourceUsage.Processes? {
    let limits = ["pid_max", "threads-max"].compactMap { Files.number("/proc/sys/kernel/" + $0) }
    let tasks = Files.text("/proc/loadavg")?.split(separator: "/").last?.prefix(while: \.isNumber)
    guard let limit = limits.min(), let count = tasks.flatMap({ Int($0) }) else { return nil }
    return ResourceUsage.Processes(limit: limit, count: count)
  }

  private static func osImage() -> String? {
    let text = Files.text("/etc/os-release") ?? Files.text("/usr/lib/os-release")
    let line = text?.split(separator: "\n").first { $0.hasPrefix("PRETTY_NAME=") }
    return line?.dropFirst("PRETTY_NAME=".count).filter { $0 != "\"" }
  }

  /// In Go's names, as images and node selectors have it.
  private static func architecture() -> String {
    var names = utsname()
    uname(&names)
    let machine = withUnsafeBytes(of: names.machine) {
      String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
    }
    return ["x86_64": "amd64", "aarch64": "arm64"][machine] ?? machine
  }
}
