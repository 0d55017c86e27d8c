import Bytes
import Host

@testable import Archive

/// The objects of an archive, and the restore that `ArchiveFetch` would make of them.
struct SimulatedBucket {
  struct Snapshot {
    var state: UInt64
    var point: HistoryPoint
    var compactRevision: Int64
  }

  struct Restored {
    var state: UInt64
    var revision: Int64
    var moment: Moment
    var goal: RestoreGoal
  }

  /// Those that have neither a segment nor a snapshot are corrupt.
  var entries: Set<ArchiveEntry> = []
  var segments: [ArchiveEntry: LinkedSegment] = [:]
  var snapshots: [ArchiveEntry: Snapshot] = [:]
  var branches: [BranchRecord] = []

  var listing: String {
    let lines = entries.sorted().map { entry in
      let link = segments[entry]?.content.provenance.map {
        "term \($0.term), from \($0.previous.digest ?? 0) "
      }
      return "\(entry.name) \(link ?? "")to \(end(of: entry).digest ?? 0)"
    }
    return (lines + branches.map(\.name)).joined(separator: "\n")
  }

  func catalog(adding spooled: [ArchiveEntry] = []) -> ArchiveCatalog {
    ArchiveCatalog(spooled + entries, branches: branches)
  }

  mutating func add(_ segment: LinkedSegment) {
    entries.insert(segment.entry)
    segments[segment.entry] = segment
  }

  mutating func add(_ snapshot: Snapshot?, as entry: ArchiveEntry) {
    entries.insert(entry)
    snapshots[entry] = snapshot
  }

  mutating func delete(_ entry: ArchiveEntry) {
    entries.remove(entry)
    (segments[entry], snapshots[entry]) = (nil, nil)
  }

  func end(of entry: ArchiveEntry) -> HistoryPoint {
    segments[entry]?.end ?? snapshots[entry]?.point ?? HistoryPoint(revision: entry.last)
  }

  /// A refusal is a `CommandFailure`.
  func restore(to moment: Moment? = nil, timeline: Int64? = nil, revision: Int64? = nil) throws -> Restored {
    let catalog = catalog()
    var search = try GoalSearch(catalog, to: moment, timeline: timeline, revision: revision)
    while case let wanted = search.wanted, !wanted.isEmpty {
      for entry in wanted { search.record(segments[entry], for: entry) }
    }
    let goal = try search.goal()
    for base in goal.bases {
      guard let snapshot = snapshots[base] else { continue }
      var plan = ReplayPlan(
        catalog, to: goal, from: base, digest: snapshot.point.digest,
        compactRevision: snapshot.compactRevision)
      do {
        return try carryOut(&plan, from: snapshot, to: goal)
      } catch is CommandFailure where plan.isBaseSuspect && base != goal.bases.last {
        continue
      }
    }
    throw CommandFailure("there is no intact full backup")
  }

  private func carryOut(_ plan: inout ReplayPlan, from snapshot: Snapshot, to goal: RestoreGoal) throws
    -> Restored
  {
    var (states, compacted) = ([plan.revision: snapshot.state], snapshot.compactRevision)
    while true {
      let start = plan.revision
      switch plan.next() {
      case .read(let entry):
        plan.record(
          segments[entry].map { .success($0) } ?? .failure(CommandFailure("\(entry.name) is corrupt")))
      case .apply(let segment, let last, let compactRevision):
        try check((compacted...last).contains(compactRevision), "the replay compacts to \(compactRevision)")
        compacted = compactRevision
        try Self.apply(segment, start + 1...last, to: &states)
      case .finish(let hash, let refusal):
        if let hash {
          try check(hash.compactRevision == compacted, "the hash covers a history that the replay lacks")
          guard states[hash.revision].map({ UInt32($0 >> 32) }) == hash.value else {
            throw plan.mismatch(with: hash)
          }
        }
        if let refusal { throw refusal }
        return Restored(state: states[start] ?? 0, revision: start, moment: plan.moment, goal: goal)
      }
    }
  }

  private static func apply(
    _ segment: LinkedSegment, _ revisions: ClosedRange<Int64>, to states: inout [Int64: UInt64]
  ) throws {
    try segment.content.responses.withUnsafeBytes { bytes in
      var reader = WireReader(bytes)
      while let field = try reader.field() {
        guard field == (11, 2) else {
          try reader.skip(field)
          continue
        }
        let range = try reader.block()
        let revision = try ChangeEvent(parsing: range, of: bytes).revision
        guard revisions.contains(revision) else { continue }
        states[revision] = SimulatedStore.state(
          states[revision] ?? states[revision - 1] ?? 0, after: .init(rebasing: bytes[range]))
      }
    }
  }
}
