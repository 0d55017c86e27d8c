import APIServer
import Admission
import ArgumentParser

/// The flags of `tern apiserver` for admission.
struct AdmissionFlags: ParsableArguments {
  /// kube-apiserver's other plugins. To disable one of them changes nothing.
  private static let unsupported: Set<String> = [
    "AlwaysAdmit", "AlwaysDeny", "EventRateLimit",
    "ExtendedResourceToleration", "ImagePolicyWebhook", "JobValidation", "LimitPodHardAntiAffinityTopology",
    "NamespaceAutoProvision", "NamespaceExists", "NodeDeclaredFeatureValidator",
    "OwnerReferencesPermissionEnforcement", "PodGroupProtection", "PodGroupWorkloadExists", "PodNodeSelector",
    "PodTolerationRestriction",
  ]
  private static let supported = AdmissionPluginName.allCases.map(\.rawValue).joined(separator: ", ")

  @Option(
    help: ArgumentHelp(
      "Admission plugins to enable, separated by commas. All but AlwaysPullImages and DenyServiceExternalIPs are enabled by default: \(supported).",
      valueName: "names"))
  var enableAdmissionPlugins: [String] = []

  @Option(help: ArgumentHelp("Admission plugins to disable, separated by commas.", valueName: "names"))
  var disableAdmissionPlugins: [String] = []

  @Option(
    help: ArgumentHelp(
      "An AdmissionConfiguration, with Pod Security's defaults and the credentials for webhooks.",
      valueName: "file"))
  var admissionControlConfigFile: String?

  func apply(to options: inout APIServerOptions) throws {
    let enabled = try enableAdmissionPlugins.commaSeparated("--enable-admission-plugins")
    for name in enabled where AdmissionPluginName(rawValue: name) == nil {
      let problem = Self.unsupported.contains(name) ? "not supported" : "unknown"
      throw ValidationError(
        "--enable-admission-plugins: the plugin \"\(name)\" is \(problem); choose from \(Self.supported)")
    }
    options.admission.disabledPlugins.subtract(enabled.compactMap { AdmissionPluginName(rawValue: $0) })
    for name in try disableAdmissionPlugins.commaSeparated("--disable-admission-plugins") {
      if enabled.contains(name) {
        throw ValidationError("\(name) is in both --enable-admission-plugins and --disable-admission-plugins")
      } else if let plugin = AdmissionPluginName(rawValue: name) {
        options.admission.disabledPlugins.insert(plugin)
      } else if !Self.unsupported.contains(name) {
        throw ValidationError(
          "--disable-admission-plugins: the plugin \"\(name)\" is unknown; choose from \(Self.supported)")
      }
    }
    if let path = admissionControlConfigFile {
      options.admission.configuration = try AdmissionConfiguration(path: path)
    }
  }
}
