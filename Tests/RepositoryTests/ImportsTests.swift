import Testing

/// The import rules between the groups in `Sources`. Within a group, SwiftPM rejects cycles.
@Suite struct ImportsTests {
  /// The other groups, or single modules of them, that each group may import.
  private static let allowed: [String: Set<String>] = [
    "Base": [],
    "Network": ["Base"],
    "Store": ["Base", "Network"],
    "Kubernetes": ["Base", "Network"],
    "APIServer": ["Base", "Network", "Kubernetes", "EtcdClient", "EtcdAPI"],
    "Controllers": ["Base", "Network", "Kubernetes"],
    "Node": ["Base", "Network", "Kubernetes", "CSodium"],
    // What runs as root on every machine reaches neither the tools nor a simulator.
    "Machine": ["Base", "Network", "Store", "Kubernetes", "APIServer", "Controllers", "Node"],
    "Simulation": ["Base", "Network", "Store", "Kubernetes", "APIServer", "Controllers", "Node"],
    "Tools": ["Base", "Network", "Store", "Kubernetes", "APIServer", "Controllers", "Node", "Machine"],
    "Commands": [
      "Base", "Network", "Store", "Kubernetes", "APIServer", "Controllers", "Node", "Machine", "Simulation",
      "Tools",
    ],
  ]

  /// Foundation costs memory and start-up time, and hides allocations.
  private static let withoutFoundation = [
    "Base/Bytes", "Base/Host", "Base/MetricTypes", "Network/HTTP2", "Network/LoadBalancer", "Store/Raft",
    "Store/WriteAheadLog", "Store/Keyspace", "Store/LMDB", "Store/Member", "Store/StoreAuthorization",
    "Store/MemberTable",
    "Store/MemberHealth", "Kubernetes", "APIServer",
    "Controllers", "Node",
  ]

  @Test func `every group has a rule`() throws {
    #expect(try Repository.folders(in: "Sources") == Self.allowed.keys.sorted())
  }

  @Test(arguments: allowed.keys.sorted())
  func `imports point down`(group: String) throws {
    let permitted = try #require(Self.allowed[group]).union([group])
    let groups = try Repository.groupsByModule()

    for file in try Repository.swiftFiles(under: "Sources/\(group)") {
      for module in file.imports {
        guard let other = groups[module] else { continue }
        #expect(!permitted.isDisjoint(with: [other, module]), "\(file.path) imports \(other)/\(module)")
      }
    }
  }

  /// The fault builds compile this executable alone, which keeps CI short.
  @Test func `the store-only executable compiles nothing of Kubernetes`() throws {
    let reached = try Self.modules(of: "tern-store")

    #expect(reached["Raft"] != nil)
    #expect(reached.filter { Self.kubernetes.contains($0.value) } == [:])
  }

  /// A newcomer waits for this executable.
  @Test func `the quick start compiles nothing of Kubernetes, no simulator, and little of the network`()
    throws
  {
    let reached = try Self.modules(of: "tern-masters")

    #expect(reached["Raft"] != nil && reached["LocalMasters"] != nil && reached["Dashboard"] != nil)
    #expect(reached.filter { (Self.kubernetes + ["Simulation"]).contains($0.value) } == [:])
    let network: Set = [
      "COpenSSL", "CZlib", "Certificates", "FailureDetection", "HTTP", "HTTP2", "PKI", "Sockets", "TLS",
    ]
    #expect(reached.filter { $0.value == "Network" && !network.contains($0.key) } == [:])
  }

  private static let kubernetes = ["Kubernetes", "APIServer", "Controllers", "Node", "Machine"]

  /// Our modules that an executable is built from, each with its group.
  private static func modules(of executable: String) throws -> [String: String] {
    let groups = try Repository.groupsByModule()
    var reached: Set = [executable]
    var unread = [executable]
    while let module = unread.popLast() {
      // A C module has no Swift files.
      let files = try? Repository.swiftFiles(under: "Sources/\(try #require(groups[module]))/\(module)")
      let imports = (files ?? []).flatMap(\.imports).filter { groups[$0] != nil }
      unread += imports.filter { reached.insert($0).inserted }
    }
    return groups.filter { reached.contains($0.key) }
  }

  @Test func `the registry can run in memory, without a network`() throws {
    for file in try Repository.swiftFiles(under: "Sources/APIServer/Registry") {
      #expect(file.imports.filter { $0.hasPrefix("NIO") || $0.hasPrefix("HTTP") } == [], "\(file.path)")
    }
  }

  @Test(arguments: withoutFoundation)
  func `the core does not import Foundation`(folder: String) throws {
    for file in try Repository.swiftFiles(under: "Sources/\(folder)") {
      #expect(!file.imports.contains("Foundation"), "\(file.path) imports Foundation")
    }
  }

  /// One use of a symbol of libFoundation makes every process load it and ICU. `FoundationEssentials` needs neither.
  @Test func `nothing imports all of Foundation on Linux`() throws {
    for file in try Repository.swiftFiles(under: "Sources") where file.imports.contains("Foundation") {
      #expect(file.imports.contains("FoundationEssentials"), "\(file.path) imports Foundation")
    }
  }

  @Test func `only the module LMDB calls LMDB`() throws {
    for file in try Repository.swiftFiles(under: "Sources") where !file.path.hasPrefix("Sources/Store/LMDB/")
    {
      for (number, line) in file.code {
        #expect(!line.contains("mdb_"), "\(file.path):\(number) calls LMDB directly")
      }
    }
  }
}
