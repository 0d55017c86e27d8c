internal import Archive
internal import FoundationEssentials
internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import Reporting
internal import Snapshots

/// What `tern backup verify` has found. The property names are the keys of `--output json`.
package struct BackupVerification: Encodable, Sendable {
  var moment: Moment
  var ageSeconds: Int64
  var revision: Int64
  var keys: Int64
  /// Absent for the archive of a store alone.
  var objects: ObjectCensus?
  var durationSeconds: Double

  /// Why the restored cluster would not work.
  package var problem: String? { objects?.problem }

  package var text: String {
    let units: [(size: Int64, name: String)] = [(86400, "days"), (3600, "hours"), (60, "minutes")]
    let unit = units.first { abs(ageSeconds) >= 2 * $0.size } ?? (size: 1, name: "s")
    var lines = [
      "moment     \(moment), \(abs(ageSeconds) / unit.size) \(unit.name) \(ageSeconds < 0 ? "ahead of this clock" : "ago")",
      "revision   \(revision)", "keys       \(keys)",
    ]
    if let objects {
      lines.append(
        "objects    \(objects.readable.values.reduce(0, +)) read, including \(objects.readable["secrets"] ?? 0) Secrets"
      )
      if !objects.unchecked.isEmpty {
        lines.append(
          "unchecked  \(ObjectCensus.list(objects.unchecked)), which only their KMS plugin can decrypt")
      }
    }
    return (lines + ["took       \(Text.fixed(durationSeconds, 1)) s"]).joined(separator: "\n")
  }

  /// Restores the source into a new directory below `parent`, and reads it. It takes over the signals that end the
  /// process, because the directory has the cluster's data unencrypted, and must not outlast a Ctrl-C.
  package static func run(_ source: BackupSource, in parent: String) async throws -> BackupVerification {
    let started = Clocks.uptime
    let directory = "\(parent)/tern-verify-\(UInt64.random(in: 0 ... .max))"
    guard mkdir(directory, 0o700) == 0 else {
      throw CommandFailure(
        "\(FileError(action: "create", path: directory, errno: errno)). Choose another --work-dir.")
    }
    defer { try? FileManager.default.removeItem(atPath: directory) }
    Signals.watch(Signals.pipe([SIGINT, SIGTERM, SIGHUP])) { signal in
      // Under another name, the restore can add no file to it.
      rename(directory, directory + ".ended")
      try? FileManager.default.removeItem(atPath: directory + ".ended")
      _exit(128 + signal)
    }
    defer { try? FileManager.default.removeItem(atPath: directory + ".ended") }
    let state = try await source.unpack(in: directory)
    guard let moment = state.moment else {
      throw CommandFailure(
        "\(state.snapshot) is not a backup. If it is a snapshot, `tern snapshot status` verifies it.")
    }
    return try await BlockingThread.run {
      let contents = try SnapshotContents(path: state.snapshot, directory: directory)
      return BackupVerification(
        moment: moment, ageSeconds: Timestamp.now().seconds - moment.milliseconds / 1000,
        revision: contents.status.revision,
        keys: contents.status.keys,
        objects: try state.manifest.map { try contents.census(SnapshotCodec($0)) },
        durationSeconds: (Clocks.uptime - started) / .seconds(1))
    }
  }
}
