import EtcdServer
import Host
import Logging
import StoreConfiguration

/// One member that is to run, whether `cluster.conf` or etcd's flags describe it.
struct MemberLaunch: Sendable {
  let configuration: ClusterConfiguration
  let member: MemberConfiguration
  let directory: String
  let forcesNewCluster: Bool
  /// Whether systemd is told that the member is ready only once it knows a leader, as etcd does it.
  let waitsForLeader: Bool
  let logger: Logger

  /// Returns after a graceful shutdown. `source` says where the configuration comes from.
  func run(_ daemon: Daemon, version: String, source: String) async throws(CommandFailure) {
    FileLimit.raise()
    MallocArenas.limitIfAddressSpaceIsLimited()
    let lock: DirectoryLock
    let tls: MemberTLS
    let server: EtcdServerConfiguration
    do {
      try EtcdData.refuse(in: directory)
      lock = try DirectoryLock(directory)
      tls = try MemberTLS(configuration, of: member, logger: logger)
      server = try EtcdServerConfiguration(configuration, of: member, tls: tls)
    } catch {
      logger.critical("\(error)")
      throw CommandFailure(status: error.status)
    }
    defer { withExtendedLifetime(lock) {} }
    CrashHandler.install(member: member.name, directory: directory)

    logger.info(
      "starting",
      metadata: [
        "version": "\(version)", "cluster": "\(configuration.name)", "configuration": "\(source)",
        "data": "\(directory)",
      ])
    for warning in configuration.warnings(for: member) { logger.warning("\(warning)") }
    try await daemon.run(logger: logger) {
      let corruption = try await StartupCheck.run(directory, logger)
      try await runMember(self, server: server, peerTLS: tls.peer, knownCorruption: corruption)
    }
  }
}
