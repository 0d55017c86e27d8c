import Glibc
import Testing

@Suite struct PurityTests {
  /// Code that takes time and input as arguments, so that a seed can replay it.
  private static let pure = [
    "Base/Timing/Backoff.swift", "Base/Timing/TimerQueue.swift", "Base/Primitives/Calendar",
    "Store/Raft", "Store/Member/Consensus", "Store/Member/Apply", "Store/Member/Membership",
    "Store/Member/Leases", "Store/Member/Checkpoint/CheckpointSchedule.swift",
    "Store/StoreAuthorization", "Store/MemberTable", "Store/MemberHealth", "Store/Reconfiguration", "Store/EtcdFlags",
    "Store/Keyspace/System",
    "Store/Archive/Core", "Store/BackupFile/Format", "Store/ObjectStorage/Core",
    "Store/Keyspace/Core", "Store/Keyspace/Apply", "Store/Keyspace/Lease", "Store/Keyspace/Watch",
    "Store/EtcdClient/Balancing", "Store/EtcdClient/Retrying",
    "Store/EtcdClient/Watching/WatchResumption.swift", "Store/EtcdClient/Leasing/LeaseKeeping.swift",
    "Network/HTTP2/HPACK", "Network/HTTP2/Frames", "Network/FailureDetection/Core", "Simulation/Checkers",
    "Network/ConnectionReset/Core", "Kubernetes/AddressAnnouncement/Packets",
    "APIServer/FloatingAddress/Core", "APIServer/MasterJoin/Core", "APIServer/KubeStorage/Health/Core",
    "APIServer/APIServer/Bootstrap/Core",
    "Kubernetes/KubeSchema", "Kubernetes/KubeObject", "Kubernetes/KubePatch", "Kubernetes/Regex",
    "Kubernetes/CEL", "Kubernetes/KubeCEL", "Kubernetes/CELCost", "Kubernetes/StringFormats",
    "Kubernetes/LeaseFencing", "APIServer/ValidationRules", "APIServer/APIServer/Health/Core",
    "APIServer/FlowControl/Bulk/Core",
    "APIServer/ValidationCore", "APIServer/Strategies", "APIServer/WorkloadStrategies",
    "APIServer/Conversions", "APIServer/Printers", "APIServer/CustomResources",
    "Kubernetes/KubeTypes", "Kubernetes/KubeHelpers", "Kubernetes/Quotas", "Kubernetes/ControllerRuntime",
    "Controllers", "Node/Kubelet", "Node/SimulatedNodes", "Node/KubeProxy/Core",
    "Node/VolumeManager", "Node/DeviceAllocation", "Node/ContainerStatistics/Core",
    "Node/NFTables/Core", "Node/NetworkPolicies/Core",
    "Node/ClusterDNS/Wire", "Node/ClusterDNS/Zone", "Node/NodeNetwork/Core", "Kubernetes/NodeLiveness",
    "Node/ContainerRuntime/Configuration", "Node/PodEnvironment/Volumes", "Node/PodEnvironment/Containers",
    "Node/PodEnvironment/Network", "Node/PodEnvironment/Credentials", "Kubernetes/RemoteCommand/SPDY",
    "Tools/StoreMonitor/Core", "Tools/KubeMonitor/Core", "Tools/KubeMonitor/View", "Tools/Top/Screen",
    "Machine/MachineService/Core", "Kubernetes/SelfFencing",
    "Tools/MachineFailover/Core", "Machine/MachineCertificates/Core", "Machine/MachineSetup/Core",
    "Machine/Doctor/Core", "Machine/MachineUpgrade/Core", "Machine/Addons/Core",
    "Machine/MachineMaintenance/Adoption/Core", "Machine/MachineMaintenance/Recovery/Core", "Machine/MachineMembership/Core",
    "Machine/MachineBackup/Core",
    "Machine/MachineBackup/Format", "Machine/MachineMaintenance/Reset/Core", "Machine/MachineMaintenance/Drain/Core",
  ]

  private static let forbidden = [
    "clock_gettime", "ContinuousClock", "SuspendingClock", "DispatchTime", "NIODeadline.now", "Date(",
    ".now()", "Clocks.", "TestDelay",
    "SystemRandomNumberGenerator", ".random(in", ".randomElement(", ".shuffled()", "arc4random",
    "socket(", "fopen(", "pwrite(", "fsync(", "fdatasync(",
    "open(", "openat(", "opendir(", "access(", "mkdir(", "rename(", "unlink(",
    "SmallFile", "DurableFile", "ChecksummedFile", "FileManager",
    "Task {", "Task.detached", "pthread_", "Thread(", "DispatchQueue", "import Dispatch",
  ]

  /// Returns each use of a forbidden word in the lines of one file.
  private static func violations(in code: [(number: Int, line: String)]) -> [String] {
    var found: [String] = []
    for word in forbidden {
      // `String.contains` compares characters, which takes half a minute for all files.
      let matching = code.filter { strstr($0.line, word) != nil }
      // A file that declares its own `open(` calls that one, unless it names the module.
      let isShadowed = matching.contains { $0.line.contains("func " + word) }
      for (number, line) in matching where uses(word, in: line, isShadowed: isShadowed) {
        found.append("line \(number) uses \(word)")
      }
    }
    return found
  }

  private static func uses(_ word: String, in line: String, isShadowed: Bool) -> Bool {
    line.ranges(of: word).contains { range in
      let prefix = line[..<range.lowerBound]
      if word.hasPrefix(".") || prefix.hasSuffix("Glibc.") || prefix.hasSuffix("Host.") { return true }
      // The end of a longer name or a method does not count: `webSocket(` and `stream.open(` are pure.
      let before: Character = prefix.last ?? " "
      return !(isShadowed || before.isLetter || before.isNumber || before == "_" || before == ".")
    }
  }

  @Test("Code that decides uses no clock, randomness, file, socket or thread", arguments: pure)
  func pureIsPure(folder: String) throws {
    for file in try Repository.swiftFiles(under: "Sources/\(folder)") {
      let found = Self.violations(in: file.code)
      #expect(found.isEmpty, "\(file.path): \(found)")
    }
  }

  @Test(arguments: [
    "try SmallFile.replace(path, with: bytes)", "try Host.SmallFile.read(path)",
    "let file = open(path, O_RDONLY)", "func open() { Glibc.open(path, O_RDONLY) }",
    "reopen(open(path, O_RDONLY))", "let deadline: NIODeadline = .now() + timeout",
  ])
  func `a use of a file or the clock is found`(line: String) {
    #expect(Self.violations(in: [(number: 1, line: line)]).count == 1)
  }

  @Test(arguments: ["stream.open(headers)", "reopen(stream)", "func open() { open() }", "eventLoop.now"])
  func `a name that only resembles a forbidden one passes`(line: String) {
    #expect(Self.violations(in: [(number: 1, line: line)]).isEmpty)
  }

  @Test(arguments: ["Sources/Missing", "Sources/Missing.swift", "scripts/generate-etcd-api/missing", ".ci"])
  func `a rule about a path without Swift files fails`(path: String) {
    #expect(throws: (any Error).self) { try Repository.swiftFiles(under: path) }
  }
}
