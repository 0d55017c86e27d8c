internal import ComponentConfig
internal import KubeObject

/// Judges the keys of a file that no part of the kubelet reads. One that would protect something is refused, unless
/// this kubelet is at least as strict anyway.
enum UnsupportedSettings {
  typealias Failure = ConfigurationFieldError

  enum Verdict {
    /// The kubelet always does what the setting asks for.
    case satisfied
    case ignored
  }

  /// A misspelling of one of these would fail open. Other unknown keys may be those of another version.
  private static let protectiveKeys = [
    "address", "authentication", "authorization", "containerLogMaxFiles", "containerLogMaxSize",
    "enableDebuggingHandlers", "enableServer", "enableSystemLogHandler",
    "enforceNodeAllocatable", "evictionHard", "evictionSoft",
    "failCgroupV1", "failSwapOn", "featureGates", "healthzPort", "imagePullCredentialsVerificationPolicy",
    "kubeReserved", "maxPods", "podPidsLimit", "protectKernelDefaults", "registerNode", "registerWithTaints",
    "rotateCertificates", "seccompDefault", "serverTLSBootstrap", "systemReserved", "tlsCertFile",
    "tlsCipherSuites", "tlsCurvePreferences", "tlsMinVersion", "tlsPrivateKeyFile",
  ]

  static func verdict(on key: String, _ field: ConfigurationField) throws(Failure) -> Verdict {
    func require(_ isMet: Bool, _ problem: String) throws(Failure) -> Verdict {
      guard isMet else { throw field.failure(problem) }
      return .satisfied
    }
    switch key {
    case "enableContentionProfiling", "enableDebugFlagsHandler", "enableProfilingHandler",
      "enableSystemLogQuery":
      return try field.bool() == false ? .satisfied : .ignored
    case "cgroupsPerQOS", "localStorageCapacityIsolation":
      return try field.bool() == true ? .satisfied : .ignored
    case "readOnlyPort": return try field.integer(in: 0...65535) == 0 ? .satisfied : .ignored
    case "registerNode":
      return try require(
        field.bool() == true, "this kubelet always registers its Node; use registerWithTaints")
    case "tlsCurvePreferences":
      return try require(field.elements().isEmpty, "is not supported; remove it to accept OpenSSL's groups")
    case "qosReserved": return try require(field.members().isEmpty, "is not supported; remove it")
    case "enforceNodeAllocatable":
      let scopes = Set(try field.strings())
      _ = try require(
        scopes.isSubset(of: ["pods", "none"]),
        "only pods is supported; limit the system's services in their units")
      return scopes == ["pods"] ? .satisfied : .ignored
    // These are left over only with `0s`, which stands for the default.
    case "authentication.webhook.cacheTTL", "authorization.webhook.cacheAuthorizedTTL",
      "authorization.webhook.cacheUnauthorizedTTL":
      return .ignored
    default:
      guard !key.contains(".") else {
        throw field.failure("unknown field; check its spelling and indentation")
      }
      guard let meant = protectiveKeys.first(where: { isSimilar(key, $0) }) else { return .ignored }
      throw field.failure(
        meant == key ? "is not supported; remove it" : "unknown field; did you mean \(meant)?")
    }
  }

  private static func isSimilar(_ key: String, _ known: String) -> Bool {
    guard key.utf8.count <= 64 else { return false }
    let letters = Array(key.lowercased().filter { $0 != "-" && $0 != "_" })
    return letters.difference(from: Array(known.lowercased())).count <= 2
  }
}
