import Host
package import Logging
package import StoreConfiguration

/// `tern master`: one member of the store as a process.
package enum Master {
  /// Returns after a graceful shutdown. `makeLogger` receives the logging section of the configuration.
  package static func run(
    name: String, cluster: ClusterSelection, version: String, forcesNewCluster: Bool,
    makeLogger: (LogConfiguration) -> Logger
  ) async throws {
    let daemon = Daemon()
    let configuration = try cluster.load()
    let member = try cluster.member(named: name, in: configuration)
    let launch = MemberLaunch(
      configuration: configuration, member: member,
      directory: cluster.dataDirectory(of: member, in: configuration),
      forcesNewCluster: forcesNewCluster, waitsForLeader: false, logger: makeLogger(configuration.logging))
    try await launch.run(daemon, version: version, source: cluster.source)
  }
}
