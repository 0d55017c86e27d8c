package import ClusterControl
import Glibc
import Host
package import StoreConfiguration

/// Brings back the servers that are down or paused, so that a test begins with the whole cluster.
package struct Revival {
  private var servers: [(process: ServerProcess, addresses: [Address])]

  /// Throws if this user may not signal the servers.
  package init(_ servers: [(process: ServerProcess, addresses: [Address])]) throws {
    self.servers = servers
    for index in servers.indices {
      try DirectoryLock.checkReadable(servers[index].process.directory)
      _ = self.servers[index].process.observe()
      guard let id = self.servers[index].process.process, kill(id, 0) != 0, errno == EPERM else { continue }
      throw CommandFailure(
        "cannot signal \(servers[index].process.name), which runs as another user. Run this as that user (with "
          + "sudo, if it is root).")
    }
  }

  package var down: [String] { servers.filter { $0.process.process == nil }.map(\.process.name) }

  /// Changes nothing unless all that are down have their addresses. Returns when each holds its directory.
  package mutating func run(
    log: (String) -> Void, start: (inout ServerProcess) throws -> Void
  ) async throws {
    for (process, addresses) in servers where process.process == nil { try process.checkAreFree(addresses) }
    for index in servers.indices {
      let name = servers[index].process.name
      switch servers[index].process.state {
      case .running:
        continue
      case .paused:
        log("\(name) is paused; resuming it")
        servers[index].process.resume()
      case .notStarted, .ended:
        log("\(name) is down; starting it")
        try Directories.create(servers[index].process.directory)
        try start(&servers[index].process)
      }
    }
    let deadline = ContinuousClock.now + .seconds(30)
    for var process in servers.map(\.process) {
      // If it exits and the directory is held, `up --restart` was faster.
      while DirectoryLock.holder(of: process.directory) == nil {
        guard !process.reap() || process.adopt(), ContinuousClock.now < deadline else {
          throw CommandFailure("\(process.name) did not start; see \(process.logFile)")
        }
        try await Task.sleep(for: .milliseconds(10))
      }
    }
  }
}
