package import ComponentConfig
import KubeObject

/// A `KubeSchedulerConfiguration` of `kubescheduler.config.k8s.io/v1`.
package struct SchedulerConfiguration: Sendable {
  /// The settings that the file gives. They are for the process around the scheduler.
  package struct LeaderElection: Equatable, Sendable {
    package var isEnabled: Bool?
    package var leaseDuration: Duration?
    package var renewDeadline: Duration?
    package var retryPeriod: Duration?
    package var resourceName: String?
    package var resourceNamespace: String?
  }

  package struct ClientConnection: Equatable, Sendable {
    package var kubeconfig: String?
    package var qps: Double?
    package var burst: Int?
  }

  package private(set) var leaderElection = LeaderElection()
  package private(set) var clientConnection = ClientConnection()
  /// The paths of the settings that have no effect.
  package private(set) var ignoredKeys: [String] = []
  /// There is at least one, and their names differ.
  private(set) var profiles = [SchedulerProfile()]
  private(set) var initialBackoff = Duration.seconds(1)
  private(set) var maxBackoff = Duration.seconds(10)

  package init() {}

  /// Reads the YAML or JSON of a configuration file.
  package init(parsing bytes: [UInt8]) throws(ConfigurationFieldError) {
    let root = try ConfigurationField(file: bytes)
    try root.allow([
      "apiVersion", "kind", "leaderElection", "clientConnection", "percentageOfNodesToScore",
      "podInitialBackoffSeconds", "podMaxBackoffSeconds", "profiles", "extenders", "parallelism",
      "enableProfiling", "enableContentionProfiling", "delayCacheUntilActive",
    ])
    // These tune what kube-scheduler has and this scheduler does not.
    for key in ["parallelism", "enableProfiling", "enableContentionProfiling", "delayCacheUntilActive"] {
      let isOff = (try? root[key].bool()) == false
      if root[key].isPresent && !isOff { ignoredKeys.append(key) }
    }
    _ = try root["apiVersion"].required(root["apiVersion"].choice(["kubescheduler.config.k8s.io/v1"]))
    _ = try root["kind"].required(root["kind"].choice(["KubeSchedulerConfiguration"]))
    guard try root["extenders"].elements().isEmpty else {
      throw root["extenders"].failure(
        "extenders are not supported; remove them, or run kube-scheduler for their pods")
    }
    try readLeaderElection(root["leaderElection"])
    try readClientConnection(root["clientConnection"])
    try readBackoff(root)
    try readProfiles(root["profiles"], percentage: root["percentageOfNodesToScore"].integer(in: 0...100) ?? 0)
  }

  func profile(named name: String) -> Int? {
    profiles.firstIndex { $0.name == (name.isEmpty ? "default-scheduler" : name) }
  }

  private mutating func readLeaderElection(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    try field.allow([
      "leaderElect", "leaseDuration", "renewDeadline", "retryPeriod", "resourceLock", "resourceName",
      "resourceNamespace",
    ])
    _ = try field["resourceLock"].choice(["leases"])
    leaderElection = try LeaderElection(
      isEnabled: field["leaderElect"].bool(), leaseDuration: field["leaseDuration"].duration(),
      renewDeadline: field["renewDeadline"].duration(), retryPeriod: field["retryPeriod"].duration(),
      resourceName: field["resourceName"].string(), resourceNamespace: field["resourceNamespace"].string())
  }

  private mutating func readClientConnection(_ field: ConfigurationField) throws(ConfigurationFieldError) {
    try field.allow(["kubeconfig", "qps", "burst", "contentType", "acceptContentTypes"])
    clientConnection = try ClientConnection(
      kubeconfig: field["kubeconfig"].string().flatMap { $0.isEmpty ? nil : $0 }, qps: field["qps"].number(),
      burst: field["burst"].integer(in: 0...Int(Int32.max)))
  }

  private mutating func readBackoff(_ root: ConfigurationField) throws(ConfigurationFieldError) {
    initialBackoff = .seconds(try root["podInitialBackoffSeconds"].integer(in: 1...86400) ?? 1)
    maxBackoff = .seconds(try root["podMaxBackoffSeconds"].integer(in: 1...86400) ?? 10)
    guard maxBackoff >= initialBackoff else {
      throw root["podMaxBackoffSeconds"].failure("must not be less than podInitialBackoffSeconds")
    }
  }

  private mutating func readProfiles(_ list: ConfigurationField, percentage: Int)
    throws(ConfigurationFieldError)
  {
    let fields = try list.elements()
    profiles = []
    for field in fields.isEmpty ? [ConfigurationField(value: .null)] : fields {
      let profile = try SchedulerProfile(field, percentage: percentage)
      if fields.count > 1 { _ = try field["schedulerName"].required(field["schedulerName"].string()) }
      guard !profile.name.isEmpty, self.profile(named: profile.name) == nil else {
        throw field["schedulerName"].failure("must not be empty or the name of another profile")
      }
      profiles.append(profile)
      ignoredKeys += profile.ignoredKeys
    }
  }
}
