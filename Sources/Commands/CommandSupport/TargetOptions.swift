package import ArgumentParser
package import EtcdClient
package import StoreConfiguration

/// The options with which `status`, `top` and `dashboard` choose the cluster to show and identify themselves to it.
package struct TargetOptions: ParsableArguments {
  @OptionGroup package var cluster: ClusterOptions
  @OptionGroup var store: StoreOptions

  @Option(
    help: ArgumentHelp(
      "Comma-separated list of host:port endpoints to use instead of the configuration file.",
      valueName: "list"))
  package var endpoints: String?

  package init() {}

  package var selection: ClusterSelection { cluster.selection }

  /// Returns the access to `--endpoints` or, without it, to the advertised URLs of the configured members.
  package func access() throws -> StoreAccess {
    try store.access(endpoints: endpoints, orMembersOf: cluster)
  }

  /// Returns the access to the configured members when they run on this machine.
  package func localAccess() throws -> StoreAccess {
    try store.access(toLocal: selection)
  }
}
