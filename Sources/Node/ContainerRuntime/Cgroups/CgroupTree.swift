internal import ContainerStatistics
internal import Glibc

/// The cgroup file system, v1 or v2. A cgroup is named by its path from the root. All methods block.
struct CgroupTree: Sendable {
  private static let controllers = ["cpu", "cpuacct", "memory", "pids", "hugetlb"]

  let mountPoint: String
  let isV2: Bool
  /// Those of the controllers that we use which this machine has.
  private let available: [String]

  init(mountPoint: String) {
    self.mountPoint = mountPoint
    let listed = Files.text("\(mountPoint)/cgroup.controllers")?.split(separator: " ")
    isV2 = listed != nil
    available = Self.controllers.filter { listed?.contains($0[...]) ?? Files.exists("\(mountPoint)/\($0)") }
  }

  func has(_ controller: String) -> Bool { available.contains(controller) }

  var hasSwapAccounting: Bool {
    guard isV2 else { return Files.exists(file("memory.memsw.limit_in_bytes", of: "")) }
    // The root has no such file.
    return Files.readableEntries(of: mountPoint).contains { Files.exists($0.path + "/memory.swap.max") }
  }

  // MARK: Changing

  /// With v1 the runtime creates the cgroup in the hierarchies of the other controllers.
  func create(_ cgroup: String) throws(RuntimeFailure) {
    guard isV2 else {
      for controller in available { try Files.createDirectories(directory(cgroup, controller)) }
      return
    }
    var parent = ""
    for name in cgroup.split(separator: "/") {
      let control = file("cgroup.subtree_control", of: parent)
      let enabled = Files.text(control)?.split(separator: " ") ?? []
      let missing = available.filter { !enabled.contains($0[...]) }
      if !missing.isEmpty { try Files.write(missing.map { "+" + $0 }.joined(separator: " "), to: control) }
      parent += "/" + name
      try Files.createDirectories(mountPoint + parent)
    }
  }

  func apply(_ limits: CgroupLimits, to cgroup: String) throws(RuntimeFailure) {
    func set(_ name: String, _ text: String) throws(RuntimeFailure) {
      try Files.write(text, to: file(name, of: cgroup))
    }
    func setLimit(_ name: String, _ limit: Int?, suffix: String = "") throws(RuntimeFailure) {
      guard self.limit(name, of: cgroup) != limit else { return }
      try set(name, (limit.map { String($0) } ?? (isV2 ? "max" : "-1")) + suffix)
    }
    if has("cpu") {
      try set(weightFile, String(isV2 ? limits.cpuWeight : limits.cpuShares))
      try setLimit(quotaFile, limits.cpuQuota, suffix: isV2 ? " \(CgroupLimits.period)" : "")
    }
    if has("memory") { try setLimit(memoryFile, limits.memoryBytes) }
    if has("pids"), let processes = limits.processes { try set("pids.max", String(processes)) }
    for pages in limits.hugePages {
      let (suffix, bytes) = (isV2 ? "max" : "limit_in_bytes", String(pages.limitBytes))
      try set("hugetlb.\(pages.name).\(suffix)", bytes)
      // With this limit of Linux 5.7, `mmap` fails. Without it, the process gets SIGBUS when it touches the page.
      let reservations = "hugetlb.\(pages.name).rsvd.\(suffix)"
      if Files.exists(file(reservations, of: cgroup)) { try set(reservations, bytes) }
    }
  }

  /// Kills the processes that are left in the cgroup and below it. Fails if they take more than a moment to end.
  func remove(_ cgroup: String) throws(RuntimeFailure) {
    let hierarchies =
      isV2 ? [mountPoint] : try Files.entries(of: mountPoint).filter(\.isDirectory).map(\.path)
    for attemptsLeft in (0..<10).reversed() {
      let directories = hierarchies.map { $0 + cgroup }.filter(Files.exists).flatMap(Self.subtree)
      do {
        for directory in directories { try Files.removeDirectory(directory) }
        return
      } catch {
        guard attemptsLeft > 0 else { throw error }
        directories.forEach(Self.killProcesses)
        usleep(10_000)
      }
    }
  }

  /// Children come before their parents.
  private static func subtree(_ directory: String) -> [String] {
    Files.readableEntries(of: directory).filter(\.isDirectory).flatMap { subtree($0.path) } + [directory]
  }

  private static func killProcesses(in directory: String) {
    // This also catches processes that fork. It needs v2 and Linux 5.14.
    guard (try? Files.write("1", to: directory + "/cgroup.kill")) == nil else { return }
    for process in processes(inDirectory: directory) { kill(process, SIGKILL) }
  }

  private static func processes(inDirectory directory: String) -> [Int32] {
    let listed = Files.text(directory + "/cgroup.procs")?.split(separator: "\n") ?? []
    // A process of another PID namespace shows as 0.
    return listed.compactMap { Int32($0) }.filter { $0 > 0 }
  }

  // MARK: Reading

  func exists(_ cgroup: String) -> Bool { Files.exists(directory(cgroup, "cpu")) }

  /// The limits, but with the cgroup's present ones for CPU and memory where those are higher.
  func raising(_ limits: CgroupLimits, in cgroup: String) -> CgroupLimits {
    func higher(_ wanted: Int?, _ name: String) -> Int? {
      guard let wanted, let present = limit(name, of: cgroup) else { return nil }
      return max(wanted, present)
    }
    var raised = limits
    raised.cpuQuota = higher(limits.cpuQuota, quotaFile)
    raised.memoryBytes = higher(limits.memoryBytes, memoryFile)
    return raised
  }

  /// The shares that stand for as much weight as the cgroup's children have together.
  func sharesOfChildren(of cgroup: String) -> Int {
    let children = Files.readableEntries(of: directory(cgroup, "cpu")).filter(\.isDirectory)
    let sum = children.compactMap { Files.number("\($0.path)/\(weightFile)") }.reduce(0, +)
    let (shares, range) = (isV2 ? CgroupLimits.shares(weight: sum) : sum, CgroupLimits.shareRange)
    return min(max(shares, range.lowerBound), range.upperBound)
  }

  /// v1 shows the lack of a limit as -1, or as a number near the largest.
  private func limit(_ name: String, of cgroup: String) -> Int? {
    Files.text(file(name, of: cgroup)).flatMap { Int($0.prefix { $0 != " " }) }.flatMap {
      (0..<1 << 62).contains($0) ? $0 : nil
    }
  }

  /// For counters, such as those of CPU time and memory.
  func makeReader() -> CgroupReader { CgroupReader(mountPoint: mountPoint, isV2: isV2) }

  /// Those in the cgroup and below it.
  func processes(of cgroup: String) -> [Int32] {
    Self.subtree(directory(cgroup, "cpu")).flatMap(Self.processes(inDirectory:))
  }

  private var weightFile: String { isV2 ? "cpu.weight" : "cpu.shares" }
  private var quotaFile: String { isV2 ? "cpu.max" : "cpu.cfs_quota_us" }
  private var memoryFile: String { isV2 ? "memory.max" : "memory.limit_in_bytes" }

  private func directory(_ cgroup: String, _ controller: some StringProtocol) -> String {
    isV2 ? mountPoint + cgroup : "\(mountPoint)/\(controller)\(cgroup)"
  }

  /// A file's name begins with that of its controller.
  private func file(_ name: String, of cgroup: String) -> String {
    "\(directory(cgroup, name.prefix { $0 != "." }))/\(name)"
  }
}
