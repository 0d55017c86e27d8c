internal import Bytes
internal import Host
internal import KubeObject
internal import PKI
internal import Programs

/// A file of CRDs that another project publishes, pinned by its checksum.
struct CRDDownload {
  /// The release that the Traefik of `IngressAddon` supports.
  static let gatewayAPI = CRDDownload(
    title: "Gateway API", file: "gateway-api.yaml", group: "gateway.networking.k8s.io",
    url: "https://github.com/kubernetes-sigs/gateway-api/releases/download/v1.6.1/standard-install.yaml",
    sha256: "24d931f22abd8e40c973264319ead7cfa09d0fb7716b7ab1ee2ff174cb063a73")
  static let traefik = CRDDownload(
    title: "Traefik", file: "traefik-crds.yaml", group: "traefik.io",
    url: "https://raw.githubusercontent.com/traefik/traefik/v3.7.13/docs/content/reference/"
      + "dynamic-configuration/kubernetes-crd-definition-v1.yml",
    sha256: "1d5e8558803804562238b0d4a57174aadd6d87c36e3c4c55199ebcc356a9406c")

  /// A slow link is no fault, so curl judges the progress: it gives up after 30 s below 1 KiB a second.
  private static let limits = ["--connect-timeout", "20", "--speed-limit", "1024", "--speed-time", "30"]
  /// This only ends a curl that hangs. At the lowest accepted speed, it allows a file of 3.5 MiB.
  private static let timeout = Duration.seconds(3600)

  var title: String
  /// Its name in the folder of add-ons.
  var file: String
  /// The API group that it defines.
  var group: String
  var url: String
  var sha256: String

  /// Returns what to tell the user, also after a failure.
  func save(in directory: String) async -> String {
    let path = "\(directory)/\(file)"
    StandardError.print("Downloading the CRDs of \(title)")
    do {
      let text = try await Program("curl").run(
        ["-fsSL", "--proto", "=https"] + Self.limits + [url], timeout: Self.timeout)
      try SmallFile.replace(path, with: verified(Array(text.utf8)))
      return "The CRDs of \(title) are in \(path)."
    } catch {
      return """
        warning: cannot add the CRDs of \(title): \(error.explanation)
        Ingresses work without them. Run `tern addon ingress` later, or fetch the file yourself:

          curl -fLo \(file) \(url)
          echo '\(sha256)  \(file)' | sha256sum -c && sudo cp \(file) \(directory)
        """
    }
  }

  func verified(_ bytes: [UInt8]) throws(CommandFailure) -> [UInt8] {
    let found = Hex.encode(SHA256.hash(bytes))
    guard found == sha256 else {
      throw CommandFailure("the download is another file, with the SHA-256 \(found)")
    }
    return bytes
  }
}
