internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineState
internal import Programs

/// The CRDs of Gateway API, downloaded into the folder of add-ons. Traefik serves Ingresses without them.
enum GatewayAPIAddon {
  /// The release that the Traefik of `IngressAddon` is built with.
  private static let url =
    "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.5.1/standard-install.yaml"
  private static let classCRD = "gatewayclasses.gateway.networking.k8s.io"
  private static let kinds = [
    "CustomResourceDefinition", "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding",
  ]

  /// Returns what to tell the user, also after a failure.
  static func install(on machine: Machine) async -> String {
    let file = machine.layout.addonDirectory + "/gateway-api.yaml"
    do {
      // Applying these would take fields away from a later or experimental release.
      guard try SmallFile.readIfPresent(file) == nil, try await !isInstalled(machine) else {
        return "The CRDs of Gateway API are there already, and stay as they are."
      }
      let text = try await Program("curl").run(
        ["-fsSL", "--proto", "=https", "--connect-timeout", "20", "--speed-time", "30", url],
        timeout: .seconds(3600))
      try check(Array(text.utf8))
      try SmallFile.replace(file, with: Array(text.utf8))
      return "The CRDs of Gateway API are in \(file)."
    } catch {
      return """
        warning: cannot add the CRDs of Gateway API: \(error.explanation)
        Ingresses work without them. Run `tern addon ingress` later, or fetch the file yourself:

          sudo curl -fLo \(file) \(url)
        """
    }
  }

  /// A proxy's error page would hold back all pruning, and the download must start no pod and grant no role.
  static func check(_ bytes: [UInt8]) throws(CommandFailure) {
    let references = (try? Manifest(bytes))?.references ?? []
    guard references.contains(where: { $0.name == classCRD }),
      references.allSatisfy({ kinds.contains($0.kind) })
    else { throw CommandFailure("the download has something else than those CRDs") }
  }

  private static func isInstalled(_ machine: Machine) async throws -> Bool {
    try await machine.kubeconfig().withClient(timeout: KubeClient.defaultTimeout) {
      try await !$0.raw(
        "GET", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
        query: [("fieldSelector", "metadata.name=" + classCRD)]
      ).json().array(at: "items").isEmpty
    }
  }
}
