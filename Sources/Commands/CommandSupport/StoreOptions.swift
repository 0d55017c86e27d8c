import ArgumentParser
import ClusterControl
package import EtcdClient
import Glibc
import Host
package import StoreConfiguration
import TLS

/// The options with which a subcommand identifies itself to the store. They have etcdctl's names.
package struct StoreOptions: ParsableArguments {
  private static let passwordVariable = "ETCDCTL_PASSWORD"

  @Option(
    help: ArgumentHelp(
      "CA bundle that verifies the members. Overrides the configuration file.", valueName: "file"),
    completion: .file())
  var cacert: String?

  @Option(
    help: ArgumentHelp("Client certificate. Overrides the configuration file.", valueName: "file"),
    completion: .file())
  var cert: String?

  @Option(help: ArgumentHelp("Private key of --cert.", valueName: "file"), completion: .file())
  var key: String?

  @Option(
    help: ArgumentHelp(
      "User to authenticate as. Without a password here, it is read from \(Self.passwordVariable).",
      valueName: "name[:password]"))
  var user: String?

  package init() {}

  package func validate() throws {
    guard (cert == nil) == (key == nil) else {
      throw ValidationError("--cert and --key must be given together")
    }
    _ = try credentials()
  }

  /// Returns the access to a comma-separated list of endpoints.
  func access(endpoints list: String) throws -> StoreAccess {
    let endpoints: [Endpoint]
    do { endpoints = try Endpoint.list(parsing: list) } catch { throw ValidationError(error.description) }
    return try access(to: endpoints, files: nil)
  }

  /// Returns the access to the advertised URLs of the configured members.
  package func access(toMembersOf cluster: ClusterSelection) throws -> StoreAccess {
    try access(to: cluster.load()) { $0.clientURLs[0] }
  }

  /// Returns the access to the addresses on which the configured members listen.
  func access(toLocal cluster: ClusterSelection) throws -> StoreAccess {
    try access(to: cluster.load()) { $0.listenClientURLs[0] }
  }

  private func access(
    to configuration: ClusterConfiguration, at url: (MemberConfiguration) -> MemberURL
  ) throws -> StoreAccess {
    let endpoints = configuration.members.map { Endpoint(url($0)) }
    let usesTLS = endpoints.contains { $0.usesTLS == true }
    return try access(to: endpoints, files: usesTLS ? configuration.tls.tools : nil)
  }

  private func access(to endpoints: [Endpoint], files configured: ClientTLSFiles?) throws -> StoreAccess {
    try StoreFilterProbe.check(endpoints)
    let files = TLSFiles(
      certificate: cert ?? configured?.certificateFile, key: key ?? configured?.keyFile,
      ca: cacert ?? configured?.caFile)
    var access = StoreAccess(endpoints: endpoints, credentials: try credentials())
    guard files != TLSFiles() else { return access }
    do {
      access.tls = try ClientTLS(ClientTLS.Options(files: files))
    } catch {
      throw CommandFailure(
        "\(error.reason). Name readable files with --cacert, --cert and --key.", status: .configuration)
    }
    return access
  }

  private func credentials() throws -> Credentials? {
    guard let user else { return nil }
    if let colon = user.firstIndex(of: ":") {
      return Credentials(user: String(user[..<colon]), password: String(user[colon...].dropFirst()))
    }
    guard let password = getenv(Self.passwordVariable) else {
      throw ValidationError("--user has no password: write NAME:PASSWORD, or set \(Self.passwordVariable)")
    }
    return Credentials(user: user, password: String(cString: password))
  }
}
