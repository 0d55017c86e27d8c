internal import Reporting

/// The machine's kernel, programs and disks.
struct SystemFacts: Sendable {
  struct Disk: Sendable {
    var directory: String
    var holdsStore: Bool
    var freeBytes: Int64
    var totalBytes: Int64
    var isReadOnly = false
  }

  /// From `NodeRequirements`. Each is a problem, a colon and its remedy.
  var unmetRequirements: [String] = []
  /// False on an arbiter, which needs no runtime, cgroups or modules.
  var runsPods = true
  var hasSwap = false
  var cgroupControllers: Set<String> = []
  /// Neither loaded, built in nor installed.
  var missingModules: [String] = []
  var disks: [Disk] = []
  /// The median time of an `fdatasync` beside the store's data. Nil if it was not measured.
  var syncTime: Duration?

  static let modules = [
    "overlay": "the runtime cannot stack the layers of images",
    "br_netfilter": "pods reach no Service on their own node",
  ]
  /// Each write of the store waits for a sync. etcd's guide to hardware has the same limit.
  private static let slowSync = Duration.milliseconds(10)
  /// The store allocates its log in advance, and does not start without room for that.
  private static let leastStoreBytes: Int64 = 256 << 20
  private static let comfortableBytes: Int64 = 2 << 30

  var findings: [Finding] { (runsPods ? runtime + cgroups + kernel : []) + swap + space + latency }

  private var runtime: [Finding] {
    unmetRequirements.map { text in
      guard let colon = text.ranges(of: ": ").last else { return Finding(.error, "runtime", text) }
      let remedy = text[colon.upperBound...]
      return Finding(
        .error, "runtime", String(text[..<colon.lowerBound]),
        remedy: remedy.prefix(1).uppercased() + remedy.dropFirst() + ".")
    }.orPassed("runtime", "the container runtime, the CNI plugins, ip and nft are present")
  }

  private var cgroups: [Finding] {
    let needed = ["cpu", "memory", "pids"]
    let missing = needed.filter { !cgroupControllers.contains($0) }
    guard !missing.isEmpty else { return [Finding(.ok, "cgroups", "\(needed.listed) are enabled")] }
    let hasNone = missing == needed
    return [
      Finding(
        hasNone ? .error : .warning, "cgroups",
        "/sys/fs/cgroup has no controller for \(missing.listed), so "
          + (hasNone ? "no container can start" : "pods get no such limit"),
        remedy:
          "Mount the cgroup file system, add \(missing.map { "cgroup_enable=\($0)" }.joined(separator: " ")) "
          + "to the kernel's command line, and reboot.")
    ]
  }

  private var kernel: [Finding] {
    missingModules.map {
      Finding(
        .warning, "kernel", "the module \($0) is missing, so \(Self.modules[$0] ?? "pods may not work")",
        remedy: "Install the modules of the running kernel. After an upgrade of the kernel, reboot.")
    }.orPassed("kernel", "it has \(Self.modules.keys.sorted().listed)")
  }

  private var swap: [Finding] {
    guard hasSwap else { return [Finding(.ok, "swap", "it is off")] }
    return [
      Finding(
        .warning, "swap", "swap is on, and a server that is swapped out misses its heartbeats",
        remedy: "Run `swapoff -a`, and remove the swap from /etc/fstab.", command: "swapoff -a")
    ]
  }

  private var space: [Finding] {
    disks.map { disk in
      guard !disk.isReadOnly else {
        return Finding(
          .error, "disk-space", "\(disk.directory) is on a read-only file system",
          remedy:
            "The kernel does that after an error of the disk, which `dmesg` shows. Repair the file system, and "
            + "mount it for writing.")
      }
      let text = "\(disk.directory) has \(Text.bytes(disk.freeBytes)) of \(Text.bytes(disk.totalBytes)) free"
      // Below a tenth, the kubelet's default threshold evicts pods.
      let isLow = disk.freeBytes < (disk.holdsStore ? Self.comfortableBytes : disk.totalBytes / 10)
      guard isLow else { return Finding(.ok, "disk-space", text) }
      let effect =
        disk.holdsStore ? "A member stops writing when its disk is full" : "The kubelet evicts pods"
      return Finding(
        disk.holdsStore && disk.freeBytes < Self.leastStoreBytes ? .error : .warning, "disk-space", text,
        remedy: "\(effect). Free some space, or enlarge the file system.")
    }
  }

  private var latency: [Finding] {
    guard let syncTime else { return [] }
    let text = "an fdatasync takes \(Text.microseconds(syncTime / .microseconds(1)))"
    guard syncTime > Self.slowSync else { return [Finding(.ok, "disk-latency", text)] }
    return [
      Finding(
        .warning, "disk-latency", text + ", and every write to the API waits for one",
        remedy: "Put /var/lib/tern on a local SSD that nothing else keeps busy.")
    ]
  }
}
