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

/// A module of Tern's. With `testable`, its internal parts can be measured one by one too.
func library(_ path: String, _ dependencies: [Target.Dependency] = [], testable: Bool = false) -> Target {
  .target(
    name: String(path.drop { $0 != "/" }.dropFirst()), dependencies: dependencies, path: "Sources/\(path)",
    swiftSettings: strict + (testable ? [.unsafeFlags(["-enable-testing"])] : []))
}

let nio: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let collections: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")

let package = Package(
  name: "tern-benchmarks",
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.0"),
    // Its default traits want packages that count allocations and reference counts; time is what we ask for.
    .package(url: "https://github.com/ordo-one/benchmark", from: "1.38.0", traits: []),
  ],
  targets: [
    .systemLibrary(
      name: "CLMDB", path: "Sources/Store/CLMDB", pkgConfig: "lmdb", providers: [.apt(["liblmdb-dev"])]),
    .target(name: "CChecksum", path: "Sources/Base/CChecksum"),
    library("Base/Primitives"),
    library("Base/Bytes", ["CChecksum"]),
    library("Store/LMDB", ["CLMDB"]),
    library("Base/PlantedBugs"),
    library("Base/Failpoints"),
    library("Store/Raft", ["PlantedBugs", collections]),
    library("Store/WriteAheadLog", ["Bytes", "Failpoints", "Host", "PlantedBugs", "Primitives", "Raft"]),
    library("Store/Auth", ["Bytes", "Primitives"]),
    library("Store/MemberTable", ["Bytes"]),
    library(
      "Store/Keyspace",
      ["Auth", "Bytes", "Failpoints", "LMDB", "MemberTable", "PlantedBugs", "Primitives", collections, heap]),
    .target(name: "CCrash", path: "Sources/Base/CCrash"),
    library("Base/Timing", [heap]),
    library("Base/Host", ["CCrash", "Primitives", "Timing", logging]),
    .target(
      name: "COpenSSL", path: "Sources/Network/COpenSSL",
      linkerSettings: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
    library("Network/PKI", ["Bytes", "COpenSSL"]),
    library("Network/Certificates", ["Host", "PKI"]),
    library("Network/TLS", ["COpenSSL", "Certificates", "Host", "PKI", logging, nio, nioPosix]),
    .target(
      name: "CZlib", path: "Sources/Network/CZlib",
      linkerSettings: [.linkedLibrary("z"), .linkedLibrary("isal")]),
    library("Network/Sockets", ["Host", "Primitives", nio, nioPosix]),
    library(
      "Network/HTTP2",
      ["Bytes", "CZlib", "Primitives", "Sockets", "TLS", nio, nioHTTP1, nioPosix, collections],
      testable: true),
    library("Kubernetes/KubeSchema"),
    .systemLibrary(name: "CLibYAML", path: "Sources/Base/CLibYAML", providers: [.apt(["libyaml-dev"])]),
    library("Kubernetes/KubeObject", ["Bytes", "CLibYAML", "KubeSchema"]),
    .executableTarget(
      name: "Micro",
      dependencies: [
        "Raft", "WriteAheadLog", "Keyspace", "HTTP2", "KubeSchema", "KubeObject", nio,
        .product(name: "Benchmark", package: "benchmark"),
      ],
      path: "Benchmarks/Micro",
      swiftSettings: strict,
      plugins: [.plugin(name: "BenchmarkPlugin", package: "benchmark")]),
  ],
  swiftLanguageModes: [.v6]
)
