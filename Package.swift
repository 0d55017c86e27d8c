// swift-tools-version: 6.2
import PackageDescription

/// `scripts/fuzz` sets this to the path of libFuzzer's library: then our modules, and not what they depend on, are
/// built to be fuzzed.
let fuzzing = Context.environment["TERN_FUZZ_LIBRARY"]

let fuzzed: [SwiftSetting] =
  fuzzing == nil
  ? [] : [.unsafeFlags(["-sanitize=fuzzer,address", "-assert-config", "Debug", "-enable-testing"])]

/// The fuzzer links these only because its decoders' modules import them, so it spares the compiler's time on them.
let unfuzzed: Set<String> = [
  "ComponentHost", "ContainerStatistics", "ControllerRuntime", "DeviceAllocation", "EtcdClient",
  "FailureDetection", "KubeClient", "KubeHelpers", "KubeTypes", "Kubelet", "MachineMembership",
  "MachineState",
  "MasterProcess", "Netlink", "StoreAdministration", "TLS",
]

/// Settings of our modules alone come by the environment: as arguments of `swift build` they would have all
/// dependencies compiled anew.
func settings(if variable: String, _ settings: SwiftSetting...) -> [SwiftSetting] {
  Context.environment[variable] == nil ? [] : settings
}

/// The debug build always has these switches.
let faulty = settings(if: "TERN_FAULTS", .define("PLANTED_BUGS"), .define("FAILPOINTS"))
let spotless = settings(if: "TERN_WARNINGS_AS_ERRORS", .unsafeFlags(["-warnings-as-errors"]))

let strict: [SwiftSetting] =
  faulty + spotless + [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    // The debug build, and so every test, checks exclusive access as it runs; the release build saves the time.
    .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)),
  ]

/// The modules that the release build optimizes, under the part of `docs/benchmarks.md` that needs them. Any other
/// module compiles in a quarter of the time.
let optimized: Set<String> = [
  // The store beside etcd.
  "Bytes", "EtcdAPI", "EtcdClient", "EtcdGateway", "EtcdServer", "Failpoints", "HTTP", "HTTP2", "Host",
  "Keyspace", "LMDB", "MasterProcess", "Member", "MemberHealth", "MemberTable", "Metrics", "PKI",
  "PlantedBugs", "Primitives", "Raft", "Sockets", "StoreAuthentication", "StoreAuthorization", "TLS",
  "Timing", "WriteAheadLog",
  // Archiving, and the time of a restore.
  "Archive", "BackupFile", "ObjectStorage", "SnapshotFile", "Snapshots",
  // Losing a machine or a node, and a cluster at rest.
  "ConnectionReset", "FailureDetection", "FloatingAddress", "LoadBalancer", "NodeLiveness", "RawPackets",
  "SelfFencing",
  // The API server beside kube-apiserver.
  "APIServer", "Admission", "AdmissionExpressions", "AdmissionPolicies", "AdmissionWebhooks", "Aggregation",
  "Audit", "CEL", "CELCost", "Catalog", "ComponentMetrics", "ConversionWebhooks", "Conversions",
  "CustomResources", "Encryption", "ExternalAccess", "FlowControl", "Forwarding", "KubeAccess", "KubeCEL",
  "KubeDiscovery", "KubeObject", "KubePatch", "KubeSchema", "KubeStorage", "LeaseFencing", "PodSecurity",
  "Printers", "Quotas", "Regex", "Registry", "ResourceMetrics", "ServiceAllocation", "Sharding", "Strategies",
  "StringFormats", "TimeZones", "ValidationCore", "ValidationRules", "WatchCache", "WebhookClient",
  "WorkloadStrategies",
  // The scheduler and the controller manager, and a large cluster.
  "BatchControllers", "ComponentHost", "ControllerRuntime", "ControllerSet", "CoreControllers",
  "HostNetworking", "KubeClient", "KubeHelpers", "KubeTypes", "NetworkControllers", "NodeControllers",
  "PolicyControllers", "ResourceClaims", "Scheduler", "StorageControllers", "WorkloadControllers",
  // The kubelet, the proxy and network policies.
  "CRI", "ClusterDNS", "ContainerRuntime", "ContainerStatistics", "DeviceAllocation", "KubeProxy", "Kubelet",
  "NFTables", "Netlink", "NetworkPolicies", "NodeNetwork", "ProtobufRPC", "RemoteCommand", "SimulatedNodes",
  "VolumeManager",
  // The programs that measure, and the dashboard of a large cluster.
  "APILoadGenerator", "FailoverTest", "KubeMonitor", "LoadGenerator",
  // The searches of the store's seeds, crash images and states.
  "Checkers", "StoreSimulator", "CrashImages", "RaftSearch",
]

/// Only `make test-deep` runs enough seeds of these to repay the optimizer.
let optimizedSimulators: Set<String> =
  Context.environment["TERN_OPTIMIZE_SIMULATORS"] == nil
  ? [] : ["APISimulator", "ClusterSimulator", "InMemoryCluster"]

/// Those of `optimized` that no request to a member runs through. `scripts/build` leaves them unoptimized as long as
/// it has only built `tern-masters`. No optimized module of that program may import one: it would be compiled twice.
let optimizedLater: Set<String> = [
  "Archive", "BackupFile", "FailoverTest", "HTTP", "MasterProcess", "ObjectStorage", "Snapshots",
]
let postponed = Context.environment["TERN_QUICK_BUILD"] == nil ? [] : optimizedLater

func swiftSettings(of name: String) -> [SwiftSetting] {
  // They go through millions of sectors or states, which is ten times as fast when optimized.
  if name == "CrashImages" || name == "RaftSearch" {
    return strict + [.unsafeFlags(["-O"], .when(configuration: .debug))]
  }
  if fuzzing != nil { return strict + (unfuzzed.contains(name) ? [.unsafeFlags(["-Onone"])] : fuzzed) }
  if optimized.contains(name) && !postponed.contains(name) || optimizedSimulators.contains(name) {
    return strict
  }
  return strict + [.unsafeFlags(["-Onone", "-assert-config", "Release"], .when(configuration: .release))]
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

/// The package of each module that is not ours.
let packages = [
  "ArgumentParser": "swift-argument-parser", "DequeModule": "swift-collections",
  "HeapModule": "swift-collections", "Histogram": "hdrhistogram-swift", "Logging": "swift-log",
  "NIOConcurrencyHelpers": "swift-nio",
  "NIOCore": "swift-nio", "NIOEmbedded": "swift-nio", "NIOHTTP1": "swift-nio", "NIOPosix": "swift-nio",
  "Subprocess": "swift-subprocess", "SwiftProtobuf": "swift-protobuf", "SystemPackage": "swift-system",
  "TOMLKit": "TOMLKit",
]

/// Only our dependencies use these. SwiftPM warns of a pinned package unless one of our targets names it.
let indirectProducts: [Target.Dependency] = [
  .product(name: "Atomics", package: "swift-atomics"),
  .product(name: "RealModule", package: "swift-numerics"),
]

/// What tests read at run time.
let testData = [
  "SnapshotsTests": ["etcd.snapshot"], "HTTP2Tests": ["interop"], "KeyspaceTests": ["Recordings"],
  "RaftTests": ["Recordings", "Scenarios"], "SystemCallTests": ["Recordings"],
  "WriteAheadLogTests": ["Recordings"],
]

/// Returns the target of one row of `moduleTable`.
func swiftTarget(at path: String, imports: [String]) -> Target {
  let name = String(path.split(separator: "/").last ?? "")
  let dependencies: [Target.Dependency] = imports.map { module in
    packages[module].map { .product(name: module, package: $0) } ?? .target(name: module)
  }
  let settings = swiftSettings(of: name)
  if name == "Fuzz" { return fuzzTarget(dependencies) }
  if name == "crash-images" || name == "raft-search" {
    return .executableTarget(name: name, dependencies: dependencies, path: path, swiftSettings: settings)
  }
  if name.hasPrefix("tern") {
    return .executableTarget(
      name: name, dependencies: dependencies + ["CAllocator"] + indirectProducts, path: path,
      swiftSettings: settings,
      // A fault build keeps the shared runtime, which finds the toolchain's backtracer.
      linkerSettings: Context.environment["TERN_FAULTS"] == nil
        ? [.unsafeFlags(staticRuntime, .when(configuration: .release))] : [])
  }
  if name.hasSuffix("Tests") {
    return .testTarget(
      name: name, dependencies: dependencies, path: path, exclude: testData[name] ?? [],
      swiftSettings: settings)
  }
  return .target(name: name, dependencies: dependencies, path: path, swiftSettings: settings)
}

/// The fuzzer, or the tests of the inputs that it kept.
func fuzzTarget(_ dependencies: [Target.Dependency]) -> Target {
  guard let fuzzing else {
    return .testTarget(
      name: "FuzzTests", dependencies: dependencies, path: "Tests/Fuzz", exclude: ["Program", "Corpus"],
      swiftSettings: strict)
  }
  return .executableTarget(
    name: "fuzz", dependencies: dependencies, path: "Tests/Fuzz", exclude: ["Tests", "Corpus"],
    swiftSettings: strict + fuzzed,
    linkerSettings: [.unsafeFlags(["-sanitize=address", fuzzing, "-lstdc++"])])
}

func cLibrary(_ path: String, links: [LinkerSetting] = [], exclude: [String] = []) -> Target {
  .target(
    name: String(path.split(separator: "/").last ?? ""), path: path, exclude: exclude, linkerSettings: links)
}

let cModules: [Target] = [
  // Debug builds keep the system's allocator, which the sanitizers need.
  cLibrary("Sources/Base/CAllocator", links: [.linkedLibrary("jemalloc", .when(configuration: .release))]),
  cLibrary("Sources/Base/CChecksum"),
  cLibrary("Sources/Base/CCrash"),
  cLibrary("Sources/Base/CCrypt", links: [.linkedLibrary("crypt")]),
  cLibrary("Sources/Base/CFileUser"),
  cLibrary("Sources/Base/CLinux"),
  cLibrary("Sources/Base/CScheduling"),
  // `tern --version` names the commit. As a define of one C file, a new commit recompiles nothing else.
  .target(
    name: "CBuildInfo", path: "Sources/Commands/CBuildInfo",
    cSettings: Context.environment["TERN_COMMIT"].map { [.define("TERN_COMMIT", to: "\"\($0)\"")] }),
  cLibrary("Sources/Network/COpenSSL", links: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
  cLibrary("Sources/Kubernetes/CRE2", links: [.linkedLibrary("re2")]),
  cLibrary("Sources/APIServer/CCiphers", links: [.linkedLibrary("crypto"), .linkedLibrary("sodium")]),
  cLibrary("Sources/Tools/CDashboardPage", exclude: ["page"]),
  cLibrary("Sources/Network/CZlib", links: [.linkedLibrary("z"), .linkedLibrary("isal")]),
  cLibrary("Tests/PowerLoss/CFileRecorder"),
  .systemLibrary(name: "CSodium", path: "Sources/Store/CSodium", providers: [.apt(["libsodium-dev"])]),
  .systemLibrary(name: "CLibYAML", path: "Sources/Base/CLibYAML", providers: [.apt(["libyaml-dev"])]),
  .systemLibrary(
    name: "CLMDB", path: "Sources/Store/CLMDB", pkgConfig: "lmdb", providers: [.apt(["liblmdb-dev"])]),
]

/// The folder of each Swift module, and what its files import. `scripts/generate-manifest` writes the rows, and
/// `Tests/RepositoryTests` states which folder may import which.
let moduleTable = """
  Sources/APIServer/APICredentials: Bytes Certificates Host KubeObject PKI
  Sources/APIServer/APIServer: APICredentials Admission AdmissionPolicies AdmissionWebhooks Aggregation Audit
    BootstrapTokens Bytes Catalog Certificates ComponentConfig ComponentMetrics ConversionWebhooks Conversions
    CustomResources Encryption EtcdClient ExternalAccess FailureDetection FlowControl Forwarding HTTP Host
    KubeAccess KubeDiscovery KubeObject KubePatch KubeSchema KubeStorage LeaseFencing Logging MasterJoin
    Metrics NIOCore NIOPosix PKI PodSecurity Primitives Printers Registry ResourceMetrics ServiceAllocation
    Sharding Sockets Strategies TLS Timing ValidationCore WatchCache WebhookClient
  Sources/APIServer/Admission: Bytes Catalog ComponentConfig Host HostNetworking KubeAccess KubeHelpers
    KubeObject KubeSchema KubeTypes PKI Quotas Sharding ValidationCore
  Sources/APIServer/AdmissionExpressions: CEL KubeAccess KubeCEL KubeObject ValidationCore
  Sources/APIServer/AdmissionPolicies: Admission AdmissionExpressions CEL Catalog CustomResources KubeAccess
    KubeCEL KubeObject KubePatch KubeSchema Metrics Primitives ValidationCore ValidationRules
  Sources/APIServer/AdmissionWebhooks: Admission AdmissionExpressions Bytes Catalog ComponentMetrics Host
    KubeAccess KubeClient KubeObject KubePatch KubeSchema Metrics Primitives WebhookClient
  Sources/APIServer/Aggregation: Bytes Catalog Forwarding HTTP KubeAccess KubeClient KubeDiscovery KubeObject
    KubeSchema Logging Metrics NIOCore PKI TLS Timing WebhookClient
  Sources/APIServer/Audit: ComponentConfig DequeModule HTTP Host KubeAccess KubeClient KubeObject KubeSchema
    Logging Metrics NIOPosix SystemPackage TLS WebhookClient
  Sources/APIServer/Catalog: CustomResources KubeObject KubeSchema Primitives
  Sources/APIServer/ConversionWebhooks: Catalog CustomResources KubeObject KubeSchema KubeStorage PKI Registry
    ValidationCore WatchCache WebhookClient
  Sources/APIServer/Conversions: KubeObject KubeSchema ValidationCore
  Sources/APIServer/CustomResources: Conversions KubeObject KubePatch KubeSchema Printers Regex StringFormats
    ValidationCore ValidationRules
  Sources/APIServer/Encryption: Bytes CCiphers ComponentConfig HTTP2 Host KubeObject KubeSchema KubeStorage
    Metrics NIOCore PKI ProtobufRPC Sharding SwiftProtobuf
  Sources/APIServer/ExternalAccess: Bytes CEL ComponentConfig Host KubeAccess KubeCEL KubeObject Logging
    Metrics PKI TLS Timing WebhookClient
  Sources/APIServer/FloatingAddress: AddressAnnouncement Bytes CScheduling ConnectionReset EtcdAPI EtcdClient
    FailureDetection Host KubeObject LoadBalancer Logging NIOCore NIOPosix Netlink PKI RawPackets Sockets
    SwiftProtobuf Timing
  Sources/APIServer/FlowControl: Bytes ComponentMetrics DequeModule HTTP Host KubeAccess KubeObject Metrics
    NIOConcurrencyHelpers NIOCore NIOPosix Sharding
  Sources/APIServer/Forwarding: HTTP Host KubeObject KubeSchema NIOCore PKI Primitives RemoteCommand Sockets
    TLS Timing
  Sources/APIServer/KubeAccess: BootstrapTokens Bytes KubeObject KubeSchema Metrics PKI Sharding Timing
  Sources/APIServer/KubeDiscovery: Bytes Catalog CustomResources KubeObject KubeSchema PKI
  Sources/APIServer/KubeStorage: Bytes EtcdAPI EtcdClient HTTP2 Host NIOCore PlantedBugs SwiftProtobuf Timing
  Sources/APIServer/MasterJoin: BootstrapTokens Bytes Host KubeClient KubeObject PKI
  Sources/APIServer/PodSecurity: Admission Catalog ComponentConfig KubeAccess KubeObject KubeSchema Metrics
    Sharding ValidationCore
  Sources/APIServer/Printers: Conversions KubeObject KubeSchema Primitives ValidationCore
  Sources/APIServer/Registry: Admission Catalog Conversions CustomResources KubeAccess KubeObject KubePatch
    KubeSchema KubeStorage LeaseFencing PlantedBugs ServiceAllocation Strategies ValidationCore WatchCache
  Sources/APIServer/ResourceMetrics: Catalog KubeObject KubeSchema
  Sources/APIServer/ServiceAllocation: Bytes KubeObject KubeSchema KubeStorage Strategies
  Sources/APIServer/Strategies: AdmissionExpressions Bytes CEL CELCost CustomResources KubeCEL KubeObject
    KubePatch KubeSchema PKI Regex StringFormats ValidationCore WorkloadStrategies
  Sources/APIServer/ValidationCore: Bytes KubeObject KubePatch KubeSchema
  Sources/APIServer/ValidationRules: CEL CELCost KubeCEL KubeObject StringFormats
  Sources/APIServer/WatchCache: DequeModule KubeStorage NIOConcurrencyHelpers NIOCore PlantedBugs Primitives
    Timing
  Sources/APIServer/WebhookClient: Bytes HTTP HostNetworking KubeAccess KubeClient KubeObject KubeSchema
    NIOCore Primitives Timing
  Sources/APIServer/WorkloadStrategies: Cron KubeObject KubePatch KubeSchema Regex TimeZones ValidationCore
  Sources/Base/Bytes: CChecksum
  Sources/Base/Failpoints:
  Sources/Base/Host: CCrash Logging Primitives Timing
  Sources/Base/Metrics:
  Sources/Base/PlantedBugs:
  Sources/Base/Primitives:
  Sources/Base/Programs: Subprocess SystemPackage Timing
  Sources/Base/Reporting:
  Sources/Base/Sharding: CScheduling
  Sources/Base/Supervision: CLinux Host Logging Primitives Timing
  Sources/Base/Timing: HeapModule
  Sources/Commands/CommandSupport: ArgumentParser ClusterControl Console EtcdClient Host Logging NIOCore
    Reporting StoreAdministration StoreConfiguration TLS
  Sources/Commands/ComponentSupport: ArgumentParser Certificates CommandSupport ComponentHost
    ControllerRuntime Host HostNetworking KubeClient KubeObject Logging MachineIdentity PKI TLS
  Sources/Commands/KubeCommands: APICredentials APILoadGenerator APIServer Admission ArgumentParser Audit
    BatchControllers BootstrapTokens CloudController ClusterControl CommandSupport ComponentHost
    ComponentSupport ControllerRuntime ControllerSet CoreControllers EtcdClient ExternalAccess FailoverTest
    FailureDetection FloatingAddress HTTP Host HostNetworking Images JoinTokens KubeAccess KubeClient
    KubeDashboard KubeObject LoadBalancer LocalCluster LocalCommands LocalNodes Logging MachineCertificates
    MachineFailover MachineState NIOCore NIOPosix NetworkControllers NodeControllers NodeLiveness
    NodeSupervisor PKI PolicyControllers Primitives Reporting Scheduler Sockets StorageControllers
    StoreAdministration StoreCertificates StoreCommands StoreConfiguration TLS TimeZones WorkloadControllers
  Sources/Commands/LocalCommands: ArgumentParser ClusterControl CommandSupport Console Dashboard Host
    LocalMasters Logging StoreConfiguration Top
  Sources/Commands/MachineCommands: Addons Archive ArgumentParser BackupFile BootstrapTokens CBuildInfo
    CloudController CommandSupport ComponentSupport Doctor Host HostNetworking KubeClient KubeCommands
    KubeObject Logging MachineBackup MachineIdentity MachineMaintenance MachineMembership MachineService
    MachineSetup MachineState MachineUpgrade NodeCommands NodeSupervisor NodeWatchdog ObjectStorage
    SelfFencing StoreAdministration StoreCommands StoreConfiguration
  Sources/Commands/NodeCommands: ArgumentParser BootstrapTokens ClusterDNS CommandSupport ComponentConfig
    ComponentHost ComponentSupport Host HostNetworking Images KubeClient KubeObject KubeProxy KubeSchema
    KubeTypes KubeletHost Logging MachineIdentity NetworkPolicies NodeCredentials NodeNetwork NodeSupervisor
    SimulatedNodes StoreConfiguration ValidationCore WorkloadStrategies
  Sources/Commands/SimulateCommands: ArgumentParser ClusterSimulator CommandSupport Host SimulationRunner
    StoreSimulateCommands
  Sources/Commands/StoreCommands: Archive ArgumentParser BackupFile ClusterControl CommandSupport Console
    EtcdClient EtcdFlags FailoverTest Host LoadGenerator Logging MasterProcess NIOCore ObjectStorage Snapshots
    StoreAdministration StoreCertificates StoreConfiguration
  Sources/Commands/StoreSimulateCommands: ArgumentParser Checkers CommandSupport Host PlantedBugs
    SimulationRunner StoreCommands StoreSimulator
  Sources/Commands/tern: ArgumentParser CBuildInfo CommandSupport KubeCommands LocalCommands MachineCommands
    NodeCommands SimulateCommands StoreCommands StoreSimulateCommands Supervision
  Sources/Commands/tern-masters: ArgumentParser CBuildInfo ClusterControl CommandSupport Host LocalCommands
    StoreCommands StoreConfiguration
  Sources/Commands/tern-store: ArgumentParser CBuildInfo CommandSupport StoreCommands StoreSimulateCommands
  Sources/Controllers/BatchControllers: ControllerRuntime Cron KubeClient KubeHelpers KubeObject KubeSchema
    KubeTypes PlantedBugs Primitives TimeZones Timing
  Sources/Controllers/CloudController: Bytes ControllerRuntime HostNetworking KubeClient KubeObject KubeTypes
    NodeLiveness
  Sources/Controllers/ControllerSet: BatchControllers ControllerRuntime CoreControllers NetworkControllers
    NodeControllers PolicyControllers ResourceClaims StorageControllers WorkloadControllers
  Sources/Controllers/CoreControllers: Certificates ControllerRuntime KubeClient KubeObject KubeSchema
    KubeTypes PKI PlantedBugs Timing
  Sources/Controllers/NetworkControllers: ControllerRuntime HostNetworking KubeClient KubeHelpers KubeObject
    KubeTypes PlantedBugs
  Sources/Controllers/NodeControllers: ControllerRuntime HostNetworking KubeClient KubeHelpers KubeObject
    KubeSchema KubeTypes NodeLiveness PlantedBugs Scheduler SelfFencing
  Sources/Controllers/PolicyControllers: ControllerRuntime KubeClient KubeHelpers KubeObject KubeSchema
    KubeTypes PlantedBugs Quotas
  Sources/Controllers/ResourceClaims: CEL ControllerRuntime KubeCEL KubeClient KubeHelpers KubeObject
    KubeTypes
  Sources/Controllers/Scheduler: Bytes ComponentConfig ComponentMetrics ControllerRuntime HeapModule
    KubeClient KubeHelpers KubeObject KubeSchema KubeTypes Metrics PlantedBugs ResourceClaims Timing
  Sources/Controllers/StorageControllers: ControllerRuntime HostNetworking KubeClient KubeHelpers KubeObject
    KubeTypes PKI PlantedBugs Primitives
  Sources/Controllers/WorkloadControllers: Bytes ControllerRuntime KubeClient KubeHelpers KubeObject
    KubeSchema KubeTypes PlantedBugs Timing
  Sources/Kubernetes/AddressAnnouncement: KubeObject Netlink RawPackets
  Sources/Kubernetes/BootstrapTokens: Bytes KubeObject PKI
  Sources/Kubernetes/CEL: Bytes KubeObject Primitives Regex TimeZones
  Sources/Kubernetes/CELCost: CEL
  Sources/Kubernetes/ComponentConfig: KubeObject KubeTypes
  Sources/Kubernetes/ComponentHost: Bytes ComponentMetrics ControllerRuntime DequeModule HTTP Host
    HostNetworking KubeClient KubeObject KubeSchema KubeTypes LeaseFencing Logging Metrics NIOCore NIOPosix
    PKI Sockets TLS Timing
  Sources/Kubernetes/ComponentMetrics: Metrics Primitives
  Sources/Kubernetes/ControllerRuntime: Bytes DequeModule KubeClient KubeHelpers KubeObject KubeSchema
    KubeTypes Metrics PlantedBugs Primitives Timing
  Sources/Kubernetes/Cron: KubeObject Primitives TimeZones
  Sources/Kubernetes/HostNetworking: KubeObject KubeTypes
  Sources/Kubernetes/KubeCEL: CEL KubeObject Regex StringFormats TimeZones
  Sources/Kubernetes/KubeClient: Bytes ComponentConfig DequeModule FailureDetection HTTP Host KubeObject
    KubeSchema KubeTypes NIOCore PKI Primitives TLS Timing
  Sources/Kubernetes/KubeHelpers: KubeObject KubeSchema KubeTypes PlantedBugs
  Sources/Kubernetes/KubeObject: Bytes CLibYAML KubeSchema Primitives
  Sources/Kubernetes/KubePatch: KubeObject KubeSchema Primitives Sharding
  Sources/Kubernetes/KubeSchema:
  Sources/Kubernetes/KubeTypes: Bytes KubeObject KubeSchema
  Sources/Kubernetes/LeaseFencing: Bytes KubeObject
  Sources/Kubernetes/NodeLiveness: Bytes ControllerRuntime FailureDetection HostNetworking KubeClient
    KubeObject KubeTypes PlantedBugs Primitives Timing
  Sources/Kubernetes/Quotas: KubeHelpers KubeObject KubeSchema KubeTypes
  Sources/Kubernetes/Regex: CRE2
  Sources/Kubernetes/RemoteCommand: HTTP KubeObject
  Sources/Kubernetes/ScrapeTargets: KubeClient KubeObject
  Sources/Kubernetes/SelfFencing: Bytes ControllerRuntime HostNetworking KubeHelpers KubeObject KubeTypes
    NodeLiveness Primitives
  Sources/Kubernetes/StringFormats: KubeObject Primitives Regex
  Sources/Kubernetes/TimeZones: Host KubeObject Primitives
  Sources/Machine/Addons: Bytes HTTP Host KubeClient KubeObject KubePatch KubeSchema Logging MachineState PKI
    Primitives Programs
  Sources/Machine/Doctor: Addons AddressAnnouncement Encryption EtcdClient HTTP Host HostNetworking KubeClient
    KubeObject MachineBackup MachineCertificates MachineMembership MachineService MachineState MachineUpgrade
    MemberHealth NIOCore NIOPosix Netlink NodeSupervisor Primitives Programs Reporting TLS Timing
  Sources/Machine/Images: Host KubeObject Logging PKI Primitives Programs
  Sources/Machine/JoinTokens: BootstrapTokens Host HostNetworking KubeAccess KubeClient KubeObject KubeSchema
    KubeTypes MasterJoin NodeSupervisor PKI
  Sources/Machine/MachineBackup: Archive BackupFile Encryption EtcdAPI EtcdClient Host KubeClient KubeObject
    KubeSchema Logging MachineMembership MachineState MasterProcess ObjectStorage PKI Primitives Reporting
    SnapshotFile Snapshots StoreConfiguration Supervision
  Sources/Machine/MachineCertificates: APICredentials BootstrapTokens Bytes CCiphers Certificates EtcdAPI
    EtcdClient Host HostNetworking KubeClient KubeObject KubeSchema Logging MachineState NodeCredentials
    NodeSupervisor PKI Reporting StoreCertificates Timing
  Sources/Machine/MachineMaintenance: CRI ContainerRuntime EtcdAPI EtcdClient HTTP2 Host HostNetworking
    KubeClient KubeHelpers KubeObject KubeProxy KubeSchema KubeTypes Logging MachineBackup MachineCertificates
    MachineMembership MachineService MachineSetup MachineState MachineUpgrade MemberHealth NFTables NIOCore
    NIOPosix Netlink NetworkPolicies NodeNetwork NodeSupervisor NodeWatchdog PodEnvironment Programs
    ProtobufRPC StoreConfiguration Timing
  Sources/Machine/MachineMembership: EtcdAPI EtcdClient FailureDetection HTTP2 Host HostNetworking KubeClient
    KubeObject KubeSchema KubeTypes MachineState MemberHealth MemberTable NIOCore NIOPosix Sockets
    StoreAdministration StoreConfiguration SwiftProtobuf Timing
  Sources/Machine/MachineService: APICredentials Addons BootstrapTokens ComponentHost EtcdClient Host
    HostNetworking KubeClient KubeObject KubeSchema KubeTypes Logging MachineBackup MachineCertificates
    MachineMembership MachineState MachineUpgrade NFTables Netlink PKI Primitives Programs RoleArguments
    ScrapeTargets StoreConfiguration Supervision Timing
  Sources/Machine/MachineSetup: BootstrapTokens Bytes CloudController Doctor EtcdAPI EtcdClient HTTP Host
    HostNetworking JoinTokens KubeClient KubeObject KubeSchema KubeTypes Logging MachineBackup
    MachineCertificates MachineIdentity MachineMembership MachineService MachineState NIOCore NIOPosix
    NodeLiveness NodeSupervisor PKI Primitives Programs StoreConfiguration SwiftProtobuf Timing
  Sources/Machine/MachineState: Bytes CFileUser ComponentConfig EtcdAPI EtcdClient Host HostNetworking
    KubeClient KubeObject Logging MasterJoin NIOPosix Netlink Programs TLS Timing
  Sources/Machine/MachineUpgrade: EtcdClient Host KubeClient KubeObject KubeSchema KubeTypes Logging
    MachineMembership MachineState Programs Reporting Snapshots Timing
  Sources/Machine/RoleArguments: ComponentHost
  Sources/Network/Certificates: Host PKI
  Sources/Network/ConnectionReset: NIOCore RawPackets
  Sources/Network/FailureDetection: CScheduling Host Logging NIOCore NIOPosix Sockets Timing
  Sources/Network/HTTP: Bytes COpenSSL CZlib DequeModule HTTP2 Host NIOCore NIOPosix PKI Primitives Sharding
    Sockets TLS
  Sources/Network/HTTP2: Bytes CZlib DequeModule NIOCore NIOHTTP1 NIOPosix Primitives Sockets TLS
  Sources/Network/LoadBalancer: FailureDetection HTTP Host NIOCore NIOPosix Netlink Sockets TLS Timing
  Sources/Network/Netlink: NIOCore NIOPosix Primitives
  Sources/Network/PKI: Bytes COpenSSL
  Sources/Network/ProtobufRPC: HTTP2 NIOCore SwiftProtobuf
  Sources/Network/RawPackets: Netlink Primitives
  Sources/Network/Sockets: Host NIOCore NIOPosix Primitives
  Sources/Network/TLS: COpenSSL Certificates Host Logging NIOCore NIOPosix PKI
  Sources/Node/CRI: HTTP2 NIOCore ProtobufRPC SwiftProtobuf
  Sources/Node/CSI: HTTP2 NIOCore ProtobufRPC SwiftProtobuf
  Sources/Node/ClusterDNS: ComponentHost ComponentMetrics ControllerRuntime HTTP Host HostNetworking
    KubeObject KubeSchema KubeTypes Logging Metrics NIOCore NIOPosix Primitives Sockets
  Sources/Node/ContainerRuntime: Bytes CLinux CRI ContainerStatistics CredentialProviders DequeModule
    DeviceAllocation DevicePlugins HTTP HTTP2 Host KubeHelpers KubeObject KubeTypes Kubelet Logging Metrics
    NIOCore NIOPosix PKI PodEnvironment Primitives Programs ProtobufRPC Sockets SwiftProtobuf TLS Timing
  Sources/Node/ContainerStatistics: Metrics
  Sources/Node/CredentialProviders: ComponentConfig Host KubeObject KubeTypes Logging PodEnvironment
    Subprocess SystemPackage Timing
  Sources/Node/DeviceAllocation: Bytes KubeHelpers KubeObject KubeTypes Timing
  Sources/Node/DevicePlugins: ControllerRuntime DeviceAllocation HTTP2 Host KubeClient KubeObject KubeTypes
    Logging Metrics NIOCore PluginRegistration PodEnvironment ProtobufRPC Sockets SwiftProtobuf Timing
  Sources/Node/Inotify: CLinux NIOCore NIOPosix
  Sources/Node/KubeProxy: Bytes ComponentHost ComponentMetrics ConnectionReset ControllerRuntime HTTP Host
    HostNetworking KubeObject KubeSchema KubeTypes LoadBalancer Logging Metrics NFTables NIOCore NIOPosix
    Netlink Primitives Programs Sockets Timing
  Sources/Node/Kubelet: ComponentMetrics ControllerRuntime DequeModule DeviceAllocation HostNetworking
    KubeClient KubeHelpers KubeObject KubeSchema KubeTypes Metrics NodeLiveness PlantedBugs SelfFencing Timing
  Sources/Node/KubeletHost: CLinux ComponentConfig ComponentHost ContainerRuntime ContainerStatistics
    ControllerRuntime CredentialProviders DeviceAllocation DevicePlugins HTTP Host KubeClient KubeObject
    KubePatch KubeTypes Kubelet KubeletServer Logging MachineIdentity Metrics NIOCore NIOPosix NodeCredentials
    NodeVolumes PluginRegistration PodEnvironment Primitives RemoteCommand Sockets Supervision TLS
  Sources/Node/KubeletServer: ComponentMetrics ContainerStatistics HTTP Host Inotify KubeClient KubeObject
    KubeTypes Kubelet Logging Metrics NIOCore NIOPosix PKI Primitives RemoteCommand SystemPackage TLS Timing
  Sources/Node/MachineIdentity: Host KubeObject NIOCore Netlink
  Sources/Node/NFTables: KubeObject Netlink
  Sources/Node/NetworkPolicies: CLinux ComponentHost ControllerRuntime Host HostNetworking KubeClient
    KubeObject KubeSchema KubeTypes NFTables NIOCore NIOPosix Netlink Programs Timing
  Sources/Node/NodeCredentials: Certificates Host KubeClient KubeObject KubeSchema KubeTypes Logging Metrics
    NIOCore PKI TLS Timing
  Sources/Node/NodeNetwork: AddressAnnouncement ComponentHost ControllerRuntime Host HostNetworking KubeClient
    KubeObject KubeSchema KubeTypes NIOCore Netlink NodeLiveness NodeWatchdog Primitives Programs RawPackets
    SelfFencing Timing
  Sources/Node/NodeSupervisor: BootstrapTokens CRI HTTP2 Host HostNetworking KubeClient KubeObject KubeSchema
    KubeTypes Logging MachineIdentity NIOCore NIOPosix NodeCredentials PKI Primitives Programs ProtobufRPC
    Supervision Timing
  Sources/Node/NodeVolumes: CLinux CSI ComponentHost ControllerRuntime HTTP2 Host KubeClient KubeObject
    KubeSchema KubeTypes Logging Metrics NIOCore PKI PluginRegistration Programs SwiftProtobuf VolumeManager
  Sources/Node/NodeWatchdog: Host HostNetworking KubeClient KubeObject KubeTypes Logging NIOCore NIOPosix
    Netlink RawPackets SelfFencing Timing
  Sources/Node/PluginRegistration: HTTP2 Host Inotify Logging NIOCore ProtobufRPC SwiftProtobuf Timing
  Sources/Node/PodEnvironment: Bytes CLinux ComponentHost ControllerRuntime Host KubeClient KubeHelpers
    KubeObject KubeSchema KubeTypes Logging NIOCore PKI Primitives Timing VolumeManager
  Sources/Node/SimulatedNodes: Bytes ControllerRuntime DequeModule KubeHelpers KubeObject KubeSchema KubeTypes
    Kubelet Metrics Timing VolumeManager
  Sources/Node/VolumeManager: KubeHelpers KubeObject KubeTypes PKI PlantedBugs Primitives Timing
  Sources/Simulation/APISimulator: Admission Bytes Catalog Checkers DequeModule HeapModule KubeAccess
    KubeObject KubeSchema KubeStorage Registry WatchCache
  Sources/Simulation/Checkers: HeapModule Primitives
  Sources/Simulation/ClusterSimulator: APISimulator Bytes Checkers ComponentHost ControllerRuntime
    ControllerSet Host InMemoryCluster KubeClient KubeHelpers KubeObject KubeSchema KubeTypes Kubelet
    LeaseFencing NodeControllers NodeLiveness PlantedBugs Reporting Scheduler SimulatedNodes VolumeManager
  Sources/Simulation/InMemoryCluster: Admission Bytes Catalog ControllerRuntime DequeModule HeapModule
    KubeAccess KubeClient KubeDiscovery KubeObject KubePatch KubeSchema KubeStorage KubeTypes LeaseFencing
    Registry ServiceAllocation
  Sources/Simulation/SimulationRunner: Host PlantedBugs Primitives Reporting StoreSimulator
  Sources/Simulation/StoreSimulator: Bytes Checkers EtcdAPI EtcdClient EtcdServer HTTP2 HeapModule Host
    Keyspace Logging Member MemberHealth MemberTable Metrics NIOCore NIOPosix PlantedBugs Raft
    StoreAuthentication StoreAuthorization StoreConfiguration SwiftProtobuf WriteAheadLog
  Sources/Store/Archive: BackupFile Bytes DequeModule EtcdAPI EtcdClient HTTP2 Host Keyspace Logging NIOCore
    ObjectStorage PKI Primitives SnapshotFile Snapshots SwiftProtobuf Timing
  Sources/Store/BackupFile: Bytes CSodium Host PKI SnapshotFile
  Sources/Store/EtcdAPI: SwiftProtobuf
  Sources/Store/EtcdClient: Bytes EtcdAPI HTTP2 MemberHealth NIOCore NIOPosix Primitives SwiftProtobuf TLS
    Timing
  Sources/Store/EtcdFlags: CLibYAML Host StoreConfiguration
  Sources/Store/EtcdGateway: EtcdAPI HTTP2 NIOCore StoreConfiguration SwiftProtobuf
  Sources/Store/EtcdServer: Bytes EtcdAPI EtcdGateway Failpoints HTTP2 Keyspace LMDB Logging Member
    MemberHealth MemberTable Metrics NIOCore NIOPosix PlantedBugs Primitives Raft SnapshotFile Sockets
    StoreAuthentication StoreAuthorization StoreConfiguration SwiftProtobuf TLS
  Sources/Store/Keyspace: Bytes DequeModule Failpoints HeapModule Host LMDB MemberTable PlantedBugs Primitives
    StoreAuthorization
  Sources/Store/LMDB: CLMDB
  Sources/Store/MasterProcess: BackupFile Bytes CCrash EtcdFlags EtcdServer Failpoints FailureDetection HTTP2
    Host Keyspace LMDB Logging Member MemberHealth MemberTable Metrics NIOCore NIOPosix PKI Primitives Raft
    SnapshotFile Sockets StoreAuthentication StoreAuthorization StoreConfiguration TLS
  Sources/Store/Member: Bytes CScheduling DequeModule Failpoints Host Keyspace Logging MemberHealth
    MemberTable Metrics NIOCore NIOPosix PlantedBugs Primitives Raft Reconfiguration Sockets
    StoreAuthorization StoreConfiguration TLS Timing WriteAheadLog
  Sources/Store/MemberHealth: Bytes PlantedBugs
  Sources/Store/MemberTable: Bytes
  Sources/Store/ObjectStorage: Bytes COpenSSL HTTP Host NIOCore NIOPosix PKI Primitives SnapshotFile TLS
    Timing
  Sources/Store/Raft: Bytes DequeModule PlantedBugs
  Sources/Store/Reconfiguration: MemberTable PlantedBugs Raft StoreConfiguration
  Sources/Store/SnapshotFile: COpenSSL Host Primitives
  Sources/Store/Snapshots: Bytes EtcdAPI EtcdClient HTTP2 Host Keyspace MasterProcess Member MemberHealth
    NIOCore NIOPosix Raft Reporting SnapshotFile StoreAdministration StoreAuthorization StoreConfiguration
    SwiftProtobuf WriteAheadLog
  Sources/Store/StoreAdministration: EtcdAPI EtcdClient HTTP2 Host MemberHealth NIOCore Reporting
    SwiftProtobuf
  Sources/Store/StoreAuthentication: Bytes CCrypt PKI StoreAuthorization SwiftProtobuf
  Sources/Store/StoreAuthorization: Bytes Primitives
  Sources/Store/StoreCertificates: Certificates Host PKI Primitives Reporting StoreConfiguration
  Sources/Store/StoreConfiguration: Bytes Host Primitives TOMLKit
  Sources/Store/WriteAheadLog: Bytes Failpoints Host PlantedBugs Primitives Raft
  Sources/Tools/APILoadGenerator: DequeModule HTTP Histogram Host KubeClient KubeObject KubeSchema NIOCore
    NIOPosix
  Sources/Tools/ClusterControl: Console EtcdClient Host Primitives Reporting StoreConfiguration Supervision
    Timing
  Sources/Tools/Console: Host
  Sources/Tools/Dashboard: CDashboardPage COpenSSL ClusterControl EtcdClient FailoverTest HTTP Host Logging
    NIOCore NIOPosix PKI Reporting StoreConfiguration StoreMonitor
  Sources/Tools/FailoverTest: ClusterControl Console EtcdAPI EtcdClient HTTP2 Host MemberHealth NIOCore
    NIOPosix Reporting Sockets StoreAdministration StoreConfiguration SwiftProtobuf
  Sources/Tools/KubeDashboard: ClusterControl ComponentHost Dashboard KubeClient KubeMonitor KubeObject
    Logging MachineFailover NIOPosix StoreConfiguration
  Sources/Tools/KubeMonitor: ComponentHost ControllerRuntime HostNetworking KubeClient KubeHelpers KubeObject
    KubeTypes NIOCore Primitives
  Sources/Tools/LoadGenerator: Bytes Console EtcdAPI EtcdClient HTTP2 Histogram Host NIOCore NIOPosix
    Reporting StoreAdministration SwiftProtobuf
  Sources/Tools/LocalCluster: APICredentials Certificates ClusterControl ComponentHost Console EtcdClient HTTP
    Host KubeClient KubeMonitor KubeObject LocalMasters LocalNodes MachineState NIOCore NIOPosix
    NodeSupervisor PKI Primitives RoleArguments ScrapeTargets StoreAdministration StoreConfiguration
    StoreMonitor TLS
  Sources/Tools/LocalMasters: ClusterControl Console EtcdClient FailoverTest Host LoadGenerator MemberHealth
    PKI Reporting StoreCertificates StoreConfiguration StoreMonitor Supervision TLS
  Sources/Tools/LocalNodes: CLinux Host Images KubeObject Logging Netlink PKI Primitives StoreConfiguration
    Supervision
  Sources/Tools/MachineFailover: APICredentials ClusterControl ComponentHost Console ControllerRuntime EtcdAPI
    EtcdClient FailoverTest HTTP Host HostNetworking Images KubeClient KubeObject KubeSchema KubeTypes
    LocalNodes NIOCore NIOPosix Reporting StoreAdministration StoreConfiguration SwiftProtobuf Timing
  Sources/Tools/StoreMonitor: Bytes EtcdAPI EtcdClient HTTP HTTP2 Host MemberHealth NIOCore NIOPosix Sockets
    StoreAdministration StoreConfiguration SwiftProtobuf TLS Timing
  Sources/Tools/Top: Console EtcdClient Host MemberHealth Reporting StoreMonitor
  Tests/APIServer/APICredentialsTests: APICredentials Bytes Host PKI TLS
  Tests/APIServer/APIServerTests: APIServer Catalog EtcdClient FailureDetection HTTP KubeAccess KubeClient
    KubeObject KubeSchema KubeStorage NIOCore NIOPosix Strategies ValidationCore WatchCache
  Tests/APIServer/AdmissionExpressionsTests: AdmissionExpressions CEL KubeAccess KubeObject
  Tests/APIServer/AdmissionPoliciesTests: Admission AdmissionPolicies Catalog KubeAccess KubeObject KubeSchema
  Tests/APIServer/AdmissionTests: Admission Bytes Catalog KubeAccess KubeObject KubeSchema PKI Quotas
  Tests/APIServer/AdmissionWebhooksTests: AdmissionWebhooks KubeObject WebhookClient
  Tests/APIServer/AggregationTests: Aggregation Forwarding HTTP KubeAccess KubeObject WebhookClient
  Tests/APIServer/AuditTests: Audit ComponentConfig HTTP KubeAccess KubeObject Logging Metrics
  Tests/APIServer/ConversionsTests: Conversions KubeObject KubeSchema
  Tests/APIServer/CustomResourcesTests: CustomResources KubeObject KubeSchema ValidationCore
  Tests/APIServer/EncryptionTests: Bytes ComponentConfig Encryption KubeSchema KubeStorage NIOCore NIOPosix
    SwiftProtobuf
  Tests/APIServer/ExternalAccessTests: Bytes ComponentConfig ExternalAccess KubeAccess KubeObject
  Tests/APIServer/FloatingAddressTests: Bytes ConnectionReset FailureDetection FloatingAddress KubeObject
    NIOCore
  Tests/APIServer/FlowControlTests: Bytes FlowControl HTTP KubeAccess KubeObject Metrics NIOConcurrencyHelpers
    NIOCore NIOPosix Strategies
  Tests/APIServer/ForwardingTests: Forwarding HTTP KubeObject NIOCore NIOPosix PKI TLS TestSupport
  Tests/APIServer/KubeAccessTests: BootstrapTokens Bytes CoreControllers KubeAccess KubeObject KubeSchema PKI
    TestSupport
  Tests/APIServer/KubeDiscoveryTests: Catalog CustomResources KubeDiscovery KubeObject KubeSchema TestSupport
  Tests/APIServer/KubeStorageTests: Bytes EtcdAPI EtcdClient HTTP2 KubeStorage NIOCore NIOPosix SwiftProtobuf
    TestSupport
  Tests/APIServer/MasterJoinTests: BootstrapTokens KubeObject MasterJoin
  Tests/APIServer/PodSecurityTests: Admission Catalog ComponentConfig KubeAccess KubeObject KubeSchema
    PodSecurity
  Tests/APIServer/PrintersTests: KubeObject KubeSchema Printers
  Tests/APIServer/RegistryTests: Admission Catalog KubeAccess KubeObject KubeSchema KubeStorage LeaseFencing
    Registry ServiceAllocation
  Tests/APIServer/ResourceMetricsTests: KubeObject ResourceMetrics
  Tests/APIServer/ServiceAllocationTests: EtcdClient KubeObject KubeStorage NIOCore NIOPosix ServiceAllocation
    TestSupport
  Tests/APIServer/StrategiesTests: Bytes CustomResources KubeObject KubePatch KubeSchema PKI Strategies
    ValidationCore
  Tests/APIServer/ValidationCoreTests: KubeObject KubeSchema ValidationCore
  Tests/APIServer/ValidationRulesTests: CEL KubeObject ValidationRules
  Tests/APIServer/WatchCacheTests: Bytes DequeModule EtcdClient KubeStorage NIOConcurrencyHelpers NIOCore
    NIOEmbedded NIOPosix TestSupport WatchCache
  Tests/APIServer/WebhookClientTests: HTTP KubeAccess KubeClient KubeObject KubeSchema NIOCore NIOPosix
    WebhookClient
  Tests/APIServer/WorkloadStrategiesTests: KubeObject KubeSchema ValidationCore WorkloadStrategies
  Tests/Base/BytesTests: Bytes
  Tests/Base/HostTests: Host Logging
  Tests/Base/MetricsTests: Metrics
  Tests/Base/PrimitivesTests: Primitives
  Tests/Base/ProgramsTests: Programs
  Tests/Base/ReportingTests: Reporting
  Tests/Base/ShardingTests: Sharding
  Tests/Base/SupervisionTests: Host Logging Supervision Timing
  Tests/Base/TimingTests: Timing
  Tests/Commands/CommandSupportTests: CommandSupport EtcdClient StoreAdministration StoreConfiguration
  Tests/Controllers/BatchControllersTests: BatchControllers ControllerRuntime InMemoryCluster KubeHelpers
    KubeObject KubeTypes TimeZones
  Tests/Controllers/CloudControllerTests: CloudController ControllerRuntime HostNetworking InMemoryCluster
    KubeClient KubeObject KubeTypes
  Tests/Controllers/ControllerSetTests: ControllerSet
  Tests/Controllers/CoreControllersTests: ControllerRuntime CoreControllers InMemoryCluster KubeClient
    KubeObject KubeSchema KubeTypes PKI
  Tests/Controllers/NetworkControllersTests: Bytes ControllerRuntime InMemoryCluster KubeClient KubeHelpers
    KubeObject KubeSchema KubeTypes NetworkControllers
  Tests/Controllers/NodeControllersTests: ControllerRuntime InMemoryCluster KubeHelpers KubeObject KubeTypes
    NodeControllers
  Tests/Controllers/PolicyControllersTests: ControllerRuntime InMemoryCluster KubeClient KubeHelpers
    KubeObject KubeSchema KubeTypes PolicyControllers
  Tests/Controllers/SchedulerTests: Bytes ComponentConfig ControllerRuntime InMemoryCluster KubeClient
    KubeHelpers KubeObject KubeSchema KubeTypes Metrics ResourceClaims Scheduler
  Tests/Controllers/StorageControllersTests: BatchControllers ControllerRuntime HostNetworking InMemoryCluster
    KubeHelpers KubeObject KubeTypes NodeControllers StorageControllers
  Tests/Controllers/WorkloadControllersTests: ControllerRuntime InMemoryCluster KubeHelpers KubeObject
    KubeTypes WorkloadControllers
  Tests/Fuzz: Addons Archive BackupFile Bytes CEL CELCost Checkers ClusterDNS EtcdAPI EtcdFlags EtcdGateway
    EtcdServer HTTP HTTP2 Keyspace KubeCEL KubeObject KubePatch KubeProxy KubeSchema KubeletServer LMDB
    Logging Member MemberHealth MemberTable NIOCore NIOEmbedded NIOPosix ObjectStorage PKI Raft Regex
    RemoteCommand Snapshots StoreAuthentication StoreAuthorization StoreConfiguration SwiftProtobuf
    WriteAheadLog
  Tests/Kubernetes/BootstrapTokensTests: BootstrapTokens KubeObject
  Tests/Kubernetes/CELCostTests: CEL CELCost KubeCEL
  Tests/Kubernetes/CELTests: CEL KubeObject
  Tests/Kubernetes/ComponentConfigTests: ComponentConfig KubeObject
  Tests/Kubernetes/ComponentHostTests: Bytes ComponentHost ControllerRuntime HTTP KubeClient KubeObject
    KubePatch KubeSchema KubeTypes LeaseFencing Logging Metrics NIOCore NIOPosix TLS TestSupport
  Tests/Kubernetes/ComponentMetricsTests: ComponentMetrics Metrics
  Tests/Kubernetes/ControllerRuntimeTests: Bytes ControllerRuntime KubeClient KubeHelpers KubeObject
    KubeSchema KubeTypes Metrics
  Tests/Kubernetes/CronTests: Cron KubeObject TimeZones
  Tests/Kubernetes/KubeCELTests: Bytes CEL KubeCEL KubeObject TestSupport
  Tests/Kubernetes/KubeClientTests: FailureDetection HTTP Host KubeClient KubeObject KubePatch KubeSchema
    KubeTypes Logging NIOCore NIOPosix PKI TLS TestSupport
  Tests/Kubernetes/KubeHelpersTests: KubeHelpers KubeObject KubeTypes
  Tests/Kubernetes/KubeObjectTests: KubeObject KubeSchema TestSupport
  Tests/Kubernetes/KubePatchTests: KubeObject KubePatch KubeSchema
  Tests/Kubernetes/KubeSchemaTests: KubeSchema
  Tests/Kubernetes/KubeTypesTests: KubeObject KubeSchema KubeTypes
  Tests/Kubernetes/LeaseFencingTests: KubeObject LeaseFencing
  Tests/Kubernetes/NodeLivenessTests: ControllerRuntime FailureDetection HostNetworking KubeObject KubeTypes
    NodeLiveness Supervision
  Tests/Kubernetes/RegexTests: Regex
  Tests/Kubernetes/RemoteCommandTests: HTTP NIOCore NIOPosix RemoteCommand
  Tests/Kubernetes/SelfFencingTests: Bytes ControllerRuntime HostNetworking KubeClient KubeObject KubeTypes
    Primitives SelfFencing
  Tests/Kubernetes/StringFormatsTests: StringFormats
  Tests/Kubernetes/TimeZonesTests: Cron KubeObject Primitives TimeZones
  Tests/Machine/AddonsTests: Addons Bytes HTTP KubeClient KubeObject
  Tests/Machine/DoctorTests: Doctor KubeClient KubeObject MachineBackup MachineMembership MachineState
    MemberHealth
  Tests/Machine/ImagesTests: Images KubeObject PKI
  Tests/Machine/MachineBackupTests: BackupFile Bytes Host KubeObject Logging MachineBackup MachineState
    SnapshotFile TestSupport
  Tests/Machine/MachineCertificatesTests: Bytes Host KubeClient KubeObject Logging MachineCertificates
    MachineState PKI StoreCertificates TestSupport
  Tests/Machine/MachineMaintenanceTests: Host KubeClient KubeObject KubeTypes MachineBackup MachineMaintenance
    MachineMembership MachineState MemberHealth
  Tests/Machine/MachineMembershipTests: KubeClient KubeObject KubeSchema MachineMembership MachineState
    MemberHealth NIOCore NIOPosix
  Tests/Machine/MachineServiceTests: HTTP Host KubeClient KubeObject KubeTypes Logging MachineService
    MachineState NFTables NIOCore NIOPosix StoreConfiguration TestSupport
  Tests/Machine/MachineSetupTests: Host KubeClient KubeObject MachineMembership MachineService MachineSetup
    MachineState
  Tests/Machine/MachineUpgradeTests: KubeObject MachineMembership MachineUpgrade
  Tests/Network/CertificatesTests: Certificates Host PKI
  Tests/Network/ConnectionResetTests: ConnectionReset NIOCore RawPackets
  Tests/Network/FailureDetectionTests: FailureDetection Logging NIOCore NIOPosix Sockets TestSupport
  Tests/Network/HTTP2Tests: HTTP2 NIOCore NIOEmbedded NIOPosix TestSupport
  Tests/Network/HTTPTests: HTTP HTTP2 NIOCore NIOEmbedded NIOPosix PKI TLS TestSupport
  Tests/Network/LoadBalancerTests: FailureDetection HTTP LoadBalancer Logging NIOCore NIOPosix PKI TLS
    TestSupport
  Tests/Network/NetlinkTests: Netlink
  Tests/Network/PKITests: PKI
  Tests/Network/SocketsTests: Host NIOCore NIOEmbedded NIOPosix Sockets
  Tests/Network/TLSTests: Host Logging NIOCore NIOEmbedded PKI TLS
  Tests/Node/ClusterDNSTests: Bytes ClusterDNS ControllerRuntime KubeObject KubeTypes Metrics
  Tests/Node/ContainerRuntimeTests: CRI ContainerRuntime ContainerStatistics CredentialProviders
    DeviceAllocation HTTP HTTP2 Images KubeHelpers KubeObject KubeTypes Kubelet Logging Metrics NIOCore
    NIOPosix PKI PodEnvironment ProtobufRPC SwiftProtobuf TLS TestSupport
  Tests/Node/ContainerStatisticsTests: ContainerStatistics
  Tests/Node/CredentialProvidersTests: ComponentConfig CredentialProviders KubeObject KubeTypes Logging
    TestSupport
  Tests/Node/DeviceAllocationTests: Bytes DeviceAllocation KubeObject KubeTypes
  Tests/Node/DevicePluginsTests: DeviceAllocation DevicePlugins HTTP2 KubeObject KubeTypes Logging NIOCore
    NIOPosix PluginRegistration PodEnvironment ProtobufRPC SwiftProtobuf TestSupport
  Tests/Node/KubeProxyTests: Bytes ControllerRuntime KubeObject KubeProxy KubeTypes Metrics NFTables
  Tests/Node/KubeletHostTests: CLinux ComponentConfig ContainerRuntime DeviceAllocation Host KubeObject
    KubeTypes Kubelet KubeletHost KubeletServer NodeCredentials PodEnvironment TLS
  Tests/Node/KubeletServerTests: ContainerStatistics HTTP KubeClient KubeObject KubeTypes Kubelet
    KubeletServer Logging NIOCore NIOPosix PKI RemoteCommand TLS
  Tests/Node/KubeletTests: ControllerRuntime DeviceAllocation HostNetworking InMemoryCluster KubeClient
    KubeHelpers KubeObject KubeSchema KubeTypes Kubelet SelfFencing
  Tests/Node/NetworkPoliciesTests: Bytes ControllerRuntime KubeObject KubeSchema KubeTypes NFTables
    NetworkPolicies
  Tests/Node/NodeCredentialsTests: HTTP Host KubeClient KubeObject KubeTypes Logging NIOCore NIOPosix
    NodeCredentials PKI TLS TestSupport
  Tests/Node/NodeNetworkTests: AddressAnnouncement ControllerRuntime HostNetworking KubeObject KubeTypes
    NodeNetwork RawPackets
  Tests/Node/NodeSupervisorTests: BootstrapTokens Host KubeClient KubeObject NodeSupervisor PKI
  Tests/Node/NodeVolumesTests: CLinux HTTP2 Host KubeClient KubeObject KubeTypes Logging NIOCore NIOPosix
    NodeVolumes Programs VolumeManager
  Tests/Node/NodeWatchdogTests: Host HostNetworking KubeObject KubeTypes NodeWatchdog SelfFencing
  Tests/Node/PluginRegistrationTests: HTTP2 NIOCore NIOPosix PluginRegistration TestSupport
  Tests/Node/PodEnvironmentTests: CLinux ControllerRuntime HTTP KubeClient KubeObject KubeTypes Logging
    NIOCore NIOPosix PodEnvironment TestSupport VolumeManager
  Tests/Node/SimulatedNodesTests: ControllerRuntime InMemoryCluster KubeHelpers KubeObject KubeTypes
    SimulatedNodes
  Tests/Node/VolumeManagerTests: KubeObject KubeTypes VolumeManager
  Tests/PowerLoss/CrashImages: Bytes CFileRecorder Host Keyspace Member Primitives Raft WriteAheadLog
  Tests/PowerLoss/CrashImagesTests: CrashImages
  Tests/PowerLoss/SystemCallTests: CFileRecorder Keyspace LMDB Raft TestSupport WriteAheadLog
  Tests/PowerLoss/crash-images: CrashImages
  Tests/RepositoryTests: TestSupport
  Tests/Search/RaftSearch: Bytes Raft
  Tests/Search/raft-search: PlantedBugs RaftSearch
  Tests/Simulation/APISimulatorTests: APISimulator Checkers
  Tests/Simulation/CheckersTests: Checkers
  Tests/Simulation/ClusterSimulatorTests: ClusterSimulator
  Tests/Simulation/InMemoryClusterTests: ControllerRuntime InMemoryCluster KubeClient KubeObject KubeTypes
  Tests/Simulation/SimulationRunnerTests: Host SimulationRunner
  Tests/Simulation/StoreSimulatorTests: Checkers Keyspace Member MemberHealth MemberTable NIOCore Raft
    StoreAuthorization StoreConfiguration StoreSimulator
  Tests/Store/ArchiveTests: Archive BackupFile Bytes EtcdAPI Host Keyspace ObjectStorage SwiftProtobuf
    TestSupport Timing
  Tests/Store/EtcdAPITests: EtcdAPI SwiftProtobuf
  Tests/Store/EtcdClientTests: EtcdAPI EtcdClient HTTP2 NIOCore NIOEmbedded SwiftProtobuf
  Tests/Store/EtcdFlagsTests: EtcdFlags StoreConfiguration
  Tests/Store/EtcdGatewayTests: EtcdGateway HTTP2 NIOCore NIOEmbedded StoreConfiguration
  Tests/Store/EtcdServerTests: Bytes EtcdAPI EtcdServer HTTP2 Keyspace Logging Member MemberHealth MemberTable
    Metrics NIOCore NIOPosix Raft StoreAuthentication StoreAuthorization SwiftProtobuf
  Tests/Store/KeyspaceTests: Bytes DequeModule Keyspace LMDB MemberTable StoreAuthorization TestSupport
  Tests/Store/LMDBTests: LMDB
  Tests/Store/MasterProcessTests: Host MasterProcess StoreConfiguration
  Tests/Store/MemberHealthTests: Bytes MemberHealth
  Tests/Store/MemberTableTests: Bytes MemberTable
  Tests/Store/MemberTests: Bytes Host Keyspace Logging Member MemberHealth MemberTable Metrics NIOCore
    NIOEmbedded NIOPosix Raft Sockets StoreAuthorization StoreConfiguration TLS TestSupport WriteAheadLog
  Tests/Store/ObjectStorageTests: Host ObjectStorage PKI
  Tests/Store/RaftTests: Bytes Raft RaftSearch TestSupport
  Tests/Store/ReconfigurationTests: MemberTable Raft Reconfiguration StoreConfiguration
  Tests/Store/SnapshotFileTests: SnapshotFile
  Tests/Store/SnapshotsTests: Bytes Host Keyspace Member Raft Snapshots StoreConfiguration WriteAheadLog
  Tests/Store/SteppedMemberTests: Bytes Keyspace Logging Member MemberHealth MemberTable Metrics NIOCore
    NIOEmbedded Raft Reconfiguration StoreAuthorization StoreConfiguration TestSupport WriteAheadLog
  Tests/Store/StoreAdministrationTests: EtcdAPI EtcdClient HTTP2 MemberHealth Reporting StoreAdministration
    SwiftProtobuf
  Tests/Store/StoreAuthenticationTests: PKI StoreAuthentication StoreAuthorization
  Tests/Store/StoreAuthorizationTests: Bytes StoreAuthorization
  Tests/Store/StoreConfigurationTests: StoreConfiguration TestSupport
  Tests/Store/WriteAheadLogTests: Bytes Raft TestSupport WriteAheadLog
  Tests/TestSupport: Logging
  Tests/Tools/ClusterControlTests: ClusterControl
  Tests/Tools/ConsoleTests: Console
  Tests/Tools/DashboardTests: ClusterControl Dashboard HTTP
  Tests/Tools/FailoverTestTests: EtcdClient FailoverTest HTTP2 MemberHealth NIOCore
  Tests/Tools/KubeMonitorTests: ComponentHost ControllerRuntime HTTP KubeClient KubeMonitor KubeObject
    KubeTypes NIOCore NIOPosix Reporting TestSupport
  Tests/Tools/LoadGeneratorTests: EtcdClient LoadGenerator NIOCore
  Tests/Tools/LocalClusterTests: APICredentials ComponentHost KubeObject LocalCluster LocalNodes RoleArguments
    StoreConfiguration
  Tests/Tools/LocalMastersTests: ClusterControl Console FailoverTest Host LoadGenerator LocalMasters
    MemberHealth StoreConfiguration StoreMonitor
  Tests/Tools/LocalNodesTests: Host KubeObject LocalNodes StoreConfiguration
  Tests/Tools/MachineFailoverTests: MachineFailover Reporting
  Tests/Tools/StoreMonitorTests: MemberHealth StoreMonitor
  Tests/Tools/TopTests: StoreMonitor Top
  """

func swiftTargets() -> [Target] {
  var rows: [(path: String, imports: [String])] = []
  for word in moduleTable.split(whereSeparator: \.isWhitespace) {
    if word.hasSuffix(":") {
      rows.append((path: String(word.dropLast()), imports: []))
    } else {
      rows[rows.count - 1].imports.append(String(word))
    }
  }
  return rows.map { swiftTarget(at: $0.path, imports: $0.imports) }
}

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

/// SwiftPM links all test modules into one program, so `make test-store` leaves out those of other groups with
/// `TERN_TEST_GROUP=Store`. No module's flags change, so builds with and without it share their objects.
func isSelected(_ target: Target) -> Bool {
  guard target.type == .test, let group = Context.environment["TERN_TEST_GROUP"], !group.isEmpty else {
    return true
  }
  return target.path?.hasPrefix("Tests/\(group)/") == true
}

let package = Package(
  name: "tern",
  products: [
    .executable(name: "tern", targets: ["tern"]),
    .executable(name: "tern-masters", targets: ["tern-masters"]),
    .executable(name: "tern-store", targets: ["tern-store"]),
  ],
  // The versions that are tested.
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
    // SwiftPM passes a package's traits to the compiler in random order, so two would recompile it every other time.
    .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0", traits: []),
    .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
    .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
    .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
    // Its default trait brings Foundation.
    .package(url: "https://github.com/swiftlang/swift-subprocess", exact: "1.0.2", traits: []),
    .package(url: "https://github.com/LebJe/TOMLKit", exact: "0.6.0"),
    .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", exact: "0.2.0"),
    .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
    .package(url: "https://github.com/apple/swift-numerics", exact: "1.1.1"),
  ],
  targets: addingIndirectDependencies(cModules + swiftTargets().filter(isSelected)),
  swiftLanguageModes: [.v6],
  cxxLanguageStandard: .cxx17
)
