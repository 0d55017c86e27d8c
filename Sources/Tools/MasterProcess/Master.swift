package import ClusterControl
package import Configuration
import Host
package import Logging

/// `tern master`: one member of the store as a process.
package enum Master {
  /// Returns after a graceful shutdown. `makeLogger` receives the logging section of the configuration.
  package static func run(
    name: String, cluster: ClusterSelection, version: String, forcesNewCluster: Bool,
    makeLogger: (LogConfiguration) -> Logger
  ) async throws {
    let daemon = Daemon()
    FileLimit.raise()
    MallocArenas.limitIfAddressSpaceIsLimited()
    let configuration = try cluster.load()
    let member = try cluster.member(named: name, in: configuration)
    let directory = cluster.dataDirectory(of: member, in: configuration)
    let logger = makeLogger(configuration.logging)
    let lock: DirectoryLock
    do {
      lock = try DirectoryLock(directory)
    } catch {
      logger.critical("\(error)")
      throw CommandFailure(status: error.status)
    }
    defer { withExtendedLifetime(lock) {} }
    CrashHandler.install(member: name, directory: directory)

    logger.info(
      "starting",
      metadata: [
        "version": "\(version)", "cluster": "\(configuration.name)", "configuration": "\(cluster.source)",
        "data": "\(directory)",
      ])
    try await daemon.run(logger: logger) {
      let corruption = try await StartupCheck.run(directory, logger)
      try await runMember(
        configuration: configuration, name: name, dataDirectory: directory, knownCorruption: corruption,
        forcesNewCluster: forcesNewCluster,
        logger: logger)
    }
  }
}
