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
  "Keyspace", "LMDB", "MasterProcess", "Member", "MemberHealth", "MemberTable", "MetricTypes", "PKI",
  "PlantedBugs", "Primitives", "Raft", "Sockets", "StoreAuthentication", "StoreAuthorization", "TLS",
  "Timing", "WriteAheadLog",
  // Archiving, and the time of a restore.
  "Archive", "BackupFile", "ObjectStorage", "SnapshotFile", "Snapshots",
  // Losing a machine or a node, and a cluster at rest.
  "ConnectionReset", "FailureDetection", "FloatingAddress", "LoadBalancer", "NodeLiveness", "RawPackets",
  "SelfFencing",
  // The API server beside kube-apiserver.
  "APIServer", "Admission", "AdmissionExpressions", "AdmissionPolicies", "AdmissionWebhooks", "Aggregation",
  "Audit", "CEL", "CELCost", "Catalog", "ComponentMetrics", "ConfigurationMetrics", "ConversionWebhooks",
  "Conversions",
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

/// A package that imports `Raft` disables the trait `Server`, and so fetches only swift-collections.
func product(_ name: String, of package: String) -> Target.Dependency {
  .product(
    name: name, package: package, condition: package == "swift-collections" ? nil : .when(traits: ["Server"]))
}

/// Only our dependencies use these. SwiftPM warns of a pinned package unless one of our targets names it.
let indirectProducts = [product("Atomics", of: "swift-atomics"), product("RealModule", of: "swift-numerics")]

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
    packages[module].map { product(module, of: $0) } ?? .target(name: module)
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

/// The Swift modules under each folder, and what their files import, less what another import brings with it. A module
/// with a `*` also has tests in `Tests/GROUP/NAMETests` that need only it and `TestSupport`.
///
/// `scripts/generate-manifest` writes the table, and `Tests/RepositoryTests` states which folder may import which.
let moduleTable = """
  Sources/APIServer/
    APICredentials: Certificates KubeObject
    APIServer*: APICredentials AdmissionPolicies AdmissionWebhooks Aggregation Audit ConversionWebhooks
      Encryption ExternalAccess FlowControl MasterJoin PodSecurity ResourceMetrics
    Admission*: Catalog ComponentConfig HostNetworking KubeAccess Quotas
    AdmissionExpressions*: KubeAccess KubeCEL ValidationCore
    AdmissionPolicies*: Admission AdmissionExpressions
    AdmissionWebhooks*: Admission AdmissionExpressions ComponentMetrics WebhookClient
    Aggregation*: Forwarding KubeDiscovery WebhookClient
    Audit*: SystemPackage WebhookClient
    Catalog: CustomResources
    ConfigurationMetrics: Host MetricTypes PKI
    ConversionWebhooks: Registry WebhookClient
    Conversions*: ValidationCore
    CustomResources*: Printers ValidationRules
    Encryption*: CCiphers ComponentConfig KubeStorage MetricTypes ProtobufRPC Sharding
    ExternalAccess*: ConfigurationMetrics KubeCEL WebhookClient
    FloatingAddress*: AddressAnnouncement ConnectionReset EtcdClient LoadBalancer
    FlowControl: ComponentMetrics HTTP KubeAccess NIOConcurrencyHelpers
    Forwarding*: HostNetworking RemoteCommand
    KubeAccess: BootstrapTokens MetricTypes Sharding Timing
    KubeDiscovery*: Catalog PKI
    KubeStorage*: EtcdClient
    MasterJoin*: BootstrapTokens KubeClient
    PodSecurity*: Admission
    Printers*: Conversions
    Registry*: Admission LeaseFencing ServiceAllocation WatchCache
    ResourceMetrics*: Catalog
    ServiceAllocation*: KubeStorage Strategies
    Strategies*: AdmissionExpressions CustomResources WorkloadStrategies
    ValidationCore*: KubePatch
    ValidationRules*: CELCost KubeCEL
    WatchCache: KubeStorage NIOConcurrencyHelpers
    WebhookClient*: HostNetworking KubeAccess KubeClient
    WorkloadStrategies*: Cron Regex ValidationCore
  Sources/Base/
    Bytes*: CChecksum
    Failpoints:
    Host*: CCrash Logging Primitives Timing
    MetricTypes*:
    PlantedBugs:
    Primitives*:
    Programs*: Subprocess SystemPackage Timing
    Reporting*:
    Sharding*: CScheduling
    Supervision*: CLinux Host
    Timing*: HeapModule
  Sources/Commands/
    CommandSupport*: ArgumentParser ClusterControl StoreAdministration
    ComponentSupport: CommandSupport ComponentHost MachineIdentity
    KubeCommands: APILoadGenerator APIServer CloudController ComponentSupport ControllerSet FloatingAddress
      JoinTokens KubeDashboard LocalCluster LocalCommands MachineCertificates StoreCommands
    LocalCommands: CommandSupport Dashboard LocalMasters Top
    MachineCommands: CBuildInfo KubeCommands MachineMaintenance NodeCommands
    NodeCommands: ClusterDNS ComponentSupport Images KubeProxy KubeletHost NetworkPolicies NodeNetwork
      NodeSupervisor SimulatedNodes WorkloadStrategies
    SimulateCommands: ClusterSimulator StoreSimulateCommands
    StoreCommands: Archive CommandSupport FailoverTest LoadGenerator StoreCertificates
    StoreSimulateCommands: SimulationRunner StoreCommands
    tern: MachineCommands SimulateCommands
    tern-masters: CBuildInfo LocalCommands StoreCommands
    tern-store: CBuildInfo StoreSimulateCommands
  Sources/Controllers/
    BatchControllers: ControllerRuntime Cron
    CloudController: NodeLiveness
    ControllerSet*: BatchControllers CoreControllers NetworkControllers NodeControllers PolicyControllers
      StorageControllers WorkloadControllers
    CoreControllers: ControllerRuntime
    NetworkControllers: ControllerRuntime HostNetworking
    NodeControllers: Scheduler SelfFencing
    PolicyControllers: ControllerRuntime Quotas
    ResourceClaims: ControllerRuntime KubeCEL
    Scheduler: ComponentMetrics ResourceClaims
    StorageControllers: ControllerRuntime HostNetworking
    WorkloadControllers: ControllerRuntime HostNetworking
  Sources/Kubernetes/
    AddressAnnouncement: KubeObject RawPackets
    BootstrapTokens*: KubeObject PKI
    CEL*: Regex TimeZones
    CELCost: CEL
    ComponentConfig*: KubeTypes
    ComponentHost: ComponentMetrics ControllerRuntime HostNetworking LeaseFencing
    ComponentMetrics*: MetricTypes Primitives
    ControllerRuntime*: KubeClient KubeHelpers MetricTypes
    Cron*: TimeZones
    HostNetworking: KubeTypes
    KubeCEL*: CEL StringFormats
    KubeClient: ComponentConfig FailureDetection HTTP
    KubeHelpers*: KubeTypes PlantedBugs
    KubeObject*: Bytes CLibYAML KubeSchema Primitives
    KubePatch*: KubeObject Sharding
    KubeSchema*:
    KubeTypes*: KubeObject
    LeaseFencing*: KubeObject
    NodeLiveness: ControllerRuntime HostNetworking
    Quotas: KubeHelpers
    Regex*: CRE2
    RemoteCommand*: HTTP KubeObject
    ScrapeTargets: KubeClient
    SelfFencing*: NodeLiveness
    StringFormats*: KubeObject Regex
    TimeZones: Host KubeObject
  Sources/Machine/
    Addons*: KubePatch MachineState
    Doctor*: MachineService
    Images*: Host KubeObject PKI Programs
    JoinTokens: KubeAccess MachineUpgrade NodeSupervisor
    MachineBackup*: Archive Encryption MachineMembership Supervision
    MachineCertificates*: APICredentials CCiphers MachineState NodeSupervisor StoreCertificates
    MachineMaintenance*: KubeProxy MachineSetup NetworkPolicies
    MachineMembership*: MachineState MemberTable StoreAdministration StoreConfiguration
    MachineService*: Addons ArbiterNode MachineBackup MachineCertificates MachineUpgrade NFTables
      RoleArguments ScrapeTargets
    MachineSetup*: CloudController Doctor JoinTokens
    MachineState: CFileUser EtcdClient MasterJoin Netlink WireGuard
    MachineUpgrade*: MachineMembership Snapshots Supervision
    RoleArguments: ComponentHost
  Sources/Network/
    Certificates*: Host PKI
    ConnectionReset*: RawPackets
    FailureDetection*: CScheduling Sockets
    HTTP: HTTP2 Sharding
    HTTP2: CZlib DequeModule NIOHTTP1 Sockets TLS
    LoadBalancer*: FailureDetection HTTP Netlink
    Netlink*: NIOCore NIOPosix Primitives
    PKI*: Bytes COpenSSL
    ProtobufRPC: HTTP2 SwiftProtobuf
    RawPackets: Netlink
    Sockets: Host NIOCore NIOPosix
    TLS: Certificates NIOCore NIOPosix
  Sources/Node/
    ArbiterNode: ContainerRuntime NodeCredentials NodeNetwork
    CRI: ProtobufRPC
    CSI: ProtobufRPC
    ClusterDNS*: ComponentHost
    ContainerRuntime: CRI ContainerStatistics CredentialProviders DevicePlugins Kubelet Programs
    ContainerStatistics*: MetricTypes
    CredentialProviders*: PodEnvironment Subprocess SystemPackage
    DeviceAllocation*: KubeHelpers Timing
    DevicePlugins*: DeviceAllocation PluginRegistration PodEnvironment
    Inotify: CLinux NIOCore NIOPosix
    KubeProxy*: ComponentHost ConnectionReset LoadBalancer NFTables Programs
    Kubelet: ComponentMetrics DeviceAllocation SelfFencing
    KubeletHost*: ContainerRuntime KubePatch KubeletServer MachineIdentity NodeCredentials NodeVolumes
      Supervision
    KubeletServer*: ContainerStatistics Inotify Kubelet RemoteCommand SystemPackage
    MachineIdentity: Host KubeObject Netlink
    NFTables: KubeObject Netlink
    NetworkPolicies*: CLinux ComponentHost NFTables Programs
    NodeCredentials*: KubeClient MetricTypes
    NodeNetwork*: AddressAnnouncement ComponentHost NodeWatchdog WireGuard
    NodeSupervisor*: BootstrapTokens CRI HostNetworking MachineIdentity NodeCredentials Programs Supervision
    NodeVolumes*: CSI ComponentHost PluginRegistration Programs VolumeManager
    NodeWatchdog*: RawPackets SelfFencing
    PluginRegistration*: Inotify ProtobufRPC
    PodEnvironment*: CLinux ComponentHost VolumeManager
    SimulatedNodes: Kubelet VolumeManager
    VolumeManager*: KubeHelpers PKI Timing
    WireGuard*: CSodium HostNetworking Programs
  Sources/Simulation/
    APISimulator*: Checkers Registry
    Checkers*: HeapModule Primitives
    ClusterSimulator*: APISimulator ComponentHost ControllerSet InMemoryCluster Reporting SimulatedNodes
    InMemoryCluster*: ControllerRuntime KubeDiscovery Registry
    SimulationRunner*: Reporting StoreSimulator
    StoreSimulator*: Checkers EtcdClient EtcdServer
  Sources/Store/
    Archive*: ObjectStorage Snapshots
    BackupFile: CSodium PKI SnapshotFile
    EtcdAPI*: SwiftProtobuf
    EtcdClient: EtcdAPI HTTP2 MemberHealth
    EtcdFlags*: CLibYAML StoreConfiguration
    EtcdGateway: EtcdAPI HTTP2 StoreConfiguration
    EtcdServer*: EtcdGateway Member SnapshotFile StoreAuthentication
    Keyspace*: DequeModule Failpoints Host LMDB MemberTable PlantedBugs StoreAuthorization
    LMDB*: CLMDB
    MasterProcess*: BackupFile EtcdFlags EtcdServer FailureDetection
    Member: CScheduling Keyspace MemberHealth MetricTypes Reconfiguration Sockets TLS WriteAheadLog
    MemberHealth*: Bytes PlantedBugs
    MemberTable*: Bytes
    ObjectStorage*: HTTP SnapshotFile
    Raft: Bytes DequeModule PlantedBugs
    Reconfiguration*: MemberTable Raft StoreConfiguration
    SnapshotFile*: COpenSSL Host
    Snapshots*: MasterProcess StoreAdministration
    StoreAdministration*: EtcdClient Reporting
    StoreAuthentication*: CCrypt PKI StoreAuthorization SwiftProtobuf
    StoreAuthorization*: Bytes Primitives
    StoreCertificates: Certificates Reporting StoreConfiguration
    StoreConfiguration*: Bytes Host TOMLKit
    WriteAheadLog*: Failpoints Host Raft
  Sources/Tools/
    APILoadGenerator: Histogram KubeClient
    ClusterControl*: Console EtcdClient Reporting StoreConfiguration Supervision
    Console*: Host
    Dashboard*: CDashboardPage FailoverTest StoreMonitor
    FailoverTest*: ClusterControl StoreAdministration
    KubeDashboard: Dashboard KubeMonitor MachineFailover
    KubeMonitor: ComponentHost
    LoadGenerator*: Console Histogram StoreAdministration
    LocalCluster*: APICredentials KubeMonitor LocalMasters LocalNodes MachineState NodeSupervisor
      RoleArguments ScrapeTargets
    LocalMasters*: FailoverTest LoadGenerator StoreCertificates StoreMonitor
    LocalNodes*: Images Netlink StoreConfiguration Supervision
    MachineFailover*: APICredentials ComponentHost FailoverTest LocalNodes
    StoreMonitor*: HTTP StoreAdministration StoreConfiguration
    Top*: Console StoreMonitor
  Tests/
    Fuzz: Addons Archive CELCost Checkers ClusterDNS KubeCEL KubeProxy KubeletServer NIOEmbedded
    RepositoryTests: TestSupport
    TestSupport: Logging
  Tests/APIServer/
    APICredentialsTests: APICredentials TLS
    FlowControlTests: FlowControl Strategies
    KubeAccessTests: CoreControllers KubeAccess TestSupport
    WatchCacheTests: NIOEmbedded TestSupport WatchCache
  Tests/Controllers/
    BatchControllersTests: BatchControllers InMemoryCluster
    CloudControllerTests: CloudController InMemoryCluster
    CoreControllersTests: CoreControllers InMemoryCluster
    NetworkControllersTests: InMemoryCluster NetworkControllers
    NodeControllersTests: InMemoryCluster NodeControllers
    PolicyControllersTests: InMemoryCluster PolicyControllers
    SchedulerTests: InMemoryCluster Scheduler
    StorageControllersTests: BatchControllers InMemoryCluster NodeControllers StorageControllers
    WorkloadControllersTests: InMemoryCluster WorkloadControllers
  Tests/Kubernetes/
    CELCostTests: CELCost KubeCEL
    ComponentHostTests: ComponentHost KubePatch TestSupport
    KubeClientTests: KubeClient KubePatch TestSupport
    NodeLivenessTests: NodeLiveness Supervision
    TimeZonesTests: Cron
  Tests/Network/
    HTTP2Tests: HTTP2 NIOEmbedded TestSupport
    HTTPTests: HTTP NIOEmbedded TestSupport
    SocketsTests: NIOEmbedded Sockets
    TLSTests: NIOEmbedded TLS
  Tests/Node/
    ContainerRuntimeTests: ContainerRuntime Images TestSupport
    KubeletTests: InMemoryCluster Kubelet
    SimulatedNodesTests: InMemoryCluster SimulatedNodes
  Tests/PowerLoss/
    CrashImages: CFileRecorder Member
    CrashImagesTests: CrashImages
    SystemCallTests: CFileRecorder Keyspace TestSupport WriteAheadLog
    crash-images: CrashImages
  Tests/Search/
    RaftSearch: Raft
    raft-search: RaftSearch
  Tests/Store/
    EtcdClientTests: EtcdClient NIOEmbedded
    EtcdGatewayTests: EtcdGateway NIOEmbedded
    MemberTests: Member NIOEmbedded TestSupport
    RaftTests: RaftSearch TestSupport
    SteppedMemberTests: Member NIOEmbedded TestSupport
  Tests/Tools/
    KubeMonitorTests: KubeMonitor Reporting TestSupport
  """

func swiftTargets() -> [Target] {
  var rows: [(path: String, imports: [String])] = []
  var tests: [Target] = []
  var folder = ""
  for word in moduleTable.split(whereSeparator: \.isWhitespace) {
    if word.hasSuffix("/") {
      folder = String(word)
    } else if word.hasSuffix(":") {
      let name = String(word.prefix { $0 != "*" && $0 != ":" })
      rows.append((path: folder + name, imports: []))
      guard word.contains("*") else { continue }
      let path = "Tests" + folder.dropFirst("Sources".count) + name + "Tests"
      tests.append(swiftTarget(at: path, imports: [name, "TestSupport"]))
    } else {
      rows[rows.count - 1].imports.append(String(word))
    }
  }
  return rows.map { swiftTarget(at: $0.path, imports: $0.imports) } + tests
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
    .library(name: "Raft", targets: ["Raft"]),
    .executable(name: "tern", targets: ["tern"]),
    .executable(name: "tern-masters", targets: ["tern-masters"]),
    .executable(name: "tern-store", targets: ["tern-store"]),
  ],
  traits: [
    .trait(
      name: "Server",
      description: "The executables, with their dependencies. The library Raft needs none of it."),
    .default(enabledTraits: ["Server"]),
  ],
  // The versions that are tested.
  dependencies: [
    .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
    // SwiftPM passes a package's traits to the compiler in random order, so two would recompile it every other time.
    .package(url: "https://github.com/apple/swift-protobuf", exact: "1.39.0", traits: []),
    .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    // An exact version would also bind the packages that import Raft.
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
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
