package import ComponentConfig
package import KubeObject

/// The plugin's part of the admission configuration: the defaults for namespaces without labels, and exemptions.
package struct PodSecurityConfiguration: Sendable {
  private(set) var defaults = NamespacePolicy()
  private(set) var exemptUsers: Set<ExactText> = []
  private(set) var exemptNamespaces: Set<ExactText> = []
  private(set) var exemptRuntimeClasses: Set<ExactText> = []

  /// Without a document, everything is allowed unless a namespace's labels say otherwise.
  package init(_ document: JSONValue?) throws(ConfigurationFieldError) {
    guard let document else { return }
    let root = ConfigurationField(value: document, path: "PodSecurity")
    try root.allow(["apiVersion", "kind", "defaults", "exemptions"])
    let versions: [String] = ["v1", "v1beta1", "v1alpha1"].map {
      "pod-security.admission.config.k8s.io/" + $0
    }
    _ = try root["apiVersion"].required(root["apiVersion"].choice(versions))
    _ = try root["kind"].required(root["kind"].choice(["PodSecurityConfiguration"]))

    let modes = NamespacePolicy.Mode.allCases
    try root["defaults"].allow(modes.flatMap { [$0.rawValue, $0.rawValue + "-version"] })
    for mode in modes {
      let (level, version) = (root["defaults"][mode.rawValue], root["defaults"][mode.rawValue + "-version"])
      if let text = try level.string(), !text.isEmpty {
        guard let parsed = SecurityProfile.Level(rawValue: text) else {
          throw level.failure(SecurityProfile.Level.expectation)
        }
        defaults[mode].level = parsed
      }
      if let text = try version.string(), !text.isEmpty {
        guard let parsed = SecurityProfile.Version(text) else {
          throw version.failure(SecurityProfile.Version.expectation)
        }
        defaults[mode].version = parsed
      }
    }

    let exemptions = root["exemptions"]
    try exemptions.allow(["usernames", "namespaces", "runtimeClasses"])
    exemptUsers = try Self.names(exemptions["usernames"]) { $0.isEmpty ? ["must not be empty"] : [] }
    exemptNamespaces = try Self.names(exemptions["namespaces"], NameRules.dnsLabel)
    exemptRuntimeClasses = try Self.names(exemptions["runtimeClasses"], NameRules.dnsSubdomain)
  }

  private static func names(
    _ list: ConfigurationField, _ problems: (String) -> [String]
  ) throws(ConfigurationFieldError) -> Set<ExactText> {
    var names: Set<ExactText> = []
    for element in try list.elements() {
      let name = try element.required(element.string())
      if let problem = problems(name).first { throw element.failure(problem) }
      guard names.insert(ExactText(name)).inserted else { throw element.failure("is listed twice") }
    }
    return names
  }

  func exemptsRuntimeClass(of pod: JSONValue) -> Bool {
    !exemptRuntimeClasses.isEmpty
      && exemptRuntimeClasses.contains(ExactText(pod.string(at: "spec", "runtimeClassName")))
  }
}
