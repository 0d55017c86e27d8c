import ArgumentParser
import CommandSupport
import ComponentSupport
import Glibc
import Host
import KubeClient
import KubeObject
import Logging
import MachineCertificates
import MachineState
import StoreConfiguration

struct KubeconfigCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubeconfig", abstract: "Print a kubeconfig for a person, with groups and an expiry.",
    discussion: """
      Run it as root on a master, and keep the output secret:

        (umask 077 && sudo tern kubeconfig --user alice --group developers >alice.conf)

      The user has only the rights that RBAC's bindings give to these names. Kubernetes cannot revoke a \
      certificate: to end the access early, delete the bindings.

      \(DurationArgument.help) 30d is 30 days.
      """)

  @Option(help: ArgumentHelp("Name of the user.", valueName: "name"))
  var user: String

  @Option(help: ArgumentHelp("A group of the user. Repeatable.", valueName: "name"))
  var group: [String] = []

  @Option(help: ArgumentHelp("How long it is valid. (default: 90d)", valueName: "duration"))
  var ttl: DurationArgument?

  @Option(help: ArgumentHelp("URL of the API. Defaults to that of admin.conf.", valueName: "url"))
  var server: String?

  @Option(
    help: ArgumentHelp(
      "The API server's --cert-dir, on a machine that is no master of `tern init`.", valueName: "directory"),
    completion: .directory)
  var certDir: String?

  @Option(
    name: .shortAndLong,
    help: ArgumentHelp("Output format. JSON has the kubeconfig and its expiry.", valueName: "format"))
  var output = OutputFormat.text

  func run() throws {
    let servers = try server.map { try JoinFlags.servers($0, flag: "--server") }
    guard servers?.count ?? 1 == 1 else { throw ValidationError("--server takes one URL") }
    guard certDir != "" else { throw ValidationError("--cert-dir must not be empty") }
    let request = IssuedKubeconfig.Request(
      user: user, groups: group, lifetime: Int64(ttl?.wholeSeconds ?? 90 * 86400), server: servers?.first)
    if let problem = request.problem { throw ValidationError(problem) }
    let issued = try issue(request)
    let (text, expiry) = (
      String(decoding: issued.contents, as: UTF8.self), Timestamp(seconds: issued.notAfter)
    )
    try output.print(["kubeconfig": text, "expires": expiry.text], text: text)
    guard output == .text else { return }
    StandardError.print(
      """
      The kubeconfig is valid until \(expiry.text). It has only the rights of its user's and groups' bindings, such as:

        kubectl create rolebinding NAME --namespace=default --clusterrole=edit --user=USER
      """)
  }

  private func issue(_ request: IssuedKubeconfig.Request) throws -> IssuedKubeconfig {
    let now = Timestamp.now().seconds
    if let certDir { return try IssuedKubeconfig(request, from: certDir, now: now) }
    let logger = Logger(
      label: "tern.kubeconfig", name: "kubeconfig", LogConfiguration(level: .error, format: .text))
    let machine = try Machine.load(.master, logger: logger)
    guard geteuid() == 0 else {
      throw CommandFailure("only root can use the cluster's CA. Use sudo.", status: .unreadable)
    }
    return try ServiceUser.find().accessingFiles {
      try IssuedKubeconfig(request, from: machine.layout.credentials, now: now)
    }
  }
}
