import Glibc
import Host
import Reporting

/// The files through which the dashboard of a `tern up` and the other commands find each other. The dashboard
/// is a process of its own, which holds this directory, because `tern up --detach` leaves no other behind.
package struct DashboardDirectory: Sendable {
  package let dataDirectory: String

  package init(dataDirectory: String) {
    self.dataDirectory = dataDirectory
  }

  package var path: String { dataDirectory + "/dashboard" }
  private var urlFile: String { path + "/address" }
  private var processesFile: String { path + "/processes.json" }

  /// False once the cluster has been stopped or its data directory has been removed.
  package var isClusterUp: Bool { access(UpState.file(in: dataDirectory), F_OK) == 0 || errno != ENOENT }

  /// The URL of the running dashboard. It contains the token, so only the cluster's owner can read it.
  package var url: String? {
    DirectoryLock.holder(of: path) == nil ? nil : try? SmallFile.readText(urlFile, limit: 1024)
  }

  package func publish(url: String) throws {
    try SmallFile.replace(urlFile, with: Array(url.utf8), mode: 0o600)
  }

  package func removeURL() {
    unlink(urlFile)
  }

  package func processes() throws -> ProcessList {
    try JSONText.decode(ProcessList.self, from: SmallFile.read(processesFile))
  }

  package func write(_ processes: ProcessList) throws {
    try SmallFile.replace(processesFile, with: JSONText.compact(processes), mode: 0o600)
  }

  /// Why the dashboard or `tern failover --machine` ends a server's process.
  package enum Stop: String, CaseIterable, Sendable {
    case kill, restart
  }

  /// Tells a `tern up` that keeps running that the process is about to end on purpose.
  package func record(_ stop: Stop, of process: Int32, name: String) throws {
    try SmallFile.replace(stopFile(name), with: Array("\(stop.rawValue) \(process)".utf8))
  }

  /// Returns the record of a process that has ended, if there is one, and removes it.
  package func takeStop(of process: Int32, name: String) -> Stop? {
    let text = try? SmallFile.readText(stopFile(name), limit: 32)
    guard let stop = Stop.allCases.first(where: { text == "\($0.rawValue) \(process)" }) else { return nil }
    unlink(stopFile(name))
    return stop
  }

  private func stopFile(_ name: String) -> String { "\(path)/\(name).stop" }

  /// Stops the dashboard, if it runs. This comes before the servers are stopped, since it can start them.
  package func stopDashboard() {
    var dashboard = ServerProcess(name: "dashboard", directory: path)
    guard dashboard.adopt() else { return }
    dashboard.terminate()
    for _ in 0..<400 {
      if dashboard.reap() { return }
      usleep(10_000)
    }
    dashboard.kill()
  }
}
