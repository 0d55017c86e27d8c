package import ArgumentParser
import Console
package import EtcdClient
import Host
package import NIOCore
package import StoreAdministration
package import StoreConfiguration

/// The options with which a client of the store finds its cluster and identifies itself to it.
///
/// The cluster is that of `--endpoints`, else of `--config` or ./cluster.conf, else of this machine if it is a master
/// of `tern init`, else of the built-in example.
package struct TargetOptions: ParsableArguments {
  @OptionGroup package var cluster: ClusterOptions
  @OptionGroup var store: StoreOptions

  @Option(
    help: ArgumentHelp(
      "Comma-separated list of host:port endpoints to use instead of the configuration file.",
      valueName: "list"))
  package var endpoints: String?

  package init() {}

  package func validate() throws {
    guard let endpoints else { return }
    do { _ = try Endpoint.list(parsing: endpoints) } catch { throw ValidationError(error.description) }
  }

  package var selection: ClusterSelection { cluster.selection }

  /// Returns the access to the cluster, without the configured addresses at which another store responds. Throws if
  /// only such a store does, and either a file names the cluster or the caller `writes` to a store that is not Tern.
  package func find(timeout: TimeAmount = .seconds(2), writes: Bool = false) async throws -> StoreAccess {
    try await endpoints == nil ? identify(timeout: timeout, writes: writes).access : access()
  }

  /// As `find`, with what the members that respond say about themselves.
  package func identify(timeout: TimeAmount, writes: Bool) async throws -> (
    access: StoreAccess, members: [StoreIdentity]
  ) {
    let access = try access()
    guard endpoints == nil else { return (access, await StoreIdentity.ask(access, timeout: timeout)) }
    let selection = try cluster.clientSelection()
    let expected = ExpectedMembers(
      members: try selection.load().members,
      isVerified: access.tls != nil && access.endpoints.allSatisfy { $0.usesTLS != false })
    let replies = await StoreIdentity.ask(access, timeout: timeout, until: expected.match)
    let (members, others) = (replies.filter(expected.match), replies.filter { !expected.match($0) })
    if let other = others.first, members.isEmpty {
      // Without a file, the default addresses are all that the user has chosen, as for `tern etcd`.
      guard !selection.hasFile, other.product == .tern || !writes else {
        throw Self.refusal(of: other, for: selection)
      }
      Message.printError("using \(other.title.escapingControlCharacters) at \(other.endpoint)")
      return (access.to([other.endpoint]), [other])
    }
    for other in others {
      Message.printError("warning: ignoring \(other.endpoint), where another store responds")
    }
    let own = access.endpoints.filter { endpoint in !others.contains { $0.endpoint == endpoint } }
    return (access.to(own), members)
  }

  private static func refusal(of other: StoreIdentity, for selection: ClusterSelection) -> CommandFailure {
    let cluster = selection.hasFile ? "the cluster of \(selection.source)" : "the default cluster"
    return CommandFailure(
      "\(cluster) is not running, and another store has its address \(other.endpoint): "
        + "\(other.title.escapingControlCharacters). To use that store, add `--endpoints \(other.endpoint)`. "
        + (selection.hasFile
          ? "Otherwise choose other ports in the file, and start the cluster."
          : "Otherwise run this in the directory with your cluster.conf, or name the file with --config."))
  }

  /// Returns the access to `--endpoints` or to the advertised URLs of the configured members, whoever has them.
  package func access() throws -> StoreAccess {
    if let endpoints { return try store.access(endpoints: endpoints) }
    return try store.access(toMembersOf: cluster.clientSelection())
  }

  /// Returns the access to the configured members when they run on this machine.
  package func localAccess() throws -> StoreAccess {
    try store.access(toLocal: selection)
  }
}
