import APICredentials
import ArgumentParser
import CommandSupport
import ComponentSupport
import Host
import KubeClient
import KubeObject

struct CredentialsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "credentials",
    abstract: "Create the CA, keys and kubeconfigs of a control plane.",
    discussion: """
      Creates what is missing in the directory, and renews the certificates that expire within 60 days. Besides \
      the files of `tern apiserver --cert-dir`, it writes a kubeconfig with the least privileges for the \
      scheduler, the controller manager and the cloud controller manager. An API server with this directory \
      renews those too, and the components reload them.
      """)

  @Option(help: ArgumentHelp("Directory of the credentials.", valueName: "directory"), completion: .directory)
  var certDir: String

  @Option(help: ArgumentHelp("URL of the API server in the kubeconfigs.", valueName: "url"))
  var server = "https://127.0.0.1:6443"

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run() throws {
    let servers = try JoinFlags.servers(server, flag: "--server")
    guard servers.count == 1 else { throw ValidationError("--server takes one URL") }
    guard !certDir.isEmpty else { throw ValidationError("--cert-dir must not be empty") }
    try Directories.create(certDir)
    let credentials = ClusterCredentials(directory: certDir)
    let (url, now) = (servers[0].description, Timestamp.now().seconds)
    var kubeconfigs = [credentials.kubeconfigFile]
    do {
      var warnings = try credentials.ensure(server: url, hosts: [servers[0].host], now: now)
      for (name, user) in ClusterCredentials.components {
        let made = try credentials.ensureClient(name, user: user, server: url, now: now)
        kubeconfigs.append(made.kubeconfigFile)
        warnings += made.warnings
      }
      for warning in Set(warnings).sorted() { StandardError.print("warning: \(warning)") }
    } catch {
      throw CommandFailure("--cert-dir: \(error)")
    }
    try output.print(["kubeconfigs": kubeconfigs], text: kubeconfigs.joined(separator: "\n"))
  }
}
