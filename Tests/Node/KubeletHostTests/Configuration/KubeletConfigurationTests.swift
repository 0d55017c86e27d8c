import ComponentConfig
import ContainerRuntime
import DeviceAllocation
import KubeObject
import KubeTypes
import Kubelet
import KubeletServer
import NodeCredentials
import PodEnvironment
import TLS
import Testing

@testable import KubeletHost

@Suite struct KubeletConfigurationTests {
  private var configuration = KubeletConfiguration(nodeName: "n", kubeconfig: "/k")

  private mutating func read(_ yaml: String) throws {
    let header = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"
    let settings = try KubeletConfiguration.settings(inFile: Array((header + yaml).utf8))
    try configuration.read(section: ConfigurationField(value: settings))
  }

  @Test func `by default the API refuses anonymous clients and asks for authorization`() {
    #expect(!configuration.server.allowsAnonymous)
    #expect(configuration.server.reviewsAccess)
    #expect(configuration.ignoredKeys == [])
  }

  @Test mutating func `image volumes and user namespaces can be turned off`() throws {
    try read("featureGates: {ImageVolume: false, UserNamespacesSupport: true}")

    #expect(configuration.runtime.disabledGates == [.imageVolume] && configuration.ignoredKeys == [])
  }

  @Test mutating func `a gate without effect is named alone, and the others are in force`() throws {
    try read("featureGates: {ImageVolume: false, EnvFiles: true, NodeSwap: true}")

    #expect(configuration.runtime.disabledGates == [.imageVolume])
    #expect(configuration.ignoredKeys == ["featureGates.NodeSwap"])
    #expect(configuration.document["featureGates"]?.object?.keys.sorted() == ["EnvFiles", "ImageVolume"])
  }

  @Test mutating func `an allowlist of images is taken only with its policy`() throws {
    try read("preloadedImagesVerificationAllowlist: ['localhost/*']")
    #expect(throws: ConfigurationFieldError.self) { try configuration.validate() }

    try read("imagePullCredentialsVerificationPolicy: NeverVerifyAllowlistedImages")

    try configuration.validate()
    #expect(configuration.runtime.imageVerification.policy == .neverVerifyAllowlistedImages)
    #expect(configuration.runtime.imageVerification.allowlist == ["localhost/*"])
  }

  @Test mutating func `the IDs of a user namespace come in multiples of 65536`() throws {
    #expect(throws: ConfigurationFieldError.self) { try read("userNamespaces: {idsPerPod: 70000}") }

    try read("userNamespaces: {idsPerPod: 131072}")

    #expect(configuration.runtime.idsPerPod == 131072)
  }

  @Test mutating func `a file is read, and what has no effect is named`() throws {
    try read(
      """
      authentication: {x509: {clientCAFile: /ca.crt}, webhook: {enabled: false, cacheTTL: 0s}}
      clusterDNS: [10.96.0.10]
      evictionHard: {memory.available: 1Gi}
      imageMinimumGCAge: 0s
      serverTLSBootstrap: true
      memoryManagerPolicy: None
      """)

    #expect(configuration.credentials.clientCAFile == "/ca.crt")
    #expect(configuration.credentials.serving == .requested)
    #expect(!configuration.server.reviewsTokens)
    #expect(configuration.environment.clusterDNS.map(\.text) == ["10.96.0.10"])
    #expect(configuration.kubelet.evictionThresholds == (try EvictionThreshold.parse("memory.available<1Gi")))
    #expect(
      configuration.ignoredKeys == [
        "authentication.webhook.cacheTTL", "imageMinimumGCAge", "memoryManagerPolicy",
      ])
    #expect(configuration.document["authentication"]?["x509"]?["clientCAFile"] == "/ca.crt")
  }

  @Test mutating func `a flag takes precedence over the file, and reservations add up`() throws {
    try read("maxPods: 5\nsystemReserved: {cpu: 250m}\nkubeReserved: {cpu: 250m}")

    try configuration.set("maxPods", to: ConfigurationField(value: 7, path: "--max-pods"))

    let node = configuration.node.description(
      name: "n", address: IPAddress(.v4, 1), capacity: ["cpu": Quantity(2)], thresholds: [])
    #expect(node.allocatable["pods"] == Quantity(7))
    #expect(node.allocatable["cpu"] == Quantity("1500m"))
  }

  @Test mutating func `the file that kubeadm writes is accepted`() throws {
    let durations = [
      "cpuManagerReconcilePeriod", "evictionPressureTransitionPeriod", "fileCheckFrequency",
      "httpCheckFrequency",
      "imageMaximumGCAge", "imageMinimumGCAge", "nodeStatusReportFrequency", "nodeStatusUpdateFrequency",
      "runtimeRequestTimeout", "shutdownGracePeriod", "shutdownGracePeriodCriticalPods",
      "streamingConnectionIdleTimeout", "syncFrequency", "volumeStatsAggPeriod",
    ]

    try read(
      """
      authentication: {anonymous: {enabled: false}, webhook: {cacheTTL: 0s, enabled: true}}
      authorization: {mode: Webhook, webhook: {cacheAuthorizedTTL: 0s, cacheUnauthorizedTTL: 0s}}
      cgroupDriver: cgroupfs
      containerRuntimeEndpoint: ""
      crashLoopBackOff: {}
      logging: {flushFrequency: 0, options: {json: {infoBufferSize: "0"}}, verbosity: 0}
      memorySwap: {}
      rotateCertificates: true
      \(durations.map { $0 + ": 0s" }.joined(separator: "\n"))
      """)
    try configuration.validate()

    #expect(configuration.server.decisionLifetime.allowed == .seconds(300))
    #expect(configuration.kubelet.evictionThresholds == EvictionThreshold.defaults)
    #expect(configuration.machine.problems(limitsProcesses: false) { _ in nil } == [])
  }

  @Test(arguments: [
    ("shutdownGracePeriod: 0s", [30, 15]), ("shutdownGracePeriod: 1m", [60, 0]),
    ("shutdownGracePeriod: 1m\nshutdownGracePeriodCriticalPods: 10s", [50, 10]),
    (
      "shutdownGracePeriodByPodPriority: [{priority: 9, shutdownGracePeriodSeconds: 1}, "
        + "{priority: 0, shutdownGracePeriodSeconds: 2}]", [2, 1]
    ),
  ])
  mutating func `the periods of a shutdown become its stages`(yaml: String, seconds: [Int]) throws {
    try read(yaml + "\ncgroupDriver: systemd")
    try configuration.validate()

    #expect(configuration.kubelet.shutdownStages.map(\.period) == seconds.map { Duration.seconds($0) })
    #expect(configuration.kubelet.failsPodsAtShutdown == (yaml != "shutdownGracePeriod: 0s"))
    #expect(configuration.ignoredKeys == [] && configuration.runtime.cgroupDriver == .systemd)
  }

  @Test mutating func `settings that protect something are in force`() throws {
    try read(
      """
      authentication: {webhook: {cacheTTL: 1s}}
      authorization: {webhook: {cacheAuthorizedTTL: 2s, cacheUnauthorizedTTL: 3s}}
      enableDebuggingHandlers: false
      enableProfilingHandler: false
      enableServer: false
      kubeReserved: {pid: "100", cpu: 100m}
      podsPerCore: 2
      readOnlyPort: 0
      reservedSystemCPUs: 0-1,4
      systemReserved: {pid: 1k}
      tlsCipherSuites: [TLS_AES_128_GCM_SHA256]
      tlsMinVersion: VersionTLS13
      """)

    let server = configuration.server
    let node = configuration.node.description(
      name: "n", address: IPAddress(.v4, 1), capacity: ["cpu": Quantity(8)], thresholds: [])
    #expect(configuration.ignoredKeys == [])
    #expect(!server.servesDebugging && !configuration.servesAPI)
    let lifetimes = [server.tokenLifetime, server.decisionLifetime.allowed, server.decisionLifetime.denied]
    #expect(lifetimes.map(\.components.seconds) == [1, 2, 3])
    #expect(
      configuration.credentials.protocols
        == TLSProtocols(minimum: .v13, cipherSuites: ["TLS_AES_128_GCM_SHA256"]))
    #expect(configuration.runtime.reservedPIDs == 1100)
    #expect(node.allocatable["pods"] == Quantity(16) && node.allocatable["cpu"] == Quantity(5))
  }

  @Test mutating func `the settings of eviction make one list of thresholds`() throws {
    try read(
      """
      evictionHard: {memory.available: 1Gi, imagefs.available: 0%, imagefs.inodesFree: 0%}
      evictionMinimumReclaim: {nodefs.available: 5%}
      evictionSoft: {nodefs.available: 20%}
      evictionSoftGracePeriod: {nodefs.available: 1m}
      mergeDefaultEvictionSettings: true
      """)

    let thresholds = configuration.kubelet.evictionThresholds
    #expect(thresholds.map(\.signal) == [.memory, .nodeBytes, .nodeInodes, .nodeBytes])
    #expect(thresholds.map(\.gracePeriod.components.seconds) == [0, 0, 0, 60])
    #expect(thresholds.map(\.minimumReclaim) == [nil, .percentage(5), nil, .percentage(5)])
  }

  @Test mutating func `the policies must suit the machine`() throws {
    try read(
      """
      cpuManagerPolicy: static
      cpuManagerPolicyOptions: {distribute-cpus-across-numa: "true"}
      kubeReserved: {cpu: 1100m}
      topologyManagerPolicy: restricted
      """)
    let original = configuration
    func adapted(nodes: Int) -> KubeletConfiguration {
      var copy = original
      let topology = MachineTopology(
        cpus: (0..<nodes).map { .init(id: $0, core: $0, cache: $0, socket: $0, node: $0) })
      copy.adapt(hasCgroupV2: true, limitsSwap: true, topology: topology)
      return copy
    }
    let (small, suitable, large) = (adapted(nodes: 1), adapted(nodes: 4), adapted(nodes: 9))

    #expect(suitable.kubelet.cpuPolicy?.allocatable == [2, 3])
    #expect(suitable.warnings == [])
    #expect(small.kubelet.cpuPolicy == nil && small.warnings.count == 1)
    #expect(large.kubelet.topologyPolicy == nil && large.warnings.count == 1)
    #expect(configuration.ignoredKeys == ["cpuManagerPolicyOptions.distribute-cpus-across-numa"])
  }

  @Test(arguments: [
    ("cpuManagerPolicy: static", "cpuManagerPolicy: static needs a CPU"),
    ("cpuManagerPolicyOptions: {full-pcpus-only: 'true'}", "cpuManagerPolicyOptions: needs cpuManagerPolicy"),
    ("cpuManagerPolicyOptions: {full-cpus: 'true'}", "cpuManagerPolicyOptions.full-cpus: unknown field"),
    ("topologyManagerPolicy: strict", "topologyManagerPolicy: must be none or"),
    ("topologyManagerPolicy: restricted\ntopologyManagerScope: pod", "topologyManagerPolicy: cannot read"),
    ("memorySwap: {swapBehavior: LimitedSwap}", "memorySwap: LimitedSwap needs"),
    ("memorySwap: {swapBehavior: UnlimitedSwap}", "memorySwap.swapBehavior: must be NoSwap or"),
    ("crashLoopBackOff: {maxContainerRestartPeriod: 6m}", "crashLoopBackOff.maxContainerRestartPeriod: must"),
    ("imageMaximumGCAge: 1m", "imageMaximumGCAge must be greater"),
    ("singleProcessOOMKill: false", "singleProcessOOMKill: cgroup v1"),
  ])
  mutating func `an unusable value that earlier releases ignored gets a warning`(
    yaml: String, message: String
  )
    throws
  {
    let defaults = configuration.document

    try read(yaml)
    try configuration.validate()
    configuration.adapt(hasCgroupV2: false, limitsSwap: false, topology: nil)

    #expect(configuration.warnings.map { $0.hasPrefix(message) } == [true])
    #expect(configuration.document == defaults)
    #expect(configuration.kubelet.maxRestartDelay == nil && configuration.runtime.imageMaximumGCAge == nil)
  }

  @Test(arguments: [false, true])
  mutating func `swap is allowed only if the machine can limit it`(limitsSwap: Bool) throws {
    try read("memorySwap: {swapBehavior: LimitedSwap}")

    configuration.adapt(hasCgroupV2: true, limitsSwap: limitsSwap, topology: nil)

    #expect(configuration.kubelet.allowsSwap == limitsSwap)
    #expect(configuration.runtime.allowsSwap == limitsSwap)
  }

  @Test mutating func `a machine is checked against what the file demands`() throws {
    try read("protectKernelDefaults: true\nfailSwapOn: true\nfailCgroupV1: true")
    var files = [
      "overcommit_memory": "1\n", "panic_on_oom": "0\n", "panic": "10\n", "panic_on_oops": "1\n",
      "root_maxkeys": "1000000\n", "root_maxbytes": "25000000\n", "swaps": "Filename\n",
      "cgroup.controllers": "cpu pids\n",
    ]
    let machine = configuration.machine
    func problems() -> [String] {
      machine.problems(limitsProcesses: true) { path in files.first { path.hasSuffix("/" + $0.key) }?.value }
        .map { String($0.prefix { $0 != " " }) }
    }
    #expect(problems() == [])

    files["panic"] = "0\n"
    files["swaps"] = "Filename\n/swap\n"
    files["cgroup.controllers"] = nil

    #expect(problems() == ["protectKernelDefaults:", "failSwapOn:", "failCgroupV1:", "podPidsLimit"])
  }

  @Test(arguments: [
    ("tlsMinVersion: '1.3'", "tlsMinVersion: must be VersionTLS10 or"),
    ("tlsCurvePreferences: [29]", "tlsCurvePreferences: is not supported"),
    ("enableDebugingHandlers: false", "enableDebugingHandlers: unknown field; did you mean enableDebuggingH"),
    ("TLSMinVersion: VersionTLS13", "TLSMinVersion: unknown field; did you mean tlsMinVersion?"),
    ("authentication: {webhook: {enable: false}}", "authentication.webhook.enable: unknown field"),
    ("authorization.mode: AlwaysAllow", "authorization.mode: unknown field"),
    ("registerNode: false", "registerNode: this kubelet always registers"),
    ("enforceNodeAllocatable: [pods, kube-reserved]", "enforceNodeAllocatable: only pods"),
    ("featureGates: {EnvFiles: false}", "featureGates.EnvFiles: cannot be turned off"),
    ("imageServiceEndpoint: unix:///run/other.sock", "imageServiceEndpoint: must be empty"),
    ("systemReserved: {mem: 1Gi}", "systemReserved.mem: unknown field"),
    ("reservedSystemCPUs: 3-1", "reservedSystemCPUs: must be a list of CPUs"),
    ("evictionSoft: {memory.available: 1Gi}", "evictionSoft: memory.available needs an entry"),
    ("cgroupDriver: none", "cgroupDriver: must be cgroupfs or systemd"),
    ("shutdownGracePeriod: 1h", "shutdownGracePeriod: the periods must add up to at most 25m"),
    ("shutdownGracePeriod: 1s\nshutdownGracePeriodCriticalPods: 2s", "shutdownGracePeriodCriticalPods: must"),
    (
      "shutdownGracePeriod: 1s\nshutdownGracePeriodByPodPriority: [{}]",
      "shutdownGracePeriodByPodPriority: excl"
    ),
    ("port: 70000", "port: must be an integer from 1 to 65535, not 70000"),
    ("clusterDNS: [dns]", "clusterDNS[0]: must be an IP address, not \"dns\""),
    ("authentication: {anonymous: {enabled: 1}}", "authentication.anonymous.enabled: must be true or false"),
    ("authorization: Webhook", "authorization: must be a mapping"),
    ("registerWithTaints: [{key: a, effect: Never}]", "registerWithTaints[0].effect: must be NoSchedule or"),
    ("evictionHard: {memory: 1Gi}", "evictionHard: \"memory<1Gi\" is not SIGNAL<AMOUNT"),
    ("containerLogMaxSize: big", "containerLogMaxSize: must be a quantity"),
    ("tlsCertFile: /c", "--tls-cert-file and --tls-private-key-file must be given together"),
  ])
  mutating func `a wrong value is refused with its path`(yaml: String, message: String) {
    let error = #expect(throws: ConfigurationFieldError.self) {
      try read(yaml)
      try configuration.validate()
    }

    #expect(error?.description.hasPrefix(message) == true, "\(String(describing: error))")
  }
}
