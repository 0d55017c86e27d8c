internal import BackupFile
internal import FoundationEssentials
internal import Glibc
internal import Host
internal import Keyspace
package import Snapshots

/// Builds the snapshot of a moment from a full backup and the changes since. It only reads the archive.
package struct ArchiveFetch: Sendable {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable, Sendable {
    package var snapshot: SnapshotStatus
    package var moment: Moment
    package var timeline: Int64
    /// Up to this revision, the data equals a hash or a snapshot that the store gave.
    package var verifiedRevision: Int64

    package var text: String {
      "\(snapshot.text)\nmoment     \(moment)\ntimeline   \(timeline)\nverified   up to revision \(verifiedRevision)"
    }
  }

  private var archive: ArchiveStore
  private let target: Moment?
  private let timeline: Int64?
  private let revision: Int64?

  /// Without a target, it goes to the latest moment. `revision` chooses among the states of a moment.
  package init(_ settings: ArchiveSettings, to target: Moment?, timeline: Int64?, revision: Int64? = nil)
    throws
  {
    archive = try ArchiveStore(settings)
    (self.target, self.timeline, self.revision) = (target, timeline, revision)
    (archive.objects, archive.readAheadBytes) = (RetryingStore(archive.objects), 4 * ArchiveStore.partBytes)
  }

  /// It works in a new directory beside `path`. The manifest is that of the moment.
  package func run(to path: String) async throws -> (report: Report, manifest: [UInt8]) {
    let catalog = try await ArchiveCatalog(listing: archive.objects)
    let goal = try await goal(in: catalog)
    for base in goal.bases {
      let scratch = "\(path).\(UInt32.random(in: 0 ... .max)).tmp"
      guard mkdir(scratch, 0o700) == 0 else { throw FileError(action: "create", path: scratch, errno: errno) }
      defer { try? FileManager.default.removeItem(atPath: scratch) }
      StandardError.print("fetching the full backup of \(base.time)")
      var progress = FetchProgress("fetching the full backup", total: base.size)
      switch try await Self.read(base, { try await archive.unpack(base, in: scratch) { progress.show($0) } })
      {
      case .failure(let failure): StandardError.print("warning: \(failure)")
      case .success(var manifest):
        var replay = try ChangeReplay(directory: scratch)
        var plan = ReplayPlan(
          catalog, to: goal, from: base, digest: try replay.historyPoint().digest,
          compactRevision: replay.store.position.compactRevision)
        let verified: Int64?
        do {
          verified = try await carryOut(&plan, on: &replay, manifest: &manifest)
        } catch is CommandFailure where plan.isBaseSuspect && base != goal.bases.last {
          StandardError.print("warning: \(base.name) is of another history than the changes after it")
          continue
        }
        for warning in goal.warnings { StandardError.print("warning: \(warning)") }
        let report = Report(
          snapshot: try replay.save(to: path), moment: plan.moment, timeline: goal.timeline,
          verifiedRevision: verified ?? base.last)
        return (report, manifest)
      }
    }
    let advice =
      goal.target?.backup == nil ? "" : ". Only that backup dates it, so try a moment some seconds later"
    throw CommandFailure("\(archive.url) has no intact full backup for that moment\(advice)")
  }

  private func goal(in catalog: ArchiveCatalog) async throws -> RestoreGoal {
    var search = try GoalSearch(catalog, to: target, timeline: timeline, revision: revision)
    while case let wanted = search.wanted, !wanted.isEmpty {
      let downloads = downloads(of: wanted)
      var progress = FetchProgress("looking for the moment", total: wanted.count)
      for (count, entry) in zip(1..., wanted) {
        let result = try await downloads.next()
        search.record(try? result.get(), for: entry)
        progress.show(count)
      }
    }
    return try search.goal()
  }

  /// Returns the revision at which the keyspace has the store's hash.
  private func carryOut(_ plan: inout ReplayPlan, on replay: inout ChangeReplay, manifest: inout [UInt8])
    async throws -> Int64?
  {
    let downloads = downloads(of: plan.segments)
    var progress = FetchProgress("applying changes", total: plan.segments.count)
    while true {
      let lastGood = plan.lastGood
      switch plan.next() {
      case .read: plan.record(try await downloads.next())
      case .apply(let segment, let last, let compactRevision):
        do { try replay.apply(segment.content, through: last, compactingTo: compactRevision) } catch {
          throw CommandFailure(
            "cannot apply \(segment.entry.name): \(error)\nThe last moment before it: \(lastGood.restoreFlags)"
          )
        }
        // New keys end a segment, so they hold from its last revision on.
        if !segment.content.manifest.isEmpty, last == segment.entry.last {
          manifest = segment.content.manifest
        }
        progress.show(plan.readCount, detail: ", at \(plan.moment)")
      case .finish(let hash, let refusal):
        if let hash, try !replay.has(hash) { throw plan.mismatch(with: hash) }
        if let refusal { throw refusal }
        return hash?.revision
      }
    }
  }

  private func downloads(of segments: [ArchiveEntry]) -> ReadAhead<
    ArchiveEntry, Result<LinkedSegment, CommandFailure>
  > {
    ReadAhead(segments, maxBytes: archive.readAheadBytes, size: \.size) { [archive] entry in
      try await Self.read(entry) { try await archive.segment(entry) }
    }
  }

  /// Returns a failure if the object is at fault, so that another may do. Wrong bytes are read once more, because they
  /// may have been changed on their way.
  private static func read<Value>(_ entry: ArchiveEntry, _ download: () async throws -> Value) async throws
    -> Result<Value, CommandFailure>
  {
    do {
      do { return .success(try await download()) } catch let problem as BackupProblem
        where problem.isCorruption
      {
        return .success(try await download())
      }
    } catch BackupProblem.wrongPassphrase {
      throw CommandFailure("\(entry.name) \(BackupProblem.wrongPassphrase)")
    } catch let error where error is BackupProblem || error is UnreadableObject {
      return .failure(CommandFailure("\(entry.name) \(error)"))
    }
  }
}

/// Prints a line every two seconds of one phase.
private struct FetchProgress {
  private let label: String
  private let total: Int
  private var lastShown = Clocks.uptime

  init(_ label: String, total: Int) { (self.label, self.total) = (label, total) }

  mutating func show(_ done: Int, detail: @autoclosure () -> String = "") {
    guard Clocks.uptime - lastShown >= .seconds(2) else { return }
    lastShown = Clocks.uptime
    StandardError.print("\(label): \(100 * done / max(total, 1))%\(detail())")
  }
}
