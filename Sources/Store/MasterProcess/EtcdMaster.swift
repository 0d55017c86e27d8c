package import EtcdFlags
import EtcdServer
import Glibc
import Host
package import Logging
import Primitives
package import StoreConfiguration

/// `tern etcd`: one member of the store, configured by etcd's flags.
package enum EtcdMaster {
  /// The four lines that scripts parse.
  package static func versionText(version: String, commit: String) -> String {
    #if arch(arm64)
      let architecture = "arm64"
    #else
      let architecture = "amd64"
    #endif
    return """
      etcd Version: \(EtcdServerConfiguration.etcdVersion)
      Git SHA: \(commit.isEmpty ? "unknown" : commit)
      Go Version: none (Tern \(version))
      Go OS/Arch: linux/\(architecture)
      """
  }

  /// Returns after a graceful shutdown.
  package static func run(
    _ settings: EtcdSettings, version: String, makeLogger: (LogConfiguration) -> Logger
  ) async throws {
    let daemon = Daemon()
    let directory = settings.dataDirectory
    try EtcdData.refuse(in: directory, walDirectory: settings.walDirectory)
    if !hasData(directory) {
      try refuseNestedData(in: directory)
      if let error = settings.bootstrapError { throw CommandFailure("\(error)", status: .configuration) }
    }
    try redirectLog(to: settings.logOutput)
    let logger = makeLogger(settings.configuration.logging)
    for warning in settings.warnings { logger.warning("\(warning)") }
    if let error = settings.bootstrapError { logger.notice("ignored because there is data: \(error)") }
    let launch = MemberLaunch(
      configuration: settings.configuration, member: settings.member, directory: directory,
      forcesNewCluster: settings.forcesNewCluster, waitsForLeader: true, logger: logger)
    try await launch.run(daemon, version: version, source: "etcd's flags")
  }

  private static func hasData(_ directory: String) -> Bool {
    ["/log", "/keyspace"].contains { access(directory + $0, F_OK) == 0 }
  }

  /// Without `--initial-cluster`, a restore writes one directory for each member below `--data-dir`. To start
  /// empty beside them would look to clients like the loss of all data. Quarantined data does not count.
  private static func refuseNestedData(in directory: String) throws(CommandFailure) {
    // A directory that cannot be read fails later, with advice.
    let nested = ((try? Directories.names(in: directory)) ?? []).first {
      !$0.hasPrefix("damaged-") && access("\(directory)/\($0)/keyspace", F_OK) == 0
    }
    guard let nested else { return }
    throw CommandFailure(
      """
      \(directory) has no data of its own, but \(directory)/\(nested) holds a member's; nothing was changed. \
      If \(ProgramName.quoting("snapshot restore")) wrote it, empty \(directory) and restore again with --name and \
      --initial-cluster. Otherwise correct --data-dir, or move \(nested) elsewhere to start empty.
      """, status: .configuration)
  }

  /// Replaces standard error, so that the report of a crash goes to the same place.
  private static func redirectLog(to output: EtcdSettings.LogOutput) throws(CommandFailure) {
    switch output {
    case .standardError: break
    case .standardOutput: dup2(STDOUT_FILENO, STDERR_FILENO)
    case .file(let path):
      let descriptor = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o640)
      guard descriptor >= 0 else {
        throw CommandFailure(
          "cannot open the log \(path): \(errnoText(errno)). Correct --log-outputs.",
          status: .configuration)
      }
      dup2(descriptor, STDERR_FILENO)
      close(descriptor)
    }
  }
}
