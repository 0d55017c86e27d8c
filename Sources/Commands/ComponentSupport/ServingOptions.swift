package import ArgumentParser
import Certificates
package import CommandSupport
import ComponentHost
import Host
import KubeClient
import KubeObject
import PKI
import TLS

/// A component's health and metrics endpoints, and its log.
package struct ServingOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Port for /healthz, /livez, /readyz and /metrics over HTTPS, or 0 for none. Defaults to the port of "
        + "upstream's component, if there is one.",
      valueName: "port"))
  package var securePort: Int?

  @Option(
    help: ArgumentHelp(
      "IP address to listen on. Except on loopback, /metrics needs an authorized bearer token.",
      valueName: "address"))
  var bindAddress = "0.0.0.0"

  @Option(
    help: ArgumentHelp("Serving certificate. Defaults to a self-signed one.", valueName: "file"),
    completion: .file())
  package var tlsCertFile: String?

  @Option(help: ArgumentHelp("Private key for --tls-cert-file.", valueName: "file"), completion: .file())
  var tlsPrivateKeyFile: String?

  @Option(
    help: ArgumentHelp("Lock this directory, so that `tern down` can find the process.", visibility: .hidden))
  package var claim: String?

  @OptionGroup package var log: LoggingOptions

  package init() {}

  /// Returns nil if nothing is served.
  func serving(defaultPort: Int) throws -> ComponentHost.Serving? {
    let port = securePort ?? defaultPort
    guard (0...65535).contains(port) else {
      throw ValidationError("--secure-port must be between 0 and 65535, not \(port)")
    }
    guard IPAddress(bindAddress) != nil else {
      throw ValidationError("--bind-address: expected an IP address without a port, not '\(bindAddress)'")
    }
    guard (tlsCertFile == nil) == (tlsPrivateKeyFile == nil) else {
      throw ValidationError("--tls-cert-file and --tls-private-key-file must be given together")
    }
    guard port > 0 else { return nil }
    return ComponentHost.Serving(address: bindAddress, port: port, tls: try tls())
  }

  private func tls() throws -> TLSServerContext {
    if let tlsCertFile, let tlsPrivateKeyFile {
      let chain = try CredentialFile.certificates(tlsCertFile, flag: "--tls-cert-file")
      let key = try CredentialFile.key(tlsPrivateKeyFile, flag: "--tls-private-key-file", of: chain[0])
      return try TLSServerContext(chain: chain, key: key)
    }
    let spec = LeafSpec(
      subject: DistinguishedName(commonName: "localhost"),
      names: AlternativeNames(hosts: ["localhost", "127.0.0.1"]), forServer: true)
    let key = try PrivateKey.generateP256()
    // Only a restart replaces it.
    let certificate = try spec.selfSigned(
      with: key, lifetime: 10 * Validity.year, now: Timestamp.now().seconds)
    return try TLSServerContext(chain: [certificate], key: key)
  }
}
