internal import ComponentConfig
internal import Host
package import KubeObject

/// The file of `--admission-control-config-file`: an AdmissionConfiguration, with the files that it names.
package struct AdmissionConfiguration: Sendable {
  /// The PodSecurityConfiguration, not yet checked.
  package private(set) var podSecurity: JSONValue?
  /// The kubeconfig files with the credentials for mutating and for validating webhooks.
  package private(set) var kubeconfigs: [AdmissionPluginName: String] = [:]

  package init() {}

  package init(path: String) throws {
    do {
      let file = ConfigurationField(value: try Self.read(path))
      try file.allow(["apiVersion", "kind", "plugins"])
      try Self.checkType(file, ["AdmissionConfiguration"])
      var names: Set<String> = []
      for plugin in try file["plugins"].elements() {
        try add(plugin, beside: path)
        let name = plugin.value.string(at: "name")
        guard names.insert(name).inserted else {
          throw plugin["name"].failure("\(name) has an earlier section; merge the two")
        }
      }
    } catch {
      throw ConfigurationFieldError(description: "--admission-control-config-file \(path): \(error)")
    }
  }

  private mutating func add(_ plugin: ConfigurationField, beside path: String) throws {
    try plugin.allow(["name", "path", "configuration"])
    let configurable: [AdmissionPluginName] = [
      .podSecurity, .mutatingAdmissionWebhook, .validatingAdmissionWebhook,
    ]
    let text = try plugin["name"].required(plugin["name"].choice(configurable.map(\.rawValue)))
    var section = plugin["configuration"]
    if let other = try plugin["path"].string(), !other.isEmpty {
      guard !section.isPresent else {
        throw plugin["path"].failure("must not be set together with configuration")
      }
      let directory = path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
      do {
        section = ConfigurationField(
          value: try Self.read(other.hasPrefix("/") ? other : directory + other), path: other)
      } catch {
        throw plugin["path"].failure("\(other): \(error)")
      }
    }
    guard section.isPresent, let name = AdmissionPluginName(rawValue: text) else { return }
    if name == .podSecurity {
      podSecurity = section.value
      return
    }
    try section.allow(["apiVersion", "kind", "kubeConfigFile"])
    try Self.checkType(section, ["WebhookAdmissionConfiguration", "WebhookAdmission"])
    guard let kubeconfig = try section["kubeConfigFile"].string(), !kubeconfig.isEmpty else { return }
    guard kubeconfig.hasPrefix("/") else {
      throw section["kubeConfigFile"].failure("must be an absolute file path")
    }
    kubeconfigs[name] = kubeconfig
  }

  private static func checkType(_ field: ConfigurationField, _ kinds: [String]) throws {
    let versions = [
      "apiserver.config.k8s.io/v1", "apiserver.config.k8s.io/v1alpha1", "apiserver.k8s.io/v1alpha1",
    ]
    _ = try field["apiVersion"].required(field["apiVersion"].choice(versions))
    _ = try field["kind"].required(field["kind"].choice(kinds))
  }

  private static func read(_ path: String) throws -> JSONValue {
    let file = try ConfigurationField(file: SmallFile.read(path))
    guard file.isPresent else { throw file.failure("the file is empty") }
    return file.value
  }
}
