package import Backup
internal import BackupFile
internal import FoundationEssentials
internal import Glibc
internal import Host
internal import Keyspace
internal import SnapshotFile

/// Builds the snapshot of a moment from a full backup and the changes since. It only reads the archive.
package struct ArchiveFetch: Sendable {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    package var snapshot: SnapshotStatus
    package var moment: Moment
    package var timeline: Int64

    package var text: String { "\(snapshot.text)\nmoment     \(moment)\ntimeline   \(timeline)" }
  }

  private let archive: ArchiveStore
  private let target: Moment?
  private let timeline: Int64?

  /// Without a target, it goes to the latest moment.
  package init(_ settings: ArchiveSettings, to target: Moment?, timeline: Int64?) throws {
    archive = try ArchiveStore(settings)
    self.target = target
    self.timeline = timeline
  }

  /// It works in a new directory beside `path`. The manifest is that of the moment.
  package func run(to path: String) async throws -> (report: Report, manifest: [UInt8]) {
    let catalog = try await ArchiveCatalog(listing: archive.objects)
    let bases = try catalog.bases(for: target, timeline: timeline)
    let scratch = "\(path).\(UInt32.random(in: 0 ... .max)).tmp"
    guard mkdir(scratch, 0o700) == 0 else { throw FileError(action: "create", path: scratch, errno: errno) }
    defer { try? FileManager.default.removeItem(atPath: scratch) }
    for base in bases {
      do {
        let manifest = try await unpack(base, in: scratch)
        return try await replay(catalog, onto: base, manifest: manifest, in: scratch, to: path)
      } catch BackupProblem.wrongPassphrase {
        throw CommandFailure("\(base.name) \(BackupProblem.wrongPassphrase)")
      } catch let problem as BackupProblem {
        StandardError.print("warning: \(base.name) \(problem)")
      }
    }
    throw CommandFailure("\(archive.url) has no intact full backup for that moment")
  }

  private func unpack(_ base: ArchiveEntry, in scratch: String) async throws -> [UInt8] {
    StandardError.print("fetching the full backup of \(base.time)")
    let file = try PartialFile(path: scratch + "/data.mdb")
    defer { file.close() }
    let manifest = try await archive.read(base, through: scratch + "/download", snapshot: file)
    guard try SnapshotStatus.verify(file.partialPath).revision == base.last else {
      throw BackupProblem.invalid("it was written under another name")
    }
    guard truncate(file.partialPath, off_t(file.size - SnapshotChecksum.size)) == 0 else {
      throw FileError(action: "write", path: file.partialPath, errno: errno)
    }
    try file.commit()
    return manifest
  }

  private func replay(
    _ catalog: ArchiveCatalog, onto base: ArchiveEntry, manifest: [UInt8], in scratch: String, to path: String
  ) async throws -> (report: Report, manifest: [UInt8]) {
    var (plan, manifest) = (ReplayPlan(catalog, from: base, to: target), manifest)
    var replay = ChangeReplay(store: try VersionStore.open(directory: scratch))
    var lastShown = Clocks.uptime
    while let entry = try plan.next() {
      let segment: ChangeSegment
      do {
        segment = try ChangeSegment.parse(await archive.content(of: entry.name, size: entry.size))
      } catch let problem as BackupProblem {
        plan.reject(because: "\(entry.name) \(problem)")
        continue
      }
      let reached = plan.moment
      plan.accept(entry, marks: segment.marks)
      do { try replay.apply(segment, through: plan.revision) } catch {
        throw CommandFailure(
          "cannot apply \(entry.name): \(error)\nThe last moment before it: --to \(reached)")
      }
      // New keys end a segment, so they hold from its last revision on.
      if !segment.manifest.isEmpty, plan.revision == entry.last { manifest = segment.manifest }
      guard Clocks.uptime - lastShown > .seconds(5) else { continue }
      lastShown = Clocks.uptime
      StandardError.print("applying changes: \(plan.moment)")
    }
    if let target, target - plan.moment > .seconds(3) {
      StandardError.print(
        "warning: no archiver could reach the store at \(target). This is the state of \(plan.moment).")
    }
    return (
      Report(snapshot: try replay.save(to: path), moment: plan.moment, timeline: base.timeline), manifest
    )
  }
}
