internal import Glibc
internal import Host
internal import MachineState
internal import NodeSupervisor

enum SystemObserver {
  private enum WriteProbe {
    /// With the median time of a write and its sync.
    case synced(Duration)
    case readOnly
    case failed
  }

  private static let syncTimeout = Duration.seconds(1)

  static func observe(_ configuration: MachineConfiguration, layout: MachineLayout) async -> SystemFacts {
    let (hasMember, runsPods) = (configuration.kind.hasMember, configuration.kind != .arbiter)
    let store = existingAncestor(of: layout.stateDirectory)
    let pods = existingAncestor(of: layout.root + "/var/lib/kubelet")
    async let unmet = runsPods ? unmetRequirements(of: configuration) : []
    async let disks = Blocking.run(within: .seconds(2)) {
      [
        hasMember ? disk(at: store, holdsStore: true) : nil,
        runsPods ? disk(at: pods, holdsStore: false) : nil,
      ].compactMap(\.self)
    }
    var facts = SystemFacts()
    facts.runsPods = runsPods
    let probe =
      hasMember
      ? await Blocking.run(within: syncTimeout) { probeWrites(in: store) } ?? .synced(syncTimeout) : nil
    if case .synced(let time)? = probe { facts.syncTime = time }
    facts.hasSwap = text("/proc/swaps").split(separator: "\n").count > 1
    let unified = text("/sys/fs/cgroup/cgroup.controllers").split(whereSeparator: \.isWhitespace)
    facts.cgroupControllers = Set(
      unified.map(String.init) + ["cpu", "memory", "pids"].filter { exists("/sys/fs/cgroup/\($0)/tasks") })
    facts.missingModules = missingModules()
    facts.unmetRequirements = await unmet
    facts.disks = await disks ?? []
    // Since Linux 6.15, an ext4 that has stopped writing after an error is still listed as writable.
    if case .readOnly? = probe, let index = facts.disks.firstIndex(where: \.holdsStore) {
      facts.disks[index].isReadOnly = true
    }
    return facts
  }

  private static func unmetRequirements(of configuration: MachineConfiguration) async -> [String] {
    var plan = NodePlan()
    plan.runtimeEndpoint = configuration.runtimeEndpoint
    let (problems, runtime) = await NodeRequirements.examine(for: plan)
    let namesRegistries = configuration.arguments[.node, default: []].contains {
      $0.hasPrefix("--registry-mirror") || $0.hasPrefix("--http-registry")
    }
    guard namesRegistries, let ignored = runtime.flatMap(RegistryHosts.problem) else { return problems }
    return problems + [ignored]
  }

  private static func missingModules() -> [String] {
    let isLoaded = [
      "overlay": text("/proc/filesystems").contains("\toverlay"),
      "br_netfilter": exists("/proc/sys/net/bridge"),
    ]
    let absent = SystemFacts.modules.keys.sorted().filter { isLoaded[$0] != true }
    guard !absent.isEmpty else { return [] }
    let release = text("/proc/sys/kernel/osrelease").prefix { $0 != "\n" }
    let installed = text("/lib/modules/\(release)/modules.order").split(separator: "\n")
    return absent.filter { name in !installed.contains { $0.hasSuffix("/\(name).ko") } }
  }

  private static func disk(at directory: String, holdsStore: Bool) -> SystemFacts.Disk? {
    var status = statvfs()
    guard statvfs(directory, &status) == 0, status.f_blocks > 0 else { return nil }
    return SystemFacts.Disk(
      directory: directory, holdsStore: holdsStore,
      freeBytes: Int64(clamping: status.f_bavail &* status.f_frsize),
      totalBytes: Int64(clamping: status.f_blocks &* status.f_frsize),
      isReadOnly: status.f_flag & UInt(ST_RDONLY) != 0)
  }

  /// Overwrites one block, as the write-ahead log does in its preallocated segments. The file has no name, so
  /// nothing stays behind, and no link in the directory is followed.
  private static func probeWrites(in directory: String) -> WriteProbe {
    let temporaryFile = 0o20_000_000 | O_DIRECTORY
    let file = open(directory, temporaryFile | O_WRONLY | O_CLOEXEC, 0o600)
    guard file >= 0 else { return errno == EROFS ? .readOnly : .failed }
    defer { close(file) }
    let block = [UInt8](repeating: 1, count: 4096)
    let deadline = ContinuousClock.now + .milliseconds(300)
    var times: [Duration] = []
    repeat {
      let start = ContinuousClock.now
      guard pwrite(file, block, block.count, 0) == block.count, fdatasync(file) == 0 else { return .failed }
      times.append(.now - start)
    } while times.count < 21 && ContinuousClock.now < deadline
    return .synced(times.sorted()[(times.count - 1) / 2])
  }

  private static func existingAncestor(of path: String) -> String {
    var names = path.split(separator: "/")
    while !names.isEmpty, !exists("/" + names.joined(separator: "/")) { names.removeLast() }
    return "/" + names.joined(separator: "/")
  }

  static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

  /// Empty if the file cannot be read.
  static func text(_ path: String) -> String {
    String(decoding: (try? SmallFile.read(path)) ?? [], as: UTF8.self)
  }

  static func entries(of path: String) -> [String] {
    ((try? Directories.names(in: path)) ?? []).filter { !$0.hasPrefix(".") }
  }
}
