// swift-tools-version: 6.2
import PackageDescription

// Micro-benchmarks of Tern's modules, in a package of their own so that Tern itself doesn't depend on the
// benchmark library. The modules' declarations have package access, which ends at a package's border: that is
// why Sources/ links to Tern's sources, and compiles them once more as a part of this package.

let strict: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
  // As in Tern's own release build.
  .unsafeFlags(["-enforce-exclusivity=unchecked"]),
]

/// The modules that the benchmarks need, under their folders and with their imports. `scripts/generate-manifest` writes it.
let moduleTable = """
  Sources/Base/
    Bytes: CChecksum
    Failpoints:
    Host: CCrash Logging Primitives Timing
    PlantedBugs:
    Primitives:
    Timing: HeapModule
  Sources/Kubernetes/
    KubeObject: Bytes CLibYAML KubeSchema Primitives
    KubeSchema:
  Sources/Network/
    Certificates: Host PKI
    HTTP2: CZlib DequeModule NIOHTTP1 Sockets TLS
    PKI: Bytes COpenSSL
    Sockets: Host NIOCore NIOPosix
    TLS: Certificates NIOCore NIOPosix
  Sources/Store/
    Keyspace: DequeModule Failpoints Host LMDB MemberTable PlantedBugs StoreAuthorization
    LMDB: CLMDB
    MemberTable: Bytes
    Raft: Bytes DequeModule PlantedBugs
    StoreAuthorization: Bytes Primitives
    WriteAheadLog: Failpoints Host Raft
  """

func dependency(_ name: String) -> Target.Dependency {
  switch name {
  case "Logging": .product(name: name, package: "swift-log")
  case "DequeModule", "HeapModule": .product(name: name, package: "swift-collections")
  default: name.hasPrefix("NIO") ? .product(name: name, package: "swift-nio") : .target(name: name)
  }
}

var modules: [Target] = []
var folder = ""
for word in moduleTable.split(whereSeparator: \.isWhitespace).map(String.init) {
  guard word.hasSuffix(":") else {
    if word.hasSuffix("/") { folder = word } else { modules.last?.dependencies.append(dependency(word)) }
    continue
  }
  let name = String(word.dropLast())
  // Its internal parts are measured one by one too.
  let testing: [SwiftSetting] = name == "HTTP2" ? [.unsafeFlags(["-enable-testing"])] : []
  modules.append(.target(name: name, path: folder + name, swiftSettings: strict + testing))
}

let package = Package(
  name: "tern-benchmarks",
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.0"),
    // Its default traits want packages that count allocations and reference counts; time is what we ask for.
    .package(url: "https://github.com/ordo-one/benchmark", from: "1.38.0", traits: []),
  ],
  targets: modules + [
    .systemLibrary(
      name: "CLMDB", path: "Sources/Store/CLMDB", pkgConfig: "lmdb", providers: [.apt(["liblmdb-dev"])]),
    .target(name: "CChecksum", path: "Sources/Base/CChecksum"),
    .target(name: "CCrash", path: "Sources/Base/CCrash"),
    .target(
      name: "COpenSSL", path: "Sources/Network/COpenSSL",
      linkerSettings: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
    .target(
      name: "CZlib", path: "Sources/Network/CZlib",
      linkerSettings: [.linkedLibrary("z"), .linkedLibrary("isal")]),
    .systemLibrary(name: "CLibYAML", path: "Sources/Base/CLibYAML", providers: [.apt(["libyaml-dev"])]),
    .executableTarget(
      name: "Micro",
      dependencies: [
        "Raft", "WriteAheadLog", "Keyspace", "HTTP2", "KubeSchema", "KubeObject", dependency("NIOCore"),
        .product(name: "Benchmark", package: "benchmark"),
      ],
      path: "Benchmarks/Micro",
      swiftSettings: strict,
      plugins: [.plugin(name: "BenchmarkPlugin", package: "benchmark")]),
  ],
  swiftLanguageModes: [.v6]
)
