internal import Glibc
internal import Host
package import MachineState
internal import SnapshotFile
internal import Snapshots

/// `tern recover` on an arbiter. That cannot become a master, since it lacks Kubernetes' keys. So it only saves its
/// data as a snapshot, from which a master can go on.
package struct ArbiterExport: Sendable {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    var snapshot: String
    /// Absent from a dry run.
    var revision: Int64?
    var warnings: [String] = []

    package var text: String {
      guard let revision else { return "This machine is an arbiter. Its data would be saved as \(snapshot)." }
      let lines = [
        "This machine is an arbiter, so its data was only saved: \(snapshot), at revision \(revision).",
        "Stop tern.service here and on all masters. Copy the file to a master, and run there:",
        "  tern recover --snapshot FILE",
        "If no master is left, first rebuild one with `tern backup restore FILE`, which brings the keys back.",
      ]
      return (warnings + lines).joined(separator: "\n")
    }
  }

  private let machine: Machine

  package init(on machine: Machine) { self.machine = machine }

  package func run(isDryRun: Bool) async throws -> Report {
    guard geteuid() == 0 else { throw CommandFailure("`tern recover` needs root. Use sudo.", status: .usage) }
    // `tern reset` keeps such a file there.
    let path = "\(machine.layout.stateDirectory)/recovery-\(CurrentTime.forFileName()).db"
    guard !isDryRun else { return Report(snapshot: path) }
    guard let report = try await save(to: path) else {
      throw CommandFailure("this arbiter has no data of the cluster. Run `tern doctor` on a master.")
    }
    return report
  }

  /// Returns nil, and leaves no file, if the member has no data. The member may be running.
  func save(to path: String) async throws -> Report? {
    let export = MemberExport(
      directory: machine.layout.dataDirectory(ofMember: machine.configuration.name),
      scratch: machine.layout.nodeDirectory + "/export.member")
    guard let saved = try await BlockingThread.run({ try export.save(to: path) }), saved.status.keys > 0
    else {
      try DurableFile.remove(path)
      return nil
    }
    let warning = saved.logProblem.map {
      "The member's log cannot be read, so its last writes are missing: \($0)"
    }
    return Report(snapshot: path, revision: saved.status.revision, warnings: [warning].compactMap(\.self))
  }
}
