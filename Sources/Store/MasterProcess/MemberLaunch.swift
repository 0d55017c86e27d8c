import EtcdServer
import Host
import Logging
import StoreConfiguration

/// One member that is to run, whether `cluster.conf` or etcd's flags describe it.
struct MemberLaunch: Sendable {
  let configuration: ClusterConfiguration
  var member: MemberConfiguration
  let directory: String
  let forcesNewCluster: Bool
  /// Whether systemd is told that the member is ready only once it knows a leader, as etcd does it.
  let waitsForLeader: Bool
  let logger: Logger

  /// Returns after a graceful shutdown. `source` says where the configuration comes from.
  func run(_ daemon: Daemon, version: String, source: String) async throws(CommandFailure) {
    FileLimit.raise()
    MallocArenas.limitIfAddressSpaceIsLimited()
    let plan: ListenPlan
    let lock: DirectoryLock
    let tls: MemberTLS
    let server: EtcdServerConfiguration
    do {
      try EtcdData.refuse(in: directory)
      plan = try ListenPlan(member, in: configuration, resolve: HostAddress.all(of:))
      // A start that is refused creates no data directory, but self-signed certificates are written into it.
      let signsItself = [configuration.tls.client, configuration.tls.peer].contains { $0?.selfSigned != nil }
      let earlyLock = signsItself ? try DirectoryLock(directory) : nil
      tls = try MemberTLS(configuration, of: plan.member, logger: logger)
      server = try EtcdServerConfiguration(configuration, of: plan.member, tls: tls)
      lock = if let earlyLock { earlyLock } else { try DirectoryLock(directory) }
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
    for notice in plan.notices { logger.notice("\(notice)") }
    for warning in configuration.warnings(for: member) + plan.warnings { logger.warning("\(warning)") }
    var launch = self
    launch.member = plan.member
    try await daemon.run(logger: logger) { [launch] in
      let corruption = try await StartupCheck.run(directory, logger)
      try await runMember(launch, server: server, peerTLS: tls.peer, knownCorruption: corruption)
    }
  }
}
