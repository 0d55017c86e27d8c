import ClusterControl
import FailoverTest
import Glibc
import Host
import LocalNodes

/// Takes the processes of one master away, and brings them back.
final class LocalMachine {
  let master: MasterMachine
  private let list: ProcessList
  private let directory: DashboardDirectory
  private var processes: [ServerProcess]
  private var partition: ProcessPartition?
  private var freezeGuard: FreezeGuard?

  init(_ master: MasterMachine, list: ProcessList, directory: DashboardDirectory) {
    self.master = master
    self.list = list
    self.directory = directory
    processes = master.entries.map(\.process)
  }

  /// Throws unless all processes run, and this user may inject the faults into them.
  func check(for faults: [MachineFault]) throws(CommandFailure) {
    refresh()
    for server in processes {
      try DirectoryLock.checkReadable(server.directory)
      guard case .running(let id) = server.state else {
        let remedy = server.process == nil ? "Start it with `tern up --detach`." : "Resume it."
        throw CommandFailure("\(server.name) is not running; see \(server.logFile). \(remedy)")
      }
      guard let file = try? FileStatus("/proc/\(id)"), file.owner != geteuid() else { continue }
      guard geteuid() == 0 else {
        throw CommandFailure("cannot signal \(server.name), which runs as another user. Run this with sudo.")
      }
      guard !faults.contains(.kill) else {
        throw CommandFailure(
          "\(server.name) runs as another user, and after a kill it would be restarted as root. "
            + "Run --mode kill as that user, and only --mode partition with sudo.")
      }
    }
  }

  /// Does what takes time, so that `inject` is short.
  func prepare(_ fault: MachineFault) throws {
    try check(for: [fault])
    switch fault {
    case .kill:
      // `tern up --restart` then leaves them down for a while.
      for server in processes {
        if let id = server.process { try directory.record(.kill, of: id, name: server.name) }
      }
    case .stop:
      freezeGuard = try FreezeGuard(for: processes.compactMap(\.process))
    case .partition:
      let name = Self.partitionName(in: directory) + "-\(list.entries.firstIndex(of: master.entries[0]) ?? 0)"
      partition = try ProcessPartition(of: processes.compactMap(\.process), name: name)
    }
  }

  static func partitionName(in directory: DashboardDirectory) -> String {
    NodeHost(dataDirectory: directory.dataDirectory).name + "-partition"
  }

  func inject(_ fault: MachineFault) throws {
    switch fault {
    case .kill:
      for index in processes.indices { processes[index].kill() }
    case .stop:
      ServerProcess.pauseAll(&processes)
    case .partition:
      try partition?.begin()
    }
  }

  /// `fault` is the one that has been injected, if any has.
  func restore(after fault: MachineFault?) async throws {
    exchange(&partition, with: nil)?.end()
    for index in processes.indices { processes[index].resume() }
    exchange(&freezeGuard, with: nil)?.end()
    guard fault == .kill else { return }
    var problem: (any Error)?
    for index in processes.indices {
      do { try await restart(index) } catch { problem = problem ?? error }
    }
    if let problem { throw problem }
  }

  private func restart(_ index: Int) async throws {
    guard await wait(upTo: .seconds(30), until: { processes[index].reap() }) else {
      throw CommandFailure("\(processes[index].name) did not exit after SIGKILL")
    }
    // `tern up --restart` may have been faster.
    guard !processes[index].adopt() else { return }
    try processes[index].checkAreFree(master.entries[index].addresses)
    try list.start(&processes[index])
  }

  /// Whether each process has come far enough to be found by `tern down`.
  var hasStarted: Bool { processes.allSatisfy { DirectoryLock.holder(of: $0.directory) != nil } }

  private func refresh() {
    for index in processes.indices {
      _ = processes[index].reap()
      _ = processes[index].observe()
    }
  }
}
