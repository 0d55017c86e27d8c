// swift-tools-version: 6.2
import PackageDescription

/// `scripts/fuzz` sets this to the path of libFuzzer's library: then our modules, and not what they depend on, are
/// built to be fuzzed.
let fuzzing = Context.environment["TERN_FUZZ_LIBRARY"]

let fuzzed: [SwiftSetting] =
  fuzzing == nil
  ? [] : [.unsafeFlags(["-sanitize=fuzzer,address", "-assert-config", "Debug", "-enable-testing"])]

/// Settings of our modules alone come by the environment: as arguments of `swift build` they would have all
/// dependencies compiled anew.
func settings(if variable: String, _ settings: SwiftSetting...) -> [SwiftSetting] {
  Context.environment[variable] == nil ? [] : settings
}

let faulty = settings(if: "TERN_FAULTS", .define("PLANTED_BUGS"), .define("FAILPOINTS"))
let spotless = settings(if: "TERN_WARNINGS_AS_ERRORS", .unsafeFlags(["-warnings-as-errors"]))

let strict: [SwiftSetting] =
  fuzzed + faulty + spotless + [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    // The debug build, and so every test, checks exclusive access as it runs; the release build saves the time.
    .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)),
  ]

/// A folder of `Sources` and of `Tests`. `Tests/RepositoryTests` states which group may import which.
enum Group: String {
  case base = "Base"
  case network = "Network"
  case store = "Store"
  case kubernetes = "Kubernetes"
  case apiServer = "APIServer"
  case controllers = "Controllers"
  case node = "Node"
  case tools = "Tools"
  case commands = "Commands"
}

func library(_ name: String, in group: Group, _ dependencies: [Target.Dependency] = []) -> Target {
  .target(
    name: name, dependencies: dependencies, path: "Sources/\(group.rawValue)/\(name)", swiftSettings: strict)
}

func cLibrary(_ name: String, in group: Group, links: [LinkerSetting] = [], exclude: [String] = []) -> Target
{
  .target(name: name, path: "Sources/\(group.rawValue)/\(name)", exclude: exclude, linkerSettings: links)
}

/// With the Swift runtime in the executable, a process starts sooner, and calls it without the loader's tables.
let staticRuntime = [
  "-static-stdlib", "-use-ld=lld",
  "-Xclang-linker", "--config=\(Context.packageDirectory)/packaging/linker.cfg",
  // The archives of Foundation need these, and the modules that we compile against do not say so.
  "-l_FoundationCShims", "-l_FoundationCollections", "-l_FoundationICU", "-lCoreFoundation",
  "-lswiftSynchronization",
  // `-static-stdlib` would export every symbol.
  "-Xlinker", "--no-export-dynamic",
]

func executable(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
  .executableTarget(
    name: name, dependencies: dependencies, path: "Sources/Commands/\(name)", swiftSettings: strict,
    // A fault build keeps the shared runtime, which finds the toolchain's backtracer.
    linkerSettings: Context.environment["TERN_FAULTS"] == nil
      ? [.unsafeFlags(staticRuntime, .when(configuration: .release))] : [])
}

func tests(
  _ name: String, in group: Group, _ dependencies: [Target.Dependency] = [], exclude: [String] = []
) -> Target {
  .testTarget(
    name: "\(name)Tests", dependencies: [.target(name: name)] + dependencies,
    path: "Tests/\(group.rawValue)/\(name)Tests", exclude: exclude, swiftSettings: strict)
}

let nio: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let system: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let protobuf: Target.Dependency = .product(name: "SwiftProtobuf", package: "swift-protobuf")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let deque: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let toml: Target.Dependency = .product(name: "TOMLKit", package: "TOMLKit")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let histogram: Target.Dependency = .product(name: "Histogram", package: "hdrhistogram-swift")

let cModules: [Target] = [
  // Debug builds keep the system's allocator, which the sanitizers need.
  cLibrary("CAllocator", in: .base, links: [.linkedLibrary("jemalloc", .when(configuration: .release))]),
  cLibrary("CChecksum", in: .base),
  cLibrary("CCrash", in: .base),
  cLibrary("CCrypt", in: .base, links: [.linkedLibrary("crypt")]),
  cLibrary("CFileUser", in: .base),
  cLibrary("CLinux", in: .base),
  cLibrary("CScheduling", in: .base),
  // `tern --version` names the commit. As a define of one C file, a new commit recompiles nothing else.
  .target(
    name: "CBuildInfo", path: "Sources/Commands/CBuildInfo",
    cSettings: Context.environment["TERN_COMMIT"].map { [.define("TERN_COMMIT", to: "\"\($0)\"")] }),
  cLibrary("COpenSSL", in: .network, links: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
  cLibrary("CRE2", in: .kubernetes, links: [.linkedLibrary("re2")]),
  cLibrary("CCiphers", in: .apiServer, links: [.linkedLibrary("crypto"), .linkedLibrary("sodium")]),
  cLibrary("CDashboardPage", in: .tools, exclude: ["page"]),
  cLibrary("CZlib", in: .network, links: [.linkedLibrary("z"), .linkedLibrary("isal")]),
  .systemLibrary(name: "CSodium", path: "Sources/Tools/CSodium", providers: [.apt(["libsodium-dev"])]),
  .systemLibrary(name: "CLibYAML", path: "Sources/Base/CLibYAML", providers: [.apt(["libyaml-dev"])]),
  .systemLibrary(
    name: "CLMDB", path: "Sources/Store/CLMDB", pkgConfig: "lmdb", providers: [.apt(["liblmdb-dev"])]),
]

let modules: [Target] = [
  library("Bytes", in: .base, ["CChecksum"]),
  library("Failpoints", in: .base),
  library("Host", in: .base, ["CCrash", logging]),
  library("Metrics", in: .base),
  library("PlantedBugs", in: .base),
  library("Programs", in: .base, ["Timing", subprocess, system]),
  library("Reporting", in: .base),
  library("Timing", in: .base, [heap]),

  library(
    "HTTP", in: .network,
    ["Bytes", "COpenSSL", "CZlib", "HTTP2", "Host", "Sockets", "TLS", deque, nio, nioPosix]),
  library("HTTP2", in: .network, ["Bytes", "CZlib", "Sockets", "TLS", deque, nio, nioHTTP1, nioPosix]),
  library("FailureDetection", in: .network, ["CScheduling", "Host", "Sockets", logging, nio, nioPosix]),
  library(
    "LoadBalancer", in: .network,
    ["FailureDetection", "HTTP", "Host", "Netlink", "Sockets", "TLS", "Timing", nio, nioPosix]),
  library("ConnectionReset", in: .network, ["RawPackets", nio]),
  library("Netlink", in: .network, [nio, nioPosix]),
  library("PKI", in: .network, ["Bytes", "COpenSSL"]),
  library("ProtobufRPC", in: .network, ["HTTP2", nio, protobuf]),
  library("RawPackets", in: .network),
  library("SPDY", in: .network),
  library("Sockets", in: .network, [nio, nioPosix]),
  library("TLS", in: .network, ["COpenSSL", "Host", "PKI", logging, nio, nioPosix]),

  library("Auth", in: .store, ["Bytes"]),
  library("Authentication", in: .store, ["Auth", "Bytes", "CCrypt", "PKI", protobuf]),
  library(
    "Backup", in: .store,
    [
      "Auth", "Bytes", "Configuration", "EtcdAPI", "EtcdClient", "EtcdSnapshot", "HTTP2", "Host", "Keyspace",
      "MasterProcess", "Member", "Reporting", "SnapshotFile", nio, nioPosix, protobuf,
    ]),
  library("Configuration", in: .store, ["Bytes", "Host", toml]),
  library("EtcdAPI", in: .store, [protobuf]),
  library("EtcdClient", in: .store, ["Bytes", "EtcdAPI", "HTTP2", "TLS", "Timing", nio, nioPosix, protobuf]),
  library("EtcdFlags", in: .store, ["CLibYAML", "Configuration", "Host"]),
  library("EtcdGateway", in: .store, ["Configuration", "EtcdAPI", "HTTP2", nio, protobuf]),
  library(
    "EtcdServer", in: .store,
    [
      "Auth", "Authentication", "Bytes", "Configuration", "EtcdAPI", "EtcdGateway", "Failpoints", "HTTP2",
      "Keyspace", "LMDB", "Member", "MemberTable", "Metrics", "Monitoring", "PlantedBugs", "Raft",
      "SnapshotFile",
      "Sockets", "TLS", logging, nio, nioPosix, protobuf,
    ]),
  library("EtcdSnapshot", in: .store, ["Auth", "Bytes", "Keyspace"]),
  library(
    "Keyspace", in: .store,
    ["Auth", "Bytes", "Failpoints", "LMDB", "MemberTable", "PlantedBugs", deque, heap]),
  library("LMDB", in: .store, ["CLMDB"]),
  library(
    "MasterProcess", in: .store,
    [
      "Authentication", "CCrash", "Configuration", "EtcdFlags", "EtcdServer", "Failpoints",
      "FailureDetection", "HTTP2", "Host", "Keyspace", "LMDB", "Member", "MemberTable", "Metrics", "PKI",
      "Raft", "SnapshotFile", "TLS", logging,
      nio, nioPosix,
    ]),
  library(
    "Member", in: .store,
    [
      "Auth", "Bytes", "CScheduling", "Configuration", "Failpoints", "Host", "Keyspace", "MemberTable",
      "Metrics", "Monitoring", "PlantedBugs", "Raft", "Reconfiguration", "Sockets", "TLS", "Timing",
      "WriteAheadLog", deque, logging, nio, nioPosix,
    ]),
  library("MemberTable", in: .store, ["Bytes"]),
  library("Monitoring", in: .store, ["Bytes"]),
  library("Raft", in: .store, ["PlantedBugs", deque]),
  library("Reconfiguration", in: .store, ["Configuration", "MemberTable", "PlantedBugs", "Raft"]),
  library("SnapshotFile", in: .store, ["COpenSSL"]),
  library("WriteAheadLog", in: .store, ["Bytes", "Failpoints", "PlantedBugs", "Raft"]),

  library("AddressAnnouncement", in: .kubernetes, ["KubeObject", "Netlink", "RawPackets"]),
  library("BootstrapTokens", in: .kubernetes, ["Bytes", "KubeObject", "PKI"]),
  library("CEL", in: .kubernetes, ["Bytes", "KubeObject", "Regex", "TimeZones"]),
  library("CELCost", in: .kubernetes, ["CEL"]),
  library("ComponentConfig", in: .kubernetes, ["KubeObject", "KubeTypes"]),
  library(
    "ComponentHost", in: .kubernetes,
    [
      "Bytes", "ComponentMetrics", "ControllerRuntime", "Fencing", "HTTP", "Host", "KubeClient", "KubeObject",
      "KubeSchema", "KubeTypes", "Metrics", "PKI", "TLS", "Timing", deque, logging, nio, nioPosix,
    ]),
  library("ComponentMetrics", in: .kubernetes, ["Metrics"]),
  library(
    "ControllerRuntime", in: .kubernetes,
    [
      "Bytes", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes", "Metrics", "PlantedBugs",
      "Timing", deque,
    ]),
  library("Cron", in: .kubernetes, ["KubeObject", "TimeZones"]),
  library("Fencing", in: .kubernetes, ["Bytes", "KubeObject"]),
  library("HostNetworking", in: .kubernetes, ["KubeObject", "KubeTypes"]),
  library("KubeCEL", in: .kubernetes, ["CEL", "KubeObject", "Regex", "StringFormats", "TimeZones"]),
  library(
    "KubeClient", in: .kubernetes,
    [
      "Bytes", "ComponentConfig", "FailureDetection", "HTTP", "Host", "KubeObject", "KubeSchema", "KubeTypes",
      "PKI", "TLS",
      "Timing", deque, nio,
    ]),
  library("KubeHelpers", in: .kubernetes, ["KubeObject", "KubeSchema", "KubeTypes", "PlantedBugs"]),
  library("KubeObject", in: .kubernetes, ["Bytes", "CLibYAML", "KubeSchema"]),
  library("KubePatch", in: .kubernetes, ["KubeObject", "KubeSchema"]),
  library("KubeSchema", in: .kubernetes),
  library("KubeTypes", in: .kubernetes, ["Bytes", "KubeObject", "KubeSchema"]),
  library("Quotas", in: .kubernetes, ["KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes"]),
  library("Regex", in: .kubernetes, ["CRE2"]),
  library("RemoteCommand", in: .kubernetes, ["HTTP", "KubeObject", "SPDY"]),
  library("StringFormats", in: .kubernetes, ["KubeObject", "Regex"]),
  library("TimeZones", in: .kubernetes, ["Host", "KubeObject"]),

  library("APICredentials", in: .apiServer, ["Bytes", "Host", "KubeObject", "PKI"]),
  library(
    "APIServer", in: .apiServer,
    [
      "APICredentials", "Admission", "AdmissionPolicies", "AdmissionWebhooks", "Aggregation", "Audit",
      "BootstrapTokens", "Bytes", "Catalog", "ComponentConfig", "ComponentMetrics", "ConversionWebhooks",
      "Conversions", "CustomResources", "Encryption", "EtcdClient", "ExternalAccess", "FailureDetection",
      "Fencing", "FlowControl", "Forwarding", "HTTP", "Host", "KubeAccess", "KubeDiscovery", "KubeObject",
      "KubePatch", "KubeSchema", "KubeStorage", "MasterJoin", "Metrics", "PKI", "PodSecurity", "Printers",
      "Registry", "ResourceMetrics", "ServiceAllocation", "Strategies", "TLS", "Timing", "ValidationCore",
      "WatchCache", "WebhookClient", logging, nio, nioPosix,
    ]),
  library(
    "Admission", in: .apiServer,
    [
      "Bytes", "Catalog", "ComponentConfig", "Host", "KubeAccess", "KubeHelpers", "KubeObject", "KubeSchema",
      "KubeTypes", "PKI", "Quotas", "ValidationCore",
    ]),
  library(
    "AdmissionExpressions", in: .apiServer, ["CEL", "KubeAccess", "KubeCEL", "KubeObject", "ValidationCore"]),
  library(
    "AdmissionPolicies", in: .apiServer,
    [
      "Admission", "AdmissionExpressions", "CEL", "Catalog", "CustomResources", "KubeAccess", "KubeCEL",
      "KubeObject", "KubePatch", "KubeSchema", "Metrics", "ValidationCore", "ValidationRules",
    ]),
  library(
    "AdmissionWebhooks", in: .apiServer,
    [
      "Admission", "AdmissionExpressions", "Bytes", "Catalog", "ComponentMetrics", "KubeAccess", "KubeClient",
      "KubeObject", "KubePatch", "KubeSchema", "Metrics", "WebhookClient",
    ]),
  library(
    "Aggregation", in: .apiServer,
    [
      "Bytes", "Catalog", "Forwarding", "HTTP", "KubeAccess", "KubeClient", "KubeDiscovery", "KubeObject",
      "KubeSchema", "Metrics", "PKI", "TLS", "Timing", "WebhookClient", logging, nio,
    ]),
  library(
    "Audit", in: .apiServer,
    [
      "ComponentConfig", "HTTP", "Host", "KubeAccess", "KubeClient", "KubeObject", "KubeSchema", "Metrics",
      "TLS", "WebhookClient", deque, logging, nioPosix, system,
    ]),
  library("Catalog", in: .apiServer, ["CustomResources", "KubeObject", "KubeSchema"]),
  library(
    "ConversionWebhooks", in: .apiServer,
    [
      "Catalog", "CustomResources", "KubeObject", "KubeSchema", "KubeStorage", "PKI", "Registry",
      "ValidationCore", "WatchCache", "WebhookClient",
    ]),
  library("Conversions", in: .apiServer, ["KubeObject", "KubeSchema", "ValidationCore"]),
  library(
    "CustomResources", in: .apiServer,
    [
      "Conversions", "KubeObject", "KubePatch", "KubeSchema", "Printers", "Regex", "StringFormats",
      "ValidationCore", "ValidationRules",
    ]),
  library(
    "Encryption", in: .apiServer,
    [
      "Bytes", "CCiphers", "ComponentConfig", "HTTP2", "Host", "KubeObject", "KubeSchema", "KubeStorage",
      "Metrics", "PKI", "ProtobufRPC", nio, protobuf,
    ]),
  library(
    "ExternalAccess", in: .apiServer,
    [
      "Bytes", "CEL", "ComponentConfig", "Host", "KubeAccess", "KubeCEL", "KubeObject", "Metrics", "PKI",
      "TLS", "Timing", "WebhookClient", logging,
    ]),
  library(
    "FloatingAddress", in: .apiServer,
    [
      "AddressAnnouncement", "Bytes", "CScheduling", "ConnectionReset", "EtcdAPI", "EtcdClient",
      "FailureDetection", "Host", "KubeObject", "LoadBalancer", "Netlink", "PKI", "RawPackets", "Sockets",
      logging, nio, nioPosix, protobuf,
    ]),
  library(
    "FlowControl", in: .apiServer,
    ["Bytes", "HTTP", "Host", "KubeAccess", "KubeObject", "Metrics", deque, nio, nioPosix]),
  library(
    "Forwarding", in: .apiServer,
    ["HTTP", "Host", "KubeObject", "KubeSchema", "PKI", "RemoteCommand", "TLS", "Timing", nio, nioPosix]),
  library(
    "KubeAccess", in: .apiServer,
    ["BootstrapTokens", "Bytes", "KubeObject", "KubeSchema", "Metrics", "PKI", "Timing"]),
  library(
    "KubeDiscovery", in: .apiServer,
    ["Bytes", "Catalog", "CustomResources", "KubeObject", "KubeSchema", "PKI"]),
  library(
    "KubeStorage", in: .apiServer,
    ["Bytes", "EtcdAPI", "EtcdClient", "HTTP2", "PlantedBugs", "Timing", nio, protobuf]),
  library(
    "MasterJoin", in: .apiServer, ["BootstrapTokens", "Bytes", "Host", "KubeClient", "KubeObject", "PKI"]),
  library(
    "PodSecurity", in: .apiServer,
    [
      "Admission", "Catalog", "ComponentConfig", "KubeAccess", "KubeObject", "KubeSchema", "Metrics",
      "ValidationCore",
    ]),
  library("Printers", in: .apiServer, ["Conversions", "KubeObject", "KubeSchema", "ValidationCore"]),
  library(
    "Registry", in: .apiServer,
    [
      "Admission", "Catalog", "Conversions", "CustomResources", "Fencing", "KubeAccess", "KubeObject",
      "KubePatch",
      "KubeSchema", "KubeStorage", "PlantedBugs", "ServiceAllocation", "Strategies", "ValidationCore",
      "WatchCache",
    ]),
  library("ResourceMetrics", in: .apiServer, ["Catalog", "KubeObject", "KubeSchema"]),
  library(
    "ServiceAllocation", in: .apiServer, ["Bytes", "KubeObject", "KubeSchema", "KubeStorage", "Strategies"]),
  library(
    "Strategies", in: .apiServer,
    [
      "AdmissionExpressions", "Bytes", "CEL", "CELCost", "CustomResources", "KubeCEL", "KubeObject",
      "KubePatch", "KubeSchema", "PKI", "Regex", "StringFormats", "ValidationCore", "WorkloadStrategies",
    ]),
  library("ValidationCore", in: .apiServer, ["Bytes", "KubeObject", "KubePatch", "KubeSchema"]),
  library("ValidationRules", in: .apiServer, ["CEL", "CELCost", "KubeCEL", "KubeObject", "StringFormats"]),
  library("WatchCache", in: .apiServer, ["KubeStorage", "PlantedBugs", "Timing", deque, nio]),
  library(
    "WebhookClient", in: .apiServer,
    ["Bytes", "HTTP", "KubeAccess", "KubeClient", "KubeObject", "KubeSchema", "Timing", nio]),
  library(
    "WorkloadStrategies", in: .apiServer,
    ["Cron", "KubeObject", "KubePatch", "KubeSchema", "Regex", "TimeZones", "ValidationCore"]),

  library(
    "BatchControllers", in: .controllers,
    [
      "ControllerRuntime", "Cron", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes",
      "PlantedBugs", "TimeZones", "Timing",
    ]),
  library(
    "CloudController", in: .controllers,
    ["Bytes", "ControllerRuntime", "HostNetworking", "KubeClient", "KubeObject", "KubeTypes"]),
  library(
    "CoreControllers", in: .controllers,
    [
      "ControllerRuntime", "KubeClient", "KubeObject", "KubeSchema", "KubeTypes", "PKI", "PlantedBugs",
      "Timing",
    ]),
  library(
    "NetworkControllers", in: .controllers,
    [
      "ControllerRuntime", "HostNetworking", "KubeClient", "KubeHelpers", "KubeObject", "KubeTypes",
      "PlantedBugs",
    ]),
  library(
    "NodeControllers", in: .controllers,
    ["ControllerRuntime", "KubeClient", "KubeHelpers", "KubeObject", "KubeTypes", "PlantedBugs"]),
  library(
    "PolicyControllers", in: .controllers,
    [
      "ControllerRuntime", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes",
      "PlantedBugs", "Quotas",
    ]),
  library(
    "Scheduler", in: .controllers,
    [
      "Bytes", "ComponentConfig", "ComponentMetrics", "ControllerRuntime", "KubeClient", "KubeHelpers",
      "KubeObject", "KubeSchema", "KubeTypes", "Metrics", "PlantedBugs", "Timing", heap,
    ]),
  library(
    "StorageControllers", in: .controllers,
    ["ControllerRuntime", "KubeClient", "KubeHelpers", "KubeObject", "KubeTypes", "PKI", "PlantedBugs"]),
  library(
    "WorkloadControllers", in: .controllers,
    [
      "Bytes", "ControllerRuntime", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes",
      "PlantedBugs", "Timing",
    ]),

  library("CRI", in: .node, ["HTTP2", "ProtobufRPC", nio, protobuf]),
  library("CSI", in: .node, ["HTTP2", "ProtobufRPC", nio, protobuf]),
  library(
    "ClusterDNS", in: .node,
    [
      "ComponentHost", "ComponentMetrics", "ControllerRuntime", "HTTP", "Host", "HostNetworking",
      "KubeObject", "KubeSchema", "KubeTypes", "Metrics", "Sockets", logging, nio, nioPosix,
    ]),
  library(
    "ContainerRuntime", in: .node,
    [
      "Bytes", "CLinux", "CRI", "ContainerStatistics", "CredentialProviders", "DeviceAllocation",
      "DevicePlugins", "HTTP", "HTTP2", "Host", "KubeHelpers", "KubeObject", "KubeTypes", "Kubelet",
      "Metrics", "PKI", "PodEnvironment", "Programs", "ProtobufRPC", "TLS", "Timing", deque, logging, nio,
      nioPosix, protobuf,
    ]),
  library("ContainerStatistics", in: .node, ["Metrics"]),
  library(
    "CredentialProviders", in: .node,
    [
      "ComponentConfig", "Host", "KubeObject", "KubeTypes", "PodEnvironment", "Timing", logging, subprocess,
      system,
    ]),
  library("DeviceAllocation", in: .node, ["Bytes", "KubeObject", "KubeTypes"]),
  library(
    "DevicePlugins", in: .node,
    [
      "DeviceAllocation", "HTTP2", "Host", "KubeClient", "KubeObject", "KubeTypes", "Metrics",
      "PluginRegistration", "PodEnvironment", "ProtobufRPC", "Sockets", logging, nio, protobuf,
    ]),
  library("Inotify", in: .node, ["CLinux", nio, nioPosix]),
  library(
    "KubeProxy", in: .node,
    [
      "Bytes", "ComponentHost", "ComponentMetrics", "ConnectionReset", "ControllerRuntime", "HTTP", "Host",
      "HostNetworking", "KubeObject", "KubeSchema", "KubeTypes", "LoadBalancer", "Metrics", "NFTables",
      "Netlink", "Programs", "Sockets", "Timing", logging, nio, nioPosix,
    ]),
  library("NFTables", in: .node, ["KubeObject", "Netlink"]),
  library(
    "NetworkPolicies", in: .node,
    [
      "CLinux", "ComponentHost", "ControllerRuntime", "Host", "HostNetworking", "KubeClient", "KubeObject",
      "KubeSchema", "KubeTypes", "NFTables", "Netlink", "Programs", "Timing", nio, nioPosix,
    ]),
  library(
    "Kubelet", in: .node,
    [
      "ComponentMetrics", "ControllerRuntime", "DeviceAllocation", "KubeClient", "KubeHelpers", "KubeObject",
      "KubeSchema", "KubeTypes", "Metrics", "PlantedBugs", "Timing", deque,
    ]),
  library(
    "KubeletHost", in: .node,
    [
      "ComponentConfig", "ComponentHost", "ContainerRuntime", "ContainerStatistics", "ControllerRuntime",
      "CredentialProviders", "DeviceAllocation", "DevicePlugins", "HTTP", "Host", "KubeClient", "KubeObject",
      "KubeTypes", "Kubelet", "KubeletServer", "MachineIdentity", "Metrics", "NodeCredentials", "NodeVolumes",
      "PluginRegistration", "PodEnvironment", "RemoteCommand", "TLS", logging, nio, nioPosix,
    ]),
  library(
    "KubeletServer", in: .node,
    [
      "CLinux", "ComponentMetrics", "ContainerStatistics", "HTTP", "Host", "Inotify", "KubeClient",
      "KubeObject",
      "KubeTypes", "Kubelet", "Metrics", "PKI", "RemoteCommand", "TLS", "Timing", logging, nio, nioPosix,
      system,
    ]),
  library("MachineIdentity", in: .node, ["Host", "KubeObject", "Netlink", nio]),
  library(
    "NodeCredentials", in: .node,
    [
      "Host", "KubeClient", "KubeObject", "KubeSchema", "KubeTypes", "Metrics", "PKI", "TLS", "Timing",
      logging, nio,
    ]),
  library(
    "NodeNetwork", in: .node,
    [
      "AddressAnnouncement", "ComponentHost", "ControllerRuntime", "Host", "HostNetworking", "KubeClient",
      "KubeObject", "KubeSchema", "KubeTypes", "Netlink", "Programs", "RawPackets", "Timing", nio,
    ]),
  library(
    "NodeSupervisor", in: .node,
    [
      "BootstrapTokens", "CLinux", "CRI", "HTTP2", "Host", "HostNetworking", "KubeClient", "KubeObject",
      "KubeSchema", "KubeTypes", "MachineIdentity", "NodeCredentials", "PKI", "Programs", "ProtobufRPC",
      "Timing", logging, nio, nioPosix,
    ]),
  library(
    "NodeVolumes", in: .node,
    [
      "CLinux", "CSI", "ComponentHost", "ControllerRuntime", "HTTP2", "Host", "KubeClient", "KubeObject",
      "KubeSchema", "KubeTypes", "Metrics", "PKI", "PluginRegistration", "Programs", "VolumeManager", logging,
      nio, protobuf,
    ]),
  library(
    "PluginRegistration", in: .node, ["HTTP2", "Inotify", "ProtobufRPC", "Timing", logging, nio, protobuf]),
  library(
    "PodEnvironment", in: .node,
    [
      "Bytes", "CLinux", "ComponentHost", "ControllerRuntime", "Host", "KubeClient", "KubeHelpers",
      "KubeObject", "KubeSchema", "KubeTypes", "Timing", "VolumeManager", logging, nio,
    ]),
  library(
    "VolumeManager", in: .node, ["KubeHelpers", "KubeObject", "KubeTypes", "PKI", "PlantedBugs", "Timing"]),
  library(
    "SimulatedNodes", in: .node,
    [
      "Bytes", "ControllerRuntime", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes", "Kubelet",
      "Metrics", "Timing", "VolumeManager", deque,
    ]),

  library(
    "APILoadGenerator", in: .tools,
    ["HTTP", "Host", "KubeClient", "KubeObject", "KubeSchema", deque, histogram, nio, nioPosix]),
  library(
    "APISimulator", in: .tools,
    [
      "Admission", "Bytes", "Catalog", "Checkers", "KubeAccess", "KubeObject", "KubeSchema", "KubeStorage",
      "Registry", "WatchCache", deque, heap,
    ]),
  library("Checkers", in: .tools, [heap]),
  library("ClusterCertificates", in: .tools, ["Configuration", "Host", "PKI", "Reporting"]),
  library(
    "ClusterControl", in: .tools,
    ["Configuration", "EtcdAPI", "EtcdClient", "HTTP2", "Host", "Reporting", nio, protobuf]),
  library(
    "ClusterSimulator", in: .tools,
    [
      "APISimulator", "Bytes", "Checkers", "ControllerRuntime", "ControllerSet", "Fencing", "Host",
      "InMemoryCluster", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes", "Kubelet",
      "NodeControllers", "PlantedBugs", "Reporting", "Scheduler", "SimulatedNodes", "VolumeManager",
    ]),
  library("Console", in: .tools, ["Host"]),
  library(
    "ControllerSet", in: .tools,
    [
      "BatchControllers", "ControllerRuntime", "CoreControllers", "NetworkControllers", "NodeControllers",
      "PolicyControllers", "StorageControllers", "WorkloadControllers",
    ]),
  library(
    "Dashboard", in: .tools,
    [
      "CDashboardPage", "COpenSSL", "ClusterControl", "Configuration", "EtcdClient", "HTTP", "Host",
      "KubeClient", "KubeMonitor", "LoadGenerator", "MachineFailover", "PKI", "Reporting", "StoreMonitor",
      logging, nio, nioPosix,
    ]),
  library(
    "Doctor", in: .tools,
    [
      "AddressAnnouncement", "ClusterControl", "Configuration", "EtcdAPI", "EtcdClient", "HTTP", "Host",
      "HostNetworking", "KubeClient", "KubeObject", "MachineBackup", "MachineCertificates", "MachineService",
      "MachineState",
      "MachineUpgrade", "Netlink", "NodeSupervisor", "Programs", "Reporting", "TLS", "Timing", nio, nioPosix,
    ]),
  library(
    "FailoverTest", in: .tools,
    [
      "ClusterControl", "Configuration", "EtcdAPI", "EtcdClient", "HTTP2", "Host", "Reporting", nio, nioPosix,
      protobuf,
    ]),
  library("Images", in: .tools, ["Host", "KubeObject", "PKI", "Programs"]),
  library(
    "InMemoryCluster", in: .tools,
    [
      "Admission", "Bytes", "Catalog", "ControllerRuntime", "Fencing", "KubeAccess", "KubeClient",
      "KubeDiscovery",
      "KubeObject", "KubePatch", "KubeSchema", "KubeStorage", "KubeTypes", "Registry", "ServiceAllocation",
      deque, heap,
    ]),
  library(
    "JoinTokens", in: .tools,
    [
      "BootstrapTokens", "Host", "HostNetworking", "KubeAccess", "KubeClient", "KubeObject", "KubeSchema",
      "KubeTypes",
      "MasterJoin", "NodeSupervisor", "PKI",
    ]),
  library(
    "KubeMonitor", in: .tools,
    [
      "ComponentHost", "ControllerRuntime", "KubeClient", "KubeHelpers", "KubeObject", "KubeTypes", "PKI",
      nio, nioPosix,
    ]),
  library(
    "LoadGenerator", in: .tools,
    ["Bytes", "EtcdAPI", "EtcdClient", "HTTP2", "Host", "Reporting", histogram, nio, nioPosix, protobuf]),
  library(
    "LocalCluster", in: .tools,
    [
      "APICredentials", "ClusterCertificates", "ClusterControl", "Configuration", "Console", "EtcdClient",
      "HTTP", "Host", "KubeClient", "KubeMonitor", "KubeObject", "LocalNodes", "MachineState",
      "NodeSupervisor", "PKI", "ScrapeTargets", "TLS", "Timing", nio, nioPosix,
    ]),
  library(
    "LocalNodes", in: .tools, ["CLinux", "Configuration", "Host", "Images", "KubeObject", "Netlink", "PKI"]),
  library(
    "MachineBackup", in: .tools,
    [
      "Backup", "Bytes", "CSodium", "Configuration", "EtcdAPI", "EtcdClient", "Host", "KubeClient",
      "KubeObject", "MachineState", "Reporting", "SnapshotFile",
    ]),
  library(
    "MachineFailover", in: .tools,
    [
      "APICredentials", "ClusterControl", "ComponentHost", "Configuration", "ControllerRuntime", "EtcdAPI",
      "EtcdClient", "FailoverTest", "HTTP", "Host", "Images", "KubeClient", "KubeMonitor", "KubeObject",
      "KubeSchema", "KubeTypes", "LocalNodes", "Reporting", "Timing", nio, nioPosix, protobuf,
    ]),
  library(
    "MachineReset", in: .tools,
    [
      "CRI", "ContainerRuntime", "HTTP2", "Host", "KubeClient", "KubeObject", "KubeProxy", "MachineBackup",
      "MachineCertificates", "MachineSetup", "MachineState", "Netlink", "NetworkPolicies", "NodeNetwork",
      "NodeSupervisor", "PodEnvironment", "Programs", "ProtobufRPC", logging, nio, nioPosix,
    ]),
  library(
    "MachineService", in: .tools,
    [
      "BootstrapTokens", "EtcdClient", "Host", "HostNetworking", "KubeClient", "KubeObject", "KubeSchema",
      "KubeTypes", "MachineCertificates", "MachineState", "MachineUpgrade", "NodeSupervisor", "PKI",
      "Programs", "ScrapeTargets", "Timing", logging, nioPosix,
    ]),
  library(
    "MachineCertificates", in: .tools,
    [
      "APICredentials", "BootstrapTokens", "Bytes", "CCiphers", "ClusterCertificates", "EtcdAPI",
      "EtcdClient",
      "Host", "HostNetworking", "KubeClient", "KubeObject", "KubeSchema", "KubeTypes", "MachineState",
      "NodeCredentials",
      "NodeSupervisor", "PKI", "Reporting", "Timing", logging, nioPosix, protobuf,
    ]),
  library(
    "MachineSetup", in: .tools,
    [
      "BootstrapTokens", "Bytes", "CloudController", "Configuration", "Doctor", "EtcdAPI", "EtcdClient",
      "Host",
      "HostNetworking", "JoinTokens", "KubeClient", "KubeObject", "KubeSchema", "KubeTypes", "MachineBackup",
      "MachineCertificates", "MachineIdentity", "MachineService", "MachineState", "MachineUpgrade",
      "MemberTable", "Monitoring", "NodeSupervisor", "PKI", "Programs", logging, nio, protobuf,
    ]),
  library(
    "MachineState", in: .tools,
    [
      "Bytes", "CFileUser", "ComponentConfig", "EtcdAPI", "EtcdClient", "Host", "HostNetworking",
      "KubeClient", "KubeObject",
      "MasterJoin", "TLS",
      logging, nioPosix, protobuf,
    ]),
  library(
    "MachineAdoption", in: .tools,
    [
      "Configuration", "EtcdAPI", "EtcdClient", "Host", "KubeClient", "KubeObject", "KubeSchema", "KubeTypes",
      "MachineCertificates", "MachineService", "MachineState", "MachineUpgrade", "NodeSupervisor", "Programs",
      logging, nioPosix,
    ]),
  library(
    "MachineUpgrade", in: .tools,
    [
      "Backup", "ClusterControl", "EtcdAPI", "EtcdClient", "Host", "KubeClient", "KubeObject", "KubeSchema",
      "KubeTypes", "MachineState", "Programs", "Reporting", "Timing", logging, nio, nioPosix, protobuf,
    ]),
  library("ScrapeTargets", in: .tools, ["KubeClient", "KubeObject"]),
  library("SimulationRunner", in: .tools, ["Host", "PlantedBugs", "Reporting", "Simulator"]),
  library(
    "Simulator", in: .tools,
    [
      "Auth", "Authentication", "Bytes", "Checkers", "Configuration", "EtcdAPI", "EtcdClient", "EtcdServer",
      "HTTP2", "Keyspace", "Member", "MemberTable", "Metrics", "PlantedBugs", "Raft", "WriteAheadLog", heap,
      logging, nio, nioPosix, protobuf,
    ]),
  library(
    "StoreMonitor", in: .tools,
    ["Bytes", "EtcdAPI", "EtcdClient", "HTTP2", "Host", "Monitoring", nio, protobuf]),
  library("Top", in: .tools, ["Console", "EtcdClient", "Host", "Reporting", "StoreMonitor"]),

  library(
    "CommandSupport", in: .commands,
    ["Configuration", "EtcdClient", "Host", "Reporting", "TLS", arguments, logging]),
  library(
    "ComponentSupport", in: .commands,
    [
      "CommandSupport", "ComponentHost", "ControllerRuntime", "Host", "HostNetworking", "KubeClient",
      "KubeMonitor",
      "KubeObject", "MachineIdentity", "PKI", "TLS", arguments, logging,
    ]),
  library(
    "KubeCommands", in: .commands,
    [
      "APICredentials", "APILoadGenerator", "APIServer", "Admission", "Audit", "BatchControllers",
      "ClusterCertificates", "HostNetworking", "MachineCertificates",
      "BootstrapTokens", "CloudController", "ClusterControl", "CommandSupport", "ComponentHost",
      "ComponentSupport", "Configuration", "ControllerRuntime", "ControllerSet", "CoreControllers",
      "Dashboard", "EtcdClient", "ExternalAccess", "FailureDetection", "Host", "Images", "JoinTokens",
      "FloatingAddress", "KubeAccess", "KubeClient",
      "KubeObject", "LoadBalancer", "LocalCluster", "LocalNodes", "MachineFailover",
      "MachineState", "NetworkControllers", "NodeControllers",
      "PKI", "PolicyControllers", "Reporting", "Scheduler", "StorageControllers", "StoreCommands", "TLS",
      "TimeZones",
      "Top",
      "NodeSupervisor",
      "WorkloadControllers", arguments, logging, nio, nioPosix,
    ]),
  library(
    "MachineCommands", in: .commands,
    [
      "HostNetworking", "MachineAdoption", "MachineUpgrade",
      "BootstrapTokens", "MachineSetup", "NodeSupervisor",
      "Configuration", "MachineBackup", "MachineReset",
      "CommandSupport", "ComponentSupport", "Host", "KubeClient", "KubeObject", "MachineService",
      "MachineState", "Reporting",
      "Doctor", "MachineIdentity",
      "CBuildInfo", "CloudController",
      arguments, logging,
    ]),
  library(
    "NodeCommands", in: .commands,
    [
      "BootstrapTokens", "ClusterDNS", "CommandSupport", "ComponentConfig", "ComponentHost",
      "ComponentSupport", "Configuration", "Host", "HostNetworking", "Images", "KubeClient", "KubeObject",
      "KubeProxy",
      "KubeSchema", "KubeTypes", "KubeletHost", "MachineIdentity", "NodeCredentials", "NodeNetwork",
      "NetworkPolicies", "NodeSupervisor", "SimulatedNodes", "ValidationCore", "WorkloadStrategies",
      arguments, logging,
    ]),
  library(
    "SimulateCommands", in: .commands,
    [
      "ClusterSimulator", "CommandSupport", "Host", "SimulationRunner", "StoreCommands",
      arguments,
    ]),
  library(
    "StoreCommands", in: .commands,
    [
      "Backup", "Checkers", "ClusterCertificates", "ClusterControl", "CommandSupport", "Configuration",
      "EtcdClient", "EtcdFlags", "FailoverTest", "Host", "LoadGenerator", "MasterProcess", "PlantedBugs",
      "SimulationRunner", "Simulator", arguments, logging, nio,
    ]),
  executable(
    "tern",
    [
      "CAllocator", "CBuildInfo", "CommandSupport", "KubeCommands", "MachineCommands", "NodeCommands",
      "SimulateCommands",
      "StoreCommands",
      arguments,
    ]),
  executable("tern-store", ["CAllocator", "CBuildInfo", "CommandSupport", "StoreCommands", arguments]),
]

let moduleTests: [Target] = [
  tests("Bytes", in: .base),
  tests("Host", in: .base, [logging]),
  tests("Metrics", in: .base),
  tests("Programs", in: .base),
  tests("Reporting", in: .base),
  tests("Timing", in: .base),
  tests("HTTP2", in: .network, ["TestSupport", nio, nioEmbedded, nioPosix], exclude: ["interop"]),
  tests("HTTP", in: .network, ["PKI", "TLS", "TestSupport", nio, nioPosix]),
  tests("FailureDetection", in: .network, ["Sockets", "TestSupport", logging, nio, nioPosix]),
  tests("LoadBalancer", in: .network, ["FailureDetection", "HTTP", "PKI", nio, nioPosix]),
  tests("ConnectionReset", in: .network, ["RawPackets", nio]),
  tests("Netlink", in: .network),
  tests("PKI", in: .network),
  tests("SPDY", in: .network),
  tests("Sockets", in: .network, [nio, nioEmbedded, nioPosix]),
  tests("TLS", in: .network, ["Host", "PKI", logging, nio, nioEmbedded]),
  tests("Auth", in: .store, ["Bytes"]),
  tests("Authentication", in: .store, ["Auth", "PKI"]),
  tests("Backup", in: .store, ["Configuration", "Host"], exclude: ["etcd.snapshot"]),
  tests("Configuration", in: .store, ["TestSupport"]),
  tests("EtcdAPI", in: .store, [protobuf]),
  tests("EtcdClient", in: .store, ["EtcdAPI", "HTTP2", nio, nioEmbedded, protobuf]),
  tests("EtcdFlags", in: .store, ["Configuration"]),
  tests("EtcdGateway", in: .store, ["Configuration", "HTTP2", nio, nioEmbedded]),
  tests(
    "EtcdServer", in: .store,
    [
      "Auth", "Authentication", "Bytes", "EtcdAPI", "HTTP2", "Keyspace", "Member", "MemberTable", "Metrics",
      "Raft", logging, nio, nioPosix, protobuf,
    ]),
  tests("EtcdSnapshot", in: .store, ["Bytes", "Keyspace"]),
  tests("Keyspace", in: .store, ["Auth", "Bytes", "LMDB", "MemberTable"]),
  tests("LMDB", in: .store),
  tests("MasterProcess", in: .store),
  tests("MemberTable", in: .store, ["Bytes"]),
  tests(
    "Member", in: .store,
    [
      "Auth", "Bytes", "Configuration", "Host", "Keyspace", "MemberTable", "Metrics", "Monitoring", "Raft",
      "Sockets", "TestSupport", "WriteAheadLog", logging, nio, nioEmbedded, nioPosix,
    ]),
  tests("Monitoring", in: .store, ["Bytes"]),
  tests("Raft", in: .store, ["TestSupport"], exclude: ["Scenarios"]),
  tests("Reconfiguration", in: .store, ["Configuration", "MemberTable", "Raft"]),
  tests("SnapshotFile", in: .store),
  tests("WriteAheadLog", in: .store, ["Bytes", "Raft"]),
  tests("BootstrapTokens", in: .kubernetes, ["KubeObject"]),
  tests("CELCost", in: .kubernetes, ["CEL", "KubeCEL"]),
  tests("CEL", in: .kubernetes, ["KubeObject"]),
  tests("ComponentConfig", in: .kubernetes, ["KubeObject"]),
  tests(
    "ComponentHost", in: .kubernetes,
    [
      "Bytes", "ControllerRuntime", "Fencing", "HTTP", "KubeClient", "KubeObject", "KubePatch", "KubeSchema",
      "KubeTypes", "Metrics", "TLS", "TestSupport", logging, nio, nioPosix,
    ]),
  tests("ComponentMetrics", in: .kubernetes, ["Metrics"]),
  tests(
    "ControllerRuntime", in: .kubernetes,
    ["Bytes", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes", "Metrics"]),
  tests("Cron", in: .kubernetes, ["KubeObject", "TimeZones"]),
  tests("Fencing", in: .kubernetes, ["KubeObject"]),
  tests("KubeCEL", in: .kubernetes, ["Bytes", "CEL", "KubeObject", "TestSupport"]),
  tests(
    "KubeClient", in: .kubernetes,
    [
      "FailureDetection", "HTTP", "Host", "KubeObject", "KubePatch", "KubeSchema", "KubeTypes", "PKI", "TLS",
      "TestSupport", logging, nio, nioPosix,
    ]),
  tests("KubeHelpers", in: .kubernetes, ["ControllerRuntime", "KubeObject", "KubeTypes"]),
  tests("KubeObject", in: .kubernetes, ["KubeSchema", "TestSupport"]),
  tests("KubePatch", in: .kubernetes, ["KubeObject", "KubeSchema"]),
  tests("KubeSchema", in: .kubernetes),
  tests("KubeTypes", in: .kubernetes, ["KubeObject", "KubeSchema"]),
  tests("Regex", in: .kubernetes),
  tests("RemoteCommand", in: .kubernetes, ["HTTP", "SPDY", nio, nioPosix]),
  tests("StringFormats", in: .kubernetes),
  tests("TimeZones", in: .kubernetes, ["Cron", "KubeObject"]),
  tests("APICredentials", in: .apiServer, ["Bytes", "Host", "PKI", "TLS"]),
  tests(
    "APIServer", in: .apiServer,
    [
      "Bytes", "EtcdClient", "FailureDetection", "HTTP", "Host", "KubeAccess", "KubeObject", "KubeSchema",
      "KubeStorage", "PKI", "Strategies", "TLS", "ValidationCore", "WatchCache", nio, nioPosix,
    ]),
  tests("AdmissionExpressions", in: .apiServer, ["CEL", "KubeAccess", "KubeObject"]),
  tests(
    "AdmissionPolicies", in: .apiServer, ["Admission", "Catalog", "KubeAccess", "KubeObject", "KubeSchema"]),
  tests(
    "Admission", in: .apiServer,
    ["Bytes", "Catalog", "KubeAccess", "KubeObject", "KubeSchema", "PKI", "Quotas"]),
  tests("AdmissionWebhooks", in: .apiServer, ["KubeObject", "WebhookClient"]),
  tests("Aggregation", in: .apiServer, ["Forwarding", "HTTP", "KubeAccess", "KubeObject", "WebhookClient"]),
  tests(
    "Audit", in: .apiServer, ["ComponentConfig", "HTTP", "KubeAccess", "KubeObject", "Metrics", logging]),
  tests("Conversions", in: .apiServer, ["KubeObject", "KubeSchema"]),
  tests("CustomResources", in: .apiServer, ["KubeObject", "KubeSchema", "ValidationCore"]),
  tests(
    "Encryption", in: .apiServer,
    ["Bytes", "ComponentConfig", "KubeSchema", "KubeStorage", nio, nioPosix, protobuf]),
  tests("ExternalAccess", in: .apiServer, ["Bytes", "ComponentConfig", "KubeAccess", "KubeObject"]),
  tests(
    "FlowControl", in: .apiServer, ["Bytes", "HTTP", "KubeAccess", "KubeObject", "Strategies", nio, nioPosix]),
  tests(
    "FloatingAddress", in: .apiServer, ["Bytes", "ConnectionReset", "FailureDetection", "KubeObject", nio]),
  tests("Forwarding", in: .apiServer, ["HTTP", "KubeObject", "PKI", "TLS", "TestSupport", nio, nioPosix]),
  tests(
    "KubeAccess", in: .apiServer,
    ["BootstrapTokens", "Bytes", "CoreControllers", "KubeObject", "KubeSchema", "PKI", "TestSupport"]),
  tests(
    "KubeDiscovery", in: .apiServer,
    ["Catalog", "CustomResources", "KubeObject", "KubeSchema", "TestSupport"]),
  tests("KubeStorage", in: .apiServer, ["EtcdAPI", "EtcdClient", "TestSupport", nio, nioPosix]),
  tests("MasterJoin", in: .apiServer, ["BootstrapTokens", "KubeObject"]),
  tests(
    "PodSecurity", in: .apiServer,
    ["Admission", "Catalog", "ComponentConfig", "KubeAccess", "KubeObject", "KubeSchema"]),
  tests("Printers", in: .apiServer, ["KubeObject", "KubeSchema"]),
  tests(
    "Registry", in: .apiServer,
    [
      "Admission", "Catalog", "Fencing", "KubeAccess", "KubeObject", "KubeSchema", "KubeStorage",
      "ServiceAllocation",
    ]),
  tests("ResourceMetrics", in: .apiServer, ["KubeObject"]),
  tests(
    "ServiceAllocation", in: .apiServer,
    ["EtcdClient", "KubeObject", "KubeStorage", "TestSupport", nio, nioPosix]),
  tests(
    "Strategies", in: .apiServer,
    ["Bytes", "CustomResources", "KubeObject", "KubePatch", "KubeSchema", "PKI", "ValidationCore"]),
  tests("ValidationCore", in: .apiServer, ["KubeObject", "KubeSchema"]),
  tests("ValidationRules", in: .apiServer, ["CEL", "KubeObject"]),
  tests(
    "WatchCache", in: .apiServer, ["Bytes", "EtcdClient", "KubeStorage", "TestSupport", deque, nio, nioPosix]),
  tests("WebhookClient", in: .apiServer, ["HTTP", "KubeClient", "KubeObject", nio, nioPosix]),
  tests("WorkloadStrategies", in: .apiServer, ["KubeObject", "KubeSchema", "ValidationCore"]),
  tests(
    "BatchControllers", in: .controllers,
    ["ControllerRuntime", "Cron", "InMemoryCluster", "KubeHelpers", "KubeObject", "KubeTypes", "TimeZones"]),
  tests(
    "CloudController", in: .controllers,
    ["ControllerRuntime", "HostNetworking", "InMemoryCluster", "KubeClient", "KubeObject", "KubeTypes"]),
  tests(
    "CoreControllers", in: .controllers,
    ["ControllerRuntime", "InMemoryCluster", "KubeClient", "KubeObject", "KubeSchema", "KubeTypes", "PKI"]),
  tests(
    "NetworkControllers", in: .controllers,
    ["Bytes", "ControllerRuntime", "InMemoryCluster", "KubeHelpers", "KubeObject", "KubeSchema", "KubeTypes"]),
  tests(
    "NodeControllers", in: .controllers,
    ["ControllerRuntime", "InMemoryCluster", "KubeHelpers", "KubeObject", "KubeTypes"]),
  tests(
    "PolicyControllers", in: .controllers,
    [
      "ControllerRuntime", "InMemoryCluster", "KubeClient", "KubeHelpers", "KubeObject", "KubeSchema",
      "KubeTypes",
    ]),
  tests(
    "Scheduler", in: .controllers,
    [
      "Bytes", "ComponentConfig", "ControllerRuntime", "InMemoryCluster", "KubeHelpers", "KubeObject",
      "KubeTypes", "Metrics",
    ]),
  tests(
    "StorageControllers", in: .controllers,
    ["ControllerRuntime", "InMemoryCluster", "KubeHelpers", "KubeObject", "KubeTypes"]),
  tests(
    "WorkloadControllers", in: .controllers,
    ["ControllerRuntime", "InMemoryCluster", "KubeHelpers", "KubeObject", "KubeTypes"]),
  tests("ClusterDNS", in: .node, ["Bytes", "ControllerRuntime", "KubeObject", "KubeTypes", "Metrics"]),
  tests(
    "ContainerRuntime", in: .node,
    [
      "CRI", "ContainerStatistics", "CredentialProviders", "HTTP", "HTTP2", "Images", "KubeHelpers",
      "KubeObject", "KubeTypes", "Kubelet", "Metrics", "PKI", "PodEnvironment", "ProtobufRPC", "TLS",
      "TestSupport", logging, nio, nioPosix, protobuf,
    ]),
  tests("ContainerStatistics", in: .node),
  tests("CredentialProviders", in: .node, ["ComponentConfig", "KubeObject", "KubeTypes", logging]),
  tests("DeviceAllocation", in: .node, ["Bytes", "KubeObject", "KubeTypes"]),
  tests(
    "DevicePlugins", in: .node,
    [
      "DeviceAllocation", "HTTP2", "KubeObject", "KubeTypes", "PluginRegistration", "PodEnvironment",
      "ProtobufRPC", "TestSupport", logging, nio, nioPosix, protobuf,
    ]),
  tests(
    "KubeProxy", in: .node, ["Bytes", "ControllerRuntime", "KubeObject", "KubeTypes", "Metrics", "NFTables"]),
  tests(
    "KubeletHost", in: .node,
    [
      "ComponentConfig", "ContainerRuntime", "Host", "KubeObject", "KubeTypes", "Kubelet", "KubeletServer",
      "NodeCredentials", "PodEnvironment", "TLS",
    ]),
  tests(
    "KubeletServer", in: .node,
    [
      "ContainerStatistics", "HTTP", "KubeClient", "KubeObject", "KubeTypes", "Kubelet", "PKI",
      "RemoteCommand", "TLS", logging, nio, nioPosix,
    ]),
  tests(
    "Kubelet", in: .node,
    [
      "ControllerRuntime", "DeviceAllocation", "InMemoryCluster", "KubeClient", "KubeHelpers", "KubeObject",
      "KubeSchema", "KubeTypes",
    ]),
  tests(
    "NodeCredentials", in: .node,
    [
      "HTTP", "Host", "KubeClient", "KubeObject", "KubeTypes", "PKI", "TLS", "TestSupport", logging, nio,
      nioPosix,
    ]),
  tests(
    "NodeNetwork", in: .node,
    ["AddressAnnouncement", "ControllerRuntime", "HostNetworking", "KubeObject", "KubeTypes", "RawPackets"]),
  tests(
    "NetworkPolicies", in: .node,
    ["Bytes", "ControllerRuntime", "KubeObject", "KubeSchema", "KubeTypes", "NFTables"]),
  tests("NodeSupervisor", in: .node, ["BootstrapTokens", "KubeClient", "KubeObject", "PKI"]),
  tests(
    "NodeVolumes", in: .node,
    [
      "CLinux", "HTTP2", "Host", "KubeClient", "KubeObject", "KubeTypes", "VolumeManager", logging, nio,
      nioPosix,
    ]),
  tests("PluginRegistration", in: .node, ["TestSupport", nio, nioPosix]),
  tests(
    "PodEnvironment", in: .node,
    ["CLinux", "ControllerRuntime", "KubeObject", "KubeTypes", "TestSupport", "VolumeManager", logging]),
  tests("VolumeManager", in: .node, ["KubeObject", "KubeTypes"]),
  tests(
    "SimulatedNodes", in: .node,
    ["ControllerRuntime", "InMemoryCluster", "KubeHelpers", "KubeObject", "KubeTypes"]),
  tests("APISimulator", in: .tools, ["Checkers"]),
  tests("Checkers", in: .tools),
  tests("ClusterControl", in: .tools, ["EtcdAPI", "EtcdClient", "HTTP2", protobuf]),
  tests("ClusterSimulator", in: .tools),
  tests("Console", in: .tools),
  tests("ControllerSet", in: .tools),
  tests("Dashboard", in: .tools, ["HTTP", "KubeMonitor"]),
  tests("Doctor", in: .tools, ["KubeClient", "KubeObject", "MachineState"]),
  tests("FailoverTest", in: .tools),
  tests("Images", in: .tools, ["KubeObject", "PKI"]),
  tests("InMemoryCluster", in: .tools, ["ControllerRuntime", "KubeClient", "KubeObject", "KubeTypes"]),
  tests(
    "KubeMonitor", in: .tools,
    [
      "ControllerRuntime", "HTTP", "KubeClient", "KubeObject", "KubeTypes", "Reporting", "TestSupport", nio,
      nioPosix,
    ]),
  tests("LoadGenerator", in: .tools, ["EtcdClient", "HTTP2", nio]),
  tests("LocalCluster", in: .tools, ["ClusterControl", "Configuration", "KubeObject", "LocalNodes"]),
  tests("LocalNodes", in: .tools, ["Configuration", "Host", "KubeObject"]),
  tests(
    "MachineBackup", in: .tools,
    ["Bytes", "Host", "KubeObject", "MachineState", "SnapshotFile", "TestSupport"]),
  tests(
    "MachineCertificates", in: .tools,
    [
      "ClusterCertificates", "Host", "KubeClient", "KubeObject", "MachineState", "PKI", "TestSupport",
      logging,
    ]),
  tests("MachineReset", in: .tools, ["MachineState"]),
  tests("MachineFailover", in: .tools, ["Reporting"]),
  tests(
    "MachineService", in: .tools,
    [
      "Configuration", "HTTP", "Host", "KubeClient", "KubeObject", "KubeTypes", "MachineState", "TestSupport",
      logging, nio, nioPosix,
    ]),
  tests("MachineSetup", in: .tools, ["Host", "KubeClient", "KubeObject", "MachineState"]),
  tests("MachineAdoption", in: .tools, ["Host", "KubeClient", "KubeObject", "MachineState"]),
  tests("MachineUpgrade", in: .tools, ["KubeObject"]),
  tests("SimulationRunner", in: .tools, ["Host"]),
  tests("Simulator", in: .tools),
  tests("StoreMonitor", in: .tools, ["Monitoring"]),
  tests("Top", in: .tools, ["StoreMonitor"]),
  tests("CommandSupport", in: .commands),
]

/// Recovery from every state that a power loss can leave on disk: a test library and a program that runs it.
let powerLoss: [Target] = [
  .target(name: "CFileRecorder", path: "Tests/PowerLoss/CFileRecorder"),
  .target(
    name: "CrashImages", dependencies: ["CFileRecorder", "Keyspace", "Member", "Raft", "WriteAheadLog"],
    path: "Tests/PowerLoss/CrashImages",
    // It models a disk sector by sector, which is ten times as fast when optimised.
    swiftSettings: strict + [.unsafeFlags(["-O"], .when(configuration: .debug))]),
  .executableTarget(
    name: "crash-images", dependencies: ["CrashImages"], path: "Tests/PowerLoss/crash-images",
    swiftSettings: strict),
  .testTarget(
    name: "CrashImagesTests", dependencies: ["CrashImages"], path: "Tests/PowerLoss/CrashImagesTests",
    swiftSettings: strict),
]

/// The fuzzer's targets: tests of what the fuzzer kept, or the fuzzer.
let fuzz: Target = {
  let dependencies: [Target.Dependency] = [
    "Bytes", "Checkers", "ClusterDNS", "Configuration", "EtcdAPI", "EtcdServer", "HTTP", "HTTP2", "Keyspace",
    "Auth", "Authentication", "EtcdFlags", "EtcdGateway", "EtcdSnapshot", "MemberTable", "Monitoring",
    "CEL", "CELCost", "KubeCEL", "KubeObject", "KubeletServer", "MachineBackup", "Regex", "SPDY",
    "KubePatch", "KubeSchema", "LMDB", "Member", "PKI", "Raft", "WriteAheadLog", logging, nio, nioEmbedded,
    nioPosix, protobuf,
  ]
  guard let fuzzing else {
    return .testTarget(
      name: "FuzzTests", dependencies: dependencies, path: "Tests/Fuzz",
      exclude: ["Program", "Corpus"],
      swiftSettings: strict)
  }
  return .executableTarget(
    name: "fuzz", dependencies: dependencies, path: "Tests/Fuzz", exclude: ["Tests", "Corpus"],
    swiftSettings: strict,
    linkerSettings: [
      .unsafeFlags(["-sanitize=address", fuzzing, "-lstdc++"])
    ])
}()

/// Makes each target depend directly on all of our targets that it depends on indirectly.
///
/// SwiftPM recompiles a module only when a direct dependency has changed. But the size of a struct may depend on a
/// module further down: if A uses B's struct, which holds one of C's, then a new field in C leaves B's interface as it
/// is. A would keep the old size, and the next incremental build would write past a variable on its stack.
func addingIndirectDependencies(_ targets: [Target]) -> [Target] {
  var direct: [String: [String]] = [:]
  for target in targets {
    direct[target.name] = target.dependencies.compactMap { dependency in
      switch dependency {
      case .byNameItem(let name, _), .targetItem(let name, _): name
      default: nil
      }
    }
  }
  for target in targets {
    var (all, pending) = (Set<String>(), direct[target.name, default: []])
    while let name = pending.popLast() {
      if all.insert(name).inserted { pending += direct[name, default: []] }
    }
    target.dependencies += all.subtracting(direct[target.name, default: []]).sorted().map {
      .target(name: $0)
    }
  }
  return targets
}

let package = Package(
  name: "tern",
  products: [
    .executable(name: "tern", targets: ["tern"]),
    .executable(name: "tern-store", targets: ["tern-store"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.0"),
    .package(url: "https://github.com/apple/swift-protobuf", from: "1.39.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.0"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.0"),
    .package(url: "https://github.com/apple/swift-system", from: "1.5.0"),
    // Its default trait brings Foundation.
    .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.0", traits: []),
    .package(url: "https://github.com/LebJe/TOMLKit", from: "0.6.0"),
    .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", from: "0.2.0"),
  ],
  targets: addingIndirectDependencies(
    cModules + modules + moduleTests + powerLoss + [
      .target(name: "TestSupport", path: "Tests/TestSupport", swiftSettings: strict),
      .testTarget(name: "RepositoryTests", dependencies: ["TestSupport"], swiftSettings: strict),
      fuzz,
    ]),
  swiftLanguageModes: [.v6],
  cxxLanguageStandard: .cxx17
)
