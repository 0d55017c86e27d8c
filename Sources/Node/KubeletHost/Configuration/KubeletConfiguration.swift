package import ComponentConfig
internal import ContainerRuntime
internal import CredentialProviders
internal import DeviceAllocation
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import KubeletServer
internal import NodeCredentials
internal import PodEnvironment
internal import TLS

/// The settings of a kubelet: a `KubeletConfiguration` of `kubelet.config.k8s.io/v1beta1`, and flags above it.
///
/// Each setting has a key, which is its path in that file, or its flag for those that the file lacks.
package struct KubeletConfiguration: Sendable {
  package typealias Failure = ConfigurationFieldError

  private static let apiVersion = "kubelet.config.k8s.io/v1beta1"
  /// Mappings of settings. Any other mapping is one value.
  private static let sections: Set = [
    "authentication", "authentication.x509", "authentication.anonymous", "authentication.webhook",
    "authorization", "authorization.webhook",
  ]
  /// Those that clients read from `/configz`, or that differ from the defaults of the parts.
  private static let defaults: JSONValue = [
    "address": "0.0.0.0", "port": 10250, "healthzBindAddress": "127.0.0.1", "healthzPort": 10248,
    "maxPods": 110,
    "clusterDomain": "cluster.local", "cgroupDriver": "cgroupfs", "nodeLeaseDurationSeconds": 40,
  ]
  /// Up to 0.4.0 a file could have any value for these. They protect nothing, and an upgrade must not stop a
  /// kubelet, so a value that cannot be used gets a warning where upstream refuses it.
  private static let lenientKeys: Set = [
    "cpuManagerPolicy", "cpuManagerPolicyOptions", "topologyManagerPolicy", "topologyManagerPolicyOptions",
    "topologyManagerScope", "memorySwap", "singleProcessOOMKill", "crashLoopBackOff", "imageMaximumGCAge",
  ]

  package let nodeName: String
  /// Keys of the file that have no effect here.
  package private(set) var ignoredKeys: [String] = []
  /// Why values of `lenientKeys` are not in force.
  private(set) var warnings: [String] = []
  /// What `/configz` shows.
  private(set) var document: JSONValue = ["kind": "KubeletConfiguration", "apiVersion": .string(apiVersion)]
  private(set) var kubelet = Kubelet.Settings()
  private(set) var runtime = ContainerRuntime.Settings()
  private(set) var environment: PodEnvironment.Settings
  private(set) var server: KubeletServer.Settings
  private(set) var credentials: NodeCredentials.Settings
  private(set) var node = NodeSettings()
  private(set) var staticPodPath = ""
  private(set) var health = (address: "", port: 0)
  private(set) var machine = MachineRequirements()
  private(set) var servesAPI = true
  /// Nil leaves the score that the process has inherited.
  private(set) var oomScoreAdjustment: Int?
  private var placement = PlacementSettings()
  private var eviction = EvictionSettings()
  private var shutdown = ShutdownSettings()
  private var imageSocket = ""
  private var servingFiles = (certificate: "", key: "")

  package var runtimeEndpoint: String { runtime.socket }

  /// Gets an image's name just before its pull, on a thread that may block.
  package var prepareImagePull: (@Sendable (String) throws -> Void)? {
    get { runtime.prepareImagePull }
    set { runtime.prepareImagePull = newValue }
  }

  package var pendingImagesFile: String? {
    get { runtime.pendingImagesFile }
    set { runtime.pendingImagesFile = newValue }
  }

  package init(nodeName: String, kubeconfig: String) {
    self.nodeName = nodeName
    environment = PodEnvironment.Settings(nodeName: nodeName)
    server = KubeletServer.Settings(nodeName: nodeName)
    credentials = NodeCredentials.Settings(nodeName: nodeName, kubeconfig: kubeconfig)
    do {
      try read(section: ConfigurationField(value: Self.defaults))
    } catch {
      preconditionFailure("a default is invalid: \(error)")
    }
  }

  /// The settings of a configuration file in YAML or JSON.
  static func settings(inFile bytes: [UInt8]) throws(Failure) -> JSONValue {
    let root = try ConfigurationField(file: bytes)
    var value = root.value
    _ = try root["apiVersion"].required(root["apiVersion"].choice([Self.apiVersion]))
    _ = try root["kind"].required(root["kind"].choice(["KubeletConfiguration"]))
    (value["apiVersion"], value["kind"]) = (nil, nil)
    return value
  }

  /// Takes one setting. Errors name the path of `field`.
  package mutating func set(_ key: String, to field: ConfigurationField) throws(Failure) {
    guard field.isPresent else { return }
    if try !setServing(key, field), try !setPods(key, field), try !setRuntime(key, field),
      try !node.set(key, to: field), try !eviction.set(key, to: field), try !machine.set(key, to: field),
      try !shutdown.set(key, to: field), try !placement.set(key, to: field, ignored: &ignoredKeys),
      try UnsupportedSettings.verdict(on: key, field) == .ignored
    {
      return ignoredKeys.append(key)
    }
    kubelet.evictionThresholds = eviction.thresholds
    kubelet.shutdownStages = shutdown.stages
    kubelet.failsPodsAtShutdown = shutdown.isConfigured
    runtime.reservedPIDs = node.reservedPIDs
    guard !key.hasPrefix("--") else { return }
    // Clients take what `/configz` shows to be in force.
    var value = field.value
    for ignored in ignoredKeys where ignored.hasPrefix(key + ".") {
      value[String(ignored.dropFirst(key.count + 1))] = nil
    }
    Self.store(value, at: key.split(separator: ".")[...], in: &document)
  }

  /// Checks what no single setting shows.
  package func validate() throws(Failure) {
    try eviction.validate()
    try shutdown.validate()
    try runtime.credentialProviders.validate()
    guard ["", runtime.socket, "unix://" + runtime.socket].contains(imageSocket) else {
      throw Failure(
        description: "imageServiceEndpoint: must be empty, or the same as containerRuntimeEndpoint")
    }
    guard servingFiles.certificate.isEmpty == servingFiles.key.isEmpty else {
      throw Failure(description: "--tls-cert-file and --tls-private-key-file must be given together")
    }
    if let problem = runtime.imageVerification.problem { throw Failure(description: problem) }
    guard runtime.imageGCLowThresholdPercent < runtime.imageGCHighThresholdPercent else {
      throw Failure(description: "imageGCLowThresholdPercent must be less than imageGCHighThresholdPercent")
    }
  }

  /// Completes the settings that depend on the machine, and discards those of `lenientKeys` that cannot work.
  mutating func adapt(hasCgroupV2: Bool, limitsSwap: Bool, topology: MachineTopology?) {
    do { kubelet.cpuPolicy = try placement.cpuPolicy(node, on: topology) } catch {
      discard("cpuManagerPolicy", "cpuManagerPolicyOptions", because: error.description)
    }
    do { kubelet.topologyPolicy = try placement.topologyPolicy(on: topology) } catch {
      discard(
        "topologyManagerPolicy", "topologyManagerPolicyOptions", "topologyManagerScope",
        because: error.description)
    }
    if runtime.allowsSwap, !limitsSwap {
      runtime.allowsSwap = false
      discard(
        "memorySwap",
        because: "memorySwap: LimitedSwap needs a machine booted with cgroup v2 and swap accounting")
    }
    kubelet.allowsSwap = runtime.allowsSwap
    if let age = runtime.imageMaximumGCAge, age <= runtime.imageMinimumGCAge {
      runtime.imageMaximumGCAge = nil
      discard("imageMaximumGCAge", because: "imageMaximumGCAge must be greater than imageMinimumGCAge")
    }
    if !hasCgroupV2, document["singleProcessOOMKill"] == .bool(false) {
      discard(
        "singleProcessOOMKill",
        because: "singleProcessOOMKill: cgroup v1 always kills single processes; boot with v2, or remove this"
      )
    }
  }

  private mutating func discard(_ keys: String..., because reason: String) {
    for key in keys { document[key] = nil }
    warnings.append(reason)
  }

  mutating func read(section: ConfigurationField) throws(Failure) {
    for (name, field) in try section.members() {
      // Such a key could override the nested one that it spells out.
      guard !name.contains(".") else { throw field.failure("unknown field; write it as nested mappings") }
      if Self.sections.contains(field.path) {
        try read(section: field)
      } else {
        do { try set(field.path, to: field) } catch {
          guard Self.lenientKeys.contains(field.path) else { throw error }
          warnings.append("\(error.description); nothing of \(field.path) is in force")
        }
      }
    }
  }

  private static func store(_ value: JSONValue, at path: ArraySlice<Substring>, in document: inout JSONValue)
  {
    guard let name = path.first.map(String.init) else { return document = value }
    var member = document[name] ?? [:]
    store(value, at: path.dropFirst(), in: &member)
    document[name] = member
  }

  // MARK: - Settings. Each function returns whether it knows the key.

  private mutating func setServing(_ key: String, _ field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "address": server.address = try field.address().text
    case "port": server.port = try field.required(field.integer(in: 1...65535))
    case "healthzBindAddress": health.address = try field.address().text
    case "healthzPort": health.port = try field.required(field.integer(in: 0...65535))
    case "authentication.anonymous.enabled": server.allowsAnonymous = try field.required(field.bool())
    case "authentication.webhook.enabled": server.reviewsTokens = try field.required(field.bool())
    case "authentication.x509.clientCAFile":
      server.clientCAFile = try field.string().flatMap { $0.isEmpty ? nil : $0 }
      credentials.clientCAFile = server.clientCAFile
    case "authorization.mode":
      server.reviewsAccess = try field.choice(["Webhook", "AlwaysAllow"]) == "Webhook"
    case "authentication.webhook.cacheTTL" where field.value != "0s":
      server.tokenLifetime = try field.required(field.duration())
    case "authorization.webhook.cacheAuthorizedTTL" where field.value != "0s":
      server.decisionLifetime.allowed = try field.required(field.duration())
    case "authorization.webhook.cacheUnauthorizedTTL" where field.value != "0s":
      server.decisionLifetime.denied = try field.required(field.duration())
    case "enableServer": servesAPI = try field.required(field.bool())
    case "enableDebuggingHandlers": server.servesDebugging = try field.required(field.bool())
    case "enableSystemLogHandler": server.servesSystemLogs = try field.required(field.bool())
    case "tlsMinVersion":
      // Versions before 1.2 are never served.
      let version = field.value == "" ? nil : try field.choice((10...13).map { "VersionTLS\($0)" })
      credentials.protocols.minimum = version == "VersionTLS13" ? .v13 : .v12
    case "tlsCipherSuites": credentials.protocols.cipherSuites = try field.strings()
    case "tlsCertFile": servingFiles.certificate = try field.required(field.string())
    case "tlsPrivateKeyFile": servingFiles.key = try field.required(field.string())
    case "serverTLSBootstrap":
      credentials.serving = try field.required(field.bool()) ? .requested : .selfSigned
    case "rotateCertificates": credentials.rotatesClientCertificate = try field.required(field.bool())
    case "--bootstrap-kubeconfig": credentials.bootstrapKubeconfig = try field.string()
    case "--cert-dir": credentials.certificateDirectory = try field.required(field.string())
    default: return false
    }
    if !servingFiles.certificate.isEmpty {
      credentials.serving = .files(certificate: servingFiles.certificate, key: servingFiles.key)
    }
    return true
  }

  private mutating func setPods(_ key: String, _ field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "staticPodPath": staticPodPath = try field.required(field.string())
    case "clusterDNS":
      environment.clusterDNS = try field.elements().map { each throws(Failure) in try each.address() }
    case "clusterDomain": environment.clusterDomain = try field.required(field.string())
    case "resolvConf": environment.resolvConf = try field.required(field.string())
    case "allowedUnsafeSysctls": kubelet.allowedUnsafeSysctls = try field.strings()
    case "nodeLeaseDurationSeconds":
      kubelet.leaseDuration = .seconds(try field.required(field.integer(in: 1...3600)))
      // The second renewal comes early, because `tern upgrade` waits to see one.
      kubelet.leasePhase = 0.75
    case "evictionMaxPodGracePeriod":
      // A negative number leaves each pod its own period.
      let seconds = try field.required(field.integer(in: Int(Int32.min)...Int(Int32.max)))
      kubelet.maxEvictionGracePeriod = .period(seconds: seconds < 0 ? .max : seconds)
    // In kubeadm's files, `0s` stands for the default.
    case "evictionPressureTransitionPeriod" where field.value != "0s":
      kubelet.pressureTransitionPeriod = try field.required(field.duration())
    case "crashLoopBackOff":
      try field.allow(["maxContainerRestartPeriod"])
      let period = field["maxContainerRestartPeriod"]
      let delay = try period.duration()
      if let delay, delay < .seconds(1) || delay > .seconds(300) {
        throw period.failure("must be from 1s to 5m")
      }
      kubelet.maxRestartDelay = delay
    case "memorySwap":
      try field.allow(["swapBehavior"])
      let behavior = field["swapBehavior"]
      runtime.allowsSwap =
        behavior.value == "" ? false : try behavior.choice(["NoSwap", "LimitedSwap"]) == "LimitedSwap"
    case "singleProcessOOMKill":
      runtime.singleProcessOOMKill = try field.required(field.bool())
    case "--root-dir":
      environment.rootDirectory = try field.absolutePath()
      runtime.rootDirectory = environment.rootDirectory
      credentials.certificateDirectory = environment.rootDirectory + "/pki"
    default: return false
    }
    return true
  }

  private mutating func setRuntime(_ key: String, _ field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "containerRuntimeEndpoint" where field.value != "":
      runtime.socket = try field.required(field.string())
    case "imageServiceEndpoint": imageSocket = try field.required(field.string())
    case "oomScoreAdj": oomScoreAdjustment = try field.integer(in: -1000...1000)
    case "podLogsDir": runtime.podLogsDirectory = try field.absolutePath()
    case "cgroupRoot" where field.value != "": runtime.cgroupRoot = try field.absolutePath()
    case "cgroupDriver":
      let name = try field.choice(CgroupDriver.allCases.map(\.rawValue))
      runtime.cgroupDriver = name.flatMap(CgroupDriver.init) ?? .cgroupfs
    case "cpuCFSQuota": runtime.cpuCFSQuota = try field.required(field.bool())
    case "podPidsLimit":
      runtime.podPIDsLimit = try field.integer(in: -1...1 << 22).flatMap { $0 > 0 ? $0 : nil }
    case "seccompDefault": runtime.seccompDefault = try field.required(field.bool())
    case "featureGates":
      let gates = try FeatureGateSettings(field)
      runtime.disabledGates = gates.disabled
      ignoredKeys += gates.ignored.map { "\(key).\($0)" }
    case "userNamespaces":
      try field.allow(["idsPerPod"])
      runtime.idsPerPod = try field["idsPerPod"].integer(in: 65536...1 << 30) ?? 65536
      guard runtime.idsPerPod.isMultiple(of: 65536) else {
        throw field["idsPerPod"].failure("must be a multiple of 65536")
      }
    case "--image-credential-provider-config":
      try runtime.credentialProviders.read(path: field.required(field.string()))
    case "--image-credential-provider-bin-dir":
      runtime.credentialProviders.binDirectory = try field.required(field.string())
    case "maxParallelImagePulls":
      runtime.maxParallelImagePulls = try field.required(field.integer(in: 1...100))
    case "imagePullCredentialsVerificationPolicy":
      let name = try field.required(field.choice(ImageVerification.Policy.allCases.map(\.rawValue) + [""]))
      runtime.imageVerification.policy = .init(rawValue: name) ?? .neverVerifyPreloadedImages
    case "preloadedImagesVerificationAllowlist": runtime.imageVerification.allowlist = try field.strings()
    case "imageGCHighThresholdPercent":
      runtime.imageGCHighThresholdPercent = try field.required(field.integer(in: 0...100))
    case "imageGCLowThresholdPercent":
      runtime.imageGCLowThresholdPercent = try field.required(field.integer(in: 0...100))
    case "imageMinimumGCAge" where field.value != "0s":
      runtime.imageMinimumGCAge = try field.required(field.duration())
    case "imageMaximumGCAge": runtime.imageMaximumGCAge = field.value == "0s" ? nil : try field.duration()
    case "containerLogMaxSize": runtime.containerLogMaxBytes = Int(try field.quantity().value)
    case "containerLogMaxFiles":
      runtime.containerLogMaxFiles = try field.required(field.integer(in: 2...1000))
    case "runtimeRequestTimeout" where field.value != "0s":
      runtime.requestTimeout = try field.required(field.duration())
    default: return false
    }
    return true
  }
}
