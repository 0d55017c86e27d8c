import Glibc
import Testing

@Suite struct PurityTests {
  /// Code that takes time and input as arguments, so that a seed can replay it.
  /// Every folder named `Core` is such code too, and needs no entry.
  private static let pure = [
    "APIServer/Conversions", "APIServer/CustomResources", "APIServer/Printers", "APIServer/Strategies",
    "APIServer/ValidationCore", "APIServer/ValidationRules", "APIServer/WorkloadStrategies",
    "Base/Primitives/Calendar", "Base/Timing/Backoff.swift", "Base/Timing/TimerQueue.swift", "Controllers",
    "Kubernetes/AddressAnnouncement/Packets", "Kubernetes/CEL", "Kubernetes/CELCost",
    "Kubernetes/ControllerRuntime", "Kubernetes/KubeCEL", "Kubernetes/KubeHelpers", "Kubernetes/KubeObject",
    "Kubernetes/KubePatch", "Kubernetes/KubeSchema", "Kubernetes/KubeTypes", "Kubernetes/LeaseFencing",
    "Kubernetes/NodeLiveness", "Kubernetes/Quotas", "Kubernetes/Regex", "Kubernetes/RemoteCommand/SPDY",
    "Kubernetes/SelfFencing", "Kubernetes/StringFormats", "Machine/MachineBackup/Format",
    "Network/HTTP2/Frames", "Network/HTTP2/HPACK", "Node/ClusterDNS/Wire", "Node/ClusterDNS/Zone",
    "Node/ContainerRuntime/Configuration", "Node/DeviceAllocation", "Node/Kubelet",
    "Node/PodEnvironment/Containers", "Node/PodEnvironment/Credentials", "Node/PodEnvironment/Network",
    "Node/PodEnvironment/Volumes", "Node/SimulatedNodes", "Node/VolumeManager", "Simulation/Checkers",
    "Store/BackupFile/Format", "Store/EtcdClient/Balancing", "Store/EtcdClient/Leasing/LeaseKeeping.swift",
    "Store/EtcdClient/Retrying", "Store/EtcdClient/Watching/WatchResumption.swift", "Store/EtcdFlags",
    "Store/Keyspace/Apply", "Store/Keyspace/Lease", "Store/Keyspace/System", "Store/Keyspace/Watch",
    "Store/Member/Apply", "Store/Member/Checkpoint/CheckpointSchedule.swift", "Store/Member/Consensus",
    "Store/Member/Leases", "Store/Member/Membership", "Store/MemberHealth", "Store/MemberTable", "Store/Raft",
    "Store/Reconfiguration", "Store/StoreAuthorization", "Tools/KubeMonitor/View", "Tools/Top/Screen",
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

  @Test func `every folder named Core is pure`() throws {
    let files = try Repository.swiftFiles(under: "Sources") { $0.contains("/Core/") }

    for file in files { #expect(Self.violations(in: file.code) == [], "\(file.path)") }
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
