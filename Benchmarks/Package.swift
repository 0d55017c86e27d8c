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

/// The folders of the modules that the benchmarks need, with their imports. `scripts/generate-manifest` writes it.
let moduleTable = """
  Sources/Base/Bytes: CChecksum
  Sources/Base/Failpoints:
  Sources/Base/Host: CCrash Logging Primitives Timing
  Sources/Base/PlantedBugs:
  Sources/Base/Primitives:
  Sources/Base/Timing: HeapModule
  Sources/Kubernetes/KubeObject: Bytes CLibYAML KubeSchema Primitives
  Sources/Kubernetes/KubeSchema:
  Sources/Network/Certificates: Host PKI
  Sources/Network/HTTP2: Bytes CZlib DequeModule NIOCore NIOHTTP1 NIOPosix Primitives Sockets TLS
  Sources/Network/PKI: Bytes COpenSSL
  Sources/Network/Sockets: Host NIOCore NIOPosix Primitives
  Sources/Network/TLS: COpenSSL Certificates Host Logging NIOCore NIOPosix PKI
  Sources/Store/Keyspace: Bytes DequeModule Failpoints HeapModule Host LMDB MemberTable PlantedBugs Primitives
    StoreAuthorization
  Sources/Store/LMDB: CLMDB
  Sources/Store/MemberTable: Bytes
  Sources/Store/Raft: Bytes DequeModule PlantedBugs
  Sources/Store/StoreAuthorization: Bytes Primitives
  Sources/Store/WriteAheadLog: Bytes Failpoints Host PlantedBugs Primitives Raft
  """

func dependency(_ name: String) -> Target.Dependency {
  switch name {
  case "Logging": .product(name: name, package: "swift-log")
  case "DequeModule", "HeapModule": .product(name: name, package: "swift-collections")
  default: name.hasPrefix("NIO") ? .product(name: name, package: "swift-nio") : .target(name: name)
  }
}

var modules: [Target] = []
for word in moduleTable.split(whereSeparator: \.isWhitespace) {
  guard word.hasSuffix(":"), let name = word.dropLast().split(separator: "/").last else {
    modules.last?.dependencies.append(dependency(String(word)))
    continue
  }
  // Its internal parts are measured one by one too.
  let testing: [SwiftSetting] = name == "HTTP2" ? [.unsafeFlags(["-enable-testing"])] : []
  modules.append(.target(name: String(name), path: String(word.dropLast()), swiftSettings: strict + testing))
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
