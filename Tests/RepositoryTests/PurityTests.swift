import Testing

@Suite struct PurityTests {
  /// Code that takes time and input as arguments, so that a seed can replay it.
  private static let pure = [
    "Store/Raft", "Store/Member/Consensus", "Store/Member/Apply", "Store/Member/Membership",
    "Store/Auth", "Store/MemberTable", "Store/Monitoring", "Store/Reconfiguration", "Store/EtcdFlags",
    "Store/Keyspace/System",
    "Store/Keyspace/Model", "Store/Keyspace/Apply", "Store/Keyspace/Lease", "Store/Keyspace/Watch",
    "Store/EtcdClient/Balancing", "Store/EtcdClient/Retrying",
    "Store/EtcdClient/Watching/WatchResumption.swift", "Store/EtcdClient/Leasing/LeaseKeeping.swift",
    "Network/HTTP2/HPACK", "Network/HTTP2/Frames", "Tools/Checkers",
    "Kubernetes/KubeSchema", "Kubernetes/KubeObject", "Kubernetes/KubePatch", "Kubernetes/Regex",
    "Kubernetes/CEL", "Kubernetes/KubeCEL", "Kubernetes/CELCost", "Kubernetes/StringFormats",
    "APIServer/ValidationRules",
    "APIServer/ValidationCore", "APIServer/Strategies", "APIServer/WorkloadStrategies",
    "APIServer/Conversions", "APIServer/Printers", "APIServer/CustomResources",
    "Kubernetes/KubeTypes", "Kubernetes/KubeHelpers", "Kubernetes/Quotas", "Kubernetes/ControllerRuntime",
    "Controllers", "Node/Kubelet", "Node/SimulatedNodes", "Node/KubeProxy/Core",
    "Node/ClusterDNS/Wire", "Node/ClusterDNS/Zone", "Node/NodeNetwork/Decisions",
    "Node/ContainerRuntime/Configuration", "Node/PodEnvironment/Volumes", "Node/PodEnvironment/Containers",
    "Node/PodEnvironment/Network", "Node/PodEnvironment/Credentials", "Network/SPDY",
    "Tools/StoreMonitor/Model", "Tools/KubeMonitor/Model", "Tools/KubeMonitor/View", "Tools/Top/Screen",
  ]

  @Test("Code that decides uses no clock, randomness, file, socket or thread", arguments: pure)
  func pureIsPure(folder: String) throws {
    let forbidden = [
      "clock_gettime", "ContinuousClock", "SuspendingClock", "DispatchTime", "NIODeadline.now", "Date(",
      "SystemRandomNumberGenerator", ".random(in", ".randomElement(", ".shuffled()", "arc4random",
      "socket(", "fopen(", "pwrite(", "fsync(", "fdatasync(",
      "Task {", "Task.detached", "pthread_", "Thread(", "DispatchQueue", "import Dispatch",
    ]
    for file in try Repository.swiftFiles(under: "Sources/\(folder)") {
      for (number, line) in file.code {
        for word in forbidden where line.contains(word) {
          // A call, not the end of a longer name: `webSocket(` is no `socket(`.
          guard let range = line.firstRange(of: word) else { continue }
          let before = range.lowerBound == line.startIndex ? " " : line[line.index(before: range.lowerBound)]
          let isCall =
            word.first == "." || !(before.isLetter || before.isNumber || before == "_" || before == ".")
          #expect(!isCall, "\(file.path):\(number) uses \(word)")
        }
      }
    }
  }

  @Test(arguments: ["Sources/Missing", "Sources/Missing.swift", "scripts/generate-etcd-api/missing", ".ci"])
  func `a rule about a path without Swift files fails`(path: String) {
    #expect(throws: (any Error).self) { try Repository.swiftFiles(under: path) }
  }
}
