package import ArgumentParser
import ClusterControl
package import CommandSupport
import Host
package import StoreCertificates
import StoreConfiguration

/// The flags of `tern certs` that `tern-store` has too, and their work on a directory of certificates.
package struct CertsArguments: ParsableArguments {
  package enum Action: String, CaseIterable, ExpressibleByArgument, Sendable {
    case list, create, renew, rotate, revoke
  }

  package static var usage: String {
    ["list", "create [--user <name>] [--san <host>]", "renew", "rotate <what>", "revoke <file> ..."]
      .map { "\(ProgramName.current) certs \($0) [<options>]" }.joined(separator: "\n")
  }

  package static let discussion = """
    `create` writes a CA (ca.crt, ca.key, ca.crl), NAME.crt and NAME-peer.crt for each member, and client.crt for \
    the user root, each with its key. Run it again after adding a member: it creates what is missing, renews \
    what expires within 30 days, and never replaces the CA unless you rotate it. Running members reload \
    changed files within a second.

    Copy to each machine ca.crt, ca.crl and the files of its own member. Keep ca.key to yourself.
    """
  package static let rotationHelp = """
    trust adds a new CA to ca.crt, issue renews all certificates from it, and finish removes the old CA. \
    Distribute the changed files to all members and clients after each step.
    """

  @Argument(help: "What to do. Without it, a directory gets what `create` writes.")
  package var action: Action?

  @Argument(
    help: ArgumentHelp("What `rotate` replaces, or the files for `revoke`.", valueName: "argument"),
    completion: .file())
  var operands: [String] = []

  @Option(
    help: ArgumentHelp("Cluster configuration file. Defaults to ./cluster.conf.", valueName: "file"),
    completion: .file())
  package var config: String?

  @Option(
    help: ArgumentHelp(
      "Where the files are.", discussion: "Defaults to the directory of the configured CA, or else ./certs.",
      valueName: "directory"), completion: .directory)
  package var directory: String?

  @Option(
    help: ArgumentHelp(
      "Add a host name or IP address to every member's certificates. Repeatable.", valueName: "host"))
  package var san: [String] = []

  @Option(
    help: ArgumentHelp(
      "Create users/NAME.crt, a client certificate for the store. Repeatable.",
      discussion: "It gives full access to all data, unless the store's users and roles are enabled.",
      valueName: "name"))
  package var user: [String] = []

  @Flag(help: "Like `renew`: renew all certificates now. Their keys stay the same.")
  var renew = false

  @Option(help: "How long new certificates are valid. Defaults to 365.")
  package var days: Int?

  @Option(
    help: ArgumentHelp(
      "Like `revoke`: add a certificate, and all others with its key, to ca.crl. Repeatable.",
      discussion: "A member's certificate, or client.crt, is replaced by one with a new key.",
      valueName: "file"),
    completion: .file())
  var revoke: [String] = []

  @Flag(help: "Write an empty ca.crl if it is missing. Whatever the lost one revoked becomes valid again.")
  package var newCrl = false

  @Option(name: .shortAndLong, help: "Output format.")
  package var output = OutputFormat.text

  package init() {}

  /// Whether the command line or the working directory names the certificates.
  package var selectsDirectory: Bool {
    directory != nil || ClusterSelection(file: config, dataDirectory: nil).hasFile
  }

  package var renewsAll: Bool { renew || action == .renew }
  package var revokedFiles: [String] { revoke + (action == .revoke ? operands : []) }

  /// Returns the argument of `rotate`, or else `flag`, which is the value of `--rotate-ca`.
  package func rotation<Step: ExpressibleByArgument>(or flag: Step?) throws -> Step? {
    guard let action else { return flag }
    guard flag == nil else { throw ValidationError("--rotate-ca does not go with `\(action)`") }
    guard action == .rotate else { return nil }
    guard operands.count == 1, let step = Step(argument: operands[0]) else {
      throw ValidationError("`rotate` takes one of \(Step.allValueStrings.joined(separator: ", "))")
    }
    return step
  }

  private func check(_ action: Action) throws {
    if action == .revoke, operands.isEmpty {
      throw ValidationError("`revoke` needs the file of a certificate")
    }
    if action != .revoke, action != .rotate, let word = operands.first {
      throw ValidationError("`\(action)` takes no argument, but got '\(word)'")
    }
    guard !renew, revoke.isEmpty else {
      throw ValidationError("--renew and --revoke do not go with `\(action)`")
    }
    if action == .list, !(san + user).isEmpty || days != nil || newCrl {
      throw ValidationError("`list` changes nothing. Use `create` for --san, --user, --days and --new-crl.")
    }
  }

  package func validate() throws {
    if let action { try check(action) }
    guard (1...3650).contains(days ?? 1) else { throw ValidationError("--days must be from 1 to 3650") }
    guard directory != "" else { throw ValidationError("--directory must not be empty") }
    for host in san {
      let name = host.hasPrefix("*.") ? String(host.dropFirst(2)) : host
      let isIPv6 = name.count(where: { $0 == ":" }) > 1
      guard Address(isIPv6 ? "[\(name)]:1" : "\(name):1") != nil else {
        throw ValidationError("--san \(host): write one host name or IP address, without a port")
      }
    }
  }

  package func runForDirectory(rotateCa: CertificateIssuer.RotationStep?) throws {
    let cluster = try ClusterSelection(file: config, dataDirectory: nil).load()
    let path = directory.map { HomeDirectory.expand($0) ?? $0 } ?? cluster.tls.certificateDirectory ?? "certs"
    // A mistyped directory must not get a CA of its own.
    if action != nil, action != .create, try SmallFile.readIfPresent(path + "/ca.crt") == nil {
      throw CommandFailure(
        "\(path)/ca.crt does not exist. Give --directory, or make a new CA with \(ProgramName.quoting("certs create"))."
      )
    }
    if action == .list {
      let report = try CertificateReport(listing: path)
      return try output.print(report, text: "Certificates in \(path):\n\n\(report.text)")
    }
    try DataOwnership.leaveOwnersSudo(DataOwnership(directory: path))
    var options = CertificateIssuer.Options()
    options.extraHosts = san
    options.users = user
    options.renewsAll = renewsAll
    if let days { options.lifetime = Int64(days) * 86400 }
    options.revoking = try revokedFiles.map { ($0, try SmallFile.read($0)) }
    options.createsRevocationList = newCrl
    options.rotation = rotateCa
    let report = try CertificateIssuer.update(path, for: cluster, options: options)
    if !user.isEmpty, output == .text {
      StandardError.print(
        "warning: a certificate of --user gives full access to all data, unless the store's users and roles are enabled"
      )
    }
    try output.print(
      report, text: "Certificates in \(path):\n\n\(report.text)\(advice(rotateCa, cluster, path))")
  }

  private func advice(
    _ rotateCa: CertificateIssuer.RotationStep?, _ cluster: ClusterConfiguration, _ path: String
  ) -> String {
    switch rotateCa {
    case .trust:
      return
        "\n\nCopy ca.crt to all members and clients, then run \(ProgramName.quoting("certs rotate issue"))."
    case .issue:
      return
        "\n\nCopy the certificates to all members and clients, then run \(ProgramName.quoting("certs rotate finish"))."
    case .finish: return "\n\nCopy ca.crt to all members and clients."
    case nil: break
    }
    guard cluster.tls.client != nil || cluster.tls.peer != nil else {
      return """
        \n\nTo use them, add this to cluster.conf. A running cluster moves in steps: see \
        docs/etcd/tls-and-users.md.

        [tls]
        directory = "\(path)"
        """
    }
    guard !revokedFiles.isEmpty else { return "" }
    return "\n\nCopy ca.crl to all members. It takes effect where crl-file names it, or the directory is set."
  }
}
