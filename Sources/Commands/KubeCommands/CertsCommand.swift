import ArgumentParser
import CommandSupport
import Glibc
import Host
import KubeClient
import KubeObject
import Logging
import MachineCertificates
import MachineState
import StoreCertificates
import StoreCommands
import StoreConfiguration

/// `tern certs`: the certificates of this machine, or those of a store in a directory.
struct CertsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "certs", abstract: "List, create, renew or revoke TLS certificates, or rotate a CA.",
    usage: CertsArguments.usage,
    discussion: """
      On a machine of `tern init` or `tern join`, run it as root. `list`, the default there, shows the machine's certificates and \
      kubeconfigs, which renew themselves, and exits with 1 if one is unreadable or has expired. On a master, \
      `create` and `revoke` concern the store, and a revocation reaches all masters. For kubectl, see \
      `tern kubeconfig`.

      Elsewhere, or with --config, --directory or a ./cluster.conf, it works on the certificates of a store:


      """ + CertsArguments.discussion)

  enum Rotation: String, CaseIterable, ExpressibleByArgument {
    case all, store, kubernetes, trust, issue, finish

    /// Empty for a single step.
    var cas: [ClusterCA] {
      switch self {
      case .all: ClusterCA.allCases
      case .store: [.store]
      case .kubernetes: [.kubernetes, .frontProxy]
      case .trust, .issue, .finish: []
      }
    }
  }

  @OptionGroup var arguments: CertsArguments

  @Option(
    help: ArgumentHelp(
      "Like `rotate`: replace a CA.",
      discussion: """
        On a master, all, store or kubernetes replaces those CAs on all machines without downtime. After an \
        interruption, run it again. For a directory, take one step at a time:\u{20}
        """ + CertsArguments.rotationHelp, valueName: "what"))
  var rotateCa: Rotation?

  @Option(
    help: ArgumentHelp("On a machine, how long to wait for the others at each step.", valueName: "duration"))
  var timeout: DurationArgument = 600

  func validate() throws { _ = try arguments.rotation(or: rotateCa) }

  func run() async throws {
    let rotateCa = try arguments.rotation(or: rotateCa)
    let rotating = rotateCa?.cas ?? []
    if rotating.isEmpty {
      guard !arguments.selectsDirectory, access(MachineLayout().configurationFile, F_OK) == 0 else {
        return try arguments.runForDirectory(rotateCa: rotateCa.flatMap { .init(rawValue: $0.rawValue) })
      }
      guard rotateCa == nil else {
        throw ValidationError(
          "on this machine, a rotation takes all, store or kubernetes, and does all steps")
      }
    }
    guard arguments.config == nil, arguments.directory == nil else {
      throw ValidationError("with --config or --directory, a rotation takes trust, issue or finish")
    }
    guard arguments.days == nil, !arguments.newCrl else {
      throw ValidationError(
        "--days and --new-crl need --config. A machine has the cluster's lifetime and revocations.")
    }
    if arguments.action == .create, (arguments.user + arguments.san).isEmpty {
      throw ValidationError(
        "this machine creates its own certificates. Give --user or --san, or --directory for another store.")
    }
    try await runOnMachine(rotating: rotating)
  }

  private func runOnMachine(rotating: [ClusterCA]) async throws {
    let machine = try Machine.load(
      logger: Logger(label: "tern.certs", name: "certs", LogConfiguration(level: .error, format: .text)))
    guard geteuid() == 0 else {
      throw CommandFailure("only root can read this machine's certificates. Use sudo.", status: .unreadable)
    }
    var change = CertificateChange()
    change.renews = arguments.renewsAll
    change.extraHosts = arguments.san
    change.users = arguments.user
    change.revoking = arguments.revokedFiles
    change.rotating = rotating
    change.timeout = timeout.duration
    let warnings = try await change.carryOut(on: machine) { StandardError.print($0) }
    let report = MachineCertificateReport(
      machine: machine.configuration.name, try MachineCertificates.list(machine.layout),
      warnings: warnings + Self.consequences(of: rotating), now: .now())
    try arguments.output.print(report, text: report.text)
    if !report.errors.isEmpty { throw ExitCode.failure }
  }

  private static func consequences(of rotating: [ClusterCA]) -> [String] {
    guard !rotating.isEmpty else { return [] }
    let kubernetes = [
      "users' kubeconfigs with a certificate of the old CA no longer work. Copy admin.conf again, and "
        + "make the others with `tern kubeconfig`.",
      "--ca-hash has changed. Get new join commands from `tern token create`.",
    ]
    let store = [
      "other clients of the store need the new ca.crt, and new certificates from `tern certs create --user`."
    ]
    return (rotating.contains(.kubernetes) ? kubernetes : []) + (rotating.contains(.store) ? store : [])
      + ["earlier backups have the old CAs. Make a new one with `tern backup save`."]
  }
}
