import Bytes
import Host

@testable import Archive

/// Runs the archive's core through some minutes of faults, which a seed chooses, and then through a calm period.
///
/// At any time, a restore must give a state that a store had at that moment, or refuse, and retention must keep what
/// `--keep` promises. After the calm, the latest state must be restorable.
final class ArchiveSimulation {
  enum Fault: CaseIterable {
    case clockStep, rollback, takeover, brokenWatch, compaction, outage, corruption
    /// A restored copy, or a clone of the disks, archives to the same URL for a while.
    case restoredCopy, clone
  }

  /// What the seeds together must reach, or the checks would show little.
  enum Coverage: CaseIterable {
    case divergence, lostHistory, restoredMoment, ambiguousMoment, ambiguousTimeline, expiredBackup,
      expiredTimeline, advisedMoment
  }

  private static let start: Int64 = 1_800_000_000_000
  private static let clockErrors: [Int64] = [2, 10, 45, 100, 3600, 86400, 30 * 86400]

  var random: SplitMix64
  /// The true time in milliseconds. It is always even, and the moments that are restored are odd.
  var now = ArchiveSimulation.start
  var bucket = SimulatedBucket()
  var truth = ReferenceHistory()
  var reached: Set<Coverage> = []
  let writeRate: Double
  /// The share of the segments that get hashes, which is small for a large store.
  let hashRate: Double
  let faults: [Fault]
  private var isCalm = false
  /// The first is the original.
  private var clusters: [SimulatedCluster] = []
  private var images: [SimulatedStore] = []
  private var downUntil: Int64 = 0
  private var fullUntil: Int64 = 0

  init(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    faults = Fault.allCases.filter { _ in random.chance(0.45) }
    writeRate = [0.05, 0.3, 0.5][random.below(3)]
    hashRate = [0.1, 1][random.below(2)]
    self.random = random
  }

  func strikes(_ fault: Fault, _ probability: Double) -> Bool {
    !isCalm && random.chance(probability) && faults.contains(fault)
  }

  var responds: Bool { now >= downUntil && !strikes(.outage, 0.1) }
  var isFull: Bool { now < fullUntil }
  var takesUploads: Bool { !isFull && responds }

  func run() throws {
    let policy = ArchivePolicy(
      flush: .seconds(3), every: .seconds(20 + random.below(200)), keep: .seconds(30 + random.below(120)))
    clusters = [SimulatedCluster(SimulatedStore(), policy: policy, in: self)]
    for second in 1...450 {
      // The audit that finds a clone's objects may come late, and the next timeline then needs time for its backup.
      if second > 400,
        bucket.snapshots.keys.contains(where: { $0.timeline == clusters[0].store.lineage?.timeline })
      {
        break
      }
      isCalm = second > 240
      now = max(now, Self.start + Int64(second) * 1000)
      clusters.removeAll { $0.end <= now }
      if !isCalm { try injectFaults() }
      for cluster in clusters { try cluster.step() }
      if random.chance(0.025) { try tryRestore() }
    }
    try checkRecovery()
  }

  func delete(_ names: ArraySlice<String>, for timeline: Int64) throws {
    bucket.branches.removeAll { names.contains($0.name) }
    for entry in names.compactMap({ ArchiveEntry(name: $0, size: 0) }) {
      try truth.checkDeletion(of: entry, for: timeline, from: bucket, at: now)
      if entry.kind == .backup {
        reached.insert(entry.timeline == timeline ? .expiredBackup : .expiredTimeline)
      }
      bucket.delete(entry)
    }
  }

  // MARK: - Faults

  private func soon(within seconds: Int = 40) -> Int64 { now + Int64(1 + random.below(seconds)) * 1000 }

  private func injectFaults() throws {
    let cluster = clusters[random.below(clusters.count)]
    let archiver = cluster.archivers.first(where: \.isActive) ?? cluster.archivers[0]
    if strikes(.clockStep, 0.015) {
      let seconds = Self.clockErrors[random.below(Self.clockErrors.count)]
      archiver.clockError = (seconds * (random.chance(0.5) ? 1000 : -1000), soon())
    }
    if strikes(.takeover, 0.015) { archiver.crash(losingDisk: random.chance(0.3)) }
    if strikes(.takeover, 0.015) { archiver.pausedUntil = soon() }
    if strikes(.brokenWatch, 0.02) { archiver.watchStalledUntil = soon(within: 15) }
    if strikes(.compaction, 0.05) { compact(cluster) }
    if strikes(.outage, 0.01) { downUntil = soon() }
    if strikes(.outage, 0.005) { fullUntil = soon() }
    if strikes(.corruption, 0.01), let entry = bucket.segments.keys.sorted().randomElement(using: &random) {
      if random.chance(0.5) { bucket.segments[entry] = nil } else { bucket.delete(entry) }
    }
    if random.chance(0.15) { images.append(clusters[0].store) }
    guard let image = random.chance(0.5) ? images.last : images.randomElement(using: &random) else { return }
    if strikes(.rollback, 0.01) { try rollBack(to: image) }
    if strikes(.restoredCopy, 0.008) { startCopy(of: image, isRestored: true) }
    if strikes(.clone, 0.008) { startCopy(of: image, isRestored: false) }
  }

  private func compact(_ cluster: SimulatedCluster) {
    let revision = max(1, cluster.store.revision - Int64(random.below(12)))
    cluster.store.compactRevision = max(cluster.store.compactRevision, revision)
  }

  /// The archivers may survive it, and the clients may write past the old revision before one of them looks.
  private func rollBack(to image: SimulatedStore) throws {
    let (cluster, revision) = (clusters[0], clusters[0].store.revision)
    cluster.store = image
    cluster.store.holder?.expiry = now + 4000
    for archiver in cluster.archivers {
      if random.chance(0.4) { archiver.crash(losingDisk: random.chance(0.5)) } else { archiver.disconnect() }
    }
    if random.chance(0.6) { while cluster.store.revision < revision { try cluster.writeAsClients() } }
    if strikes(.compaction, 0.3) { compact(cluster) }
  }

  private func startCopy(of image: SimulatedStore, isRestored: Bool) {
    var (store, policy) = (image, clusters[0].policy)
    if isRestored {
      (store.clusterID, store.holder, store.compactRevision) = (random.next(), nil, store.revision)
      (policy.every, policy.keep) = (.seconds(10), .seconds(1))
    }
    let copy = SimulatedCluster(store, policy: policy, in: self)
    copy.end = soon(within: 60)
    clusters.append(copy)
  }

  // MARK: - Checks

  private func mayStrike(_ some: Fault...) -> Bool { some.contains(where: faults.contains) }

  /// A full backup may arrive some seconds before the segment that leads to it. This is that segment's first revision.
  private var pendingRevision: Int64? {
    let end = bucket.segments.keys.map(\.last).max() ?? bucket.entries.map(\.last).min() ?? 0
    guard let time = bucket.entries.filter({ $0.last > end }).compactMap({ truth.created[$0] }).min()
    else { return nil }
    let isPending = clusters[0].archivers.contains { $0.isAboutToUpload(end + 1, committedBy: time) }
    return isPending ? end + 1 : nil
  }

  /// A refusal may name the end of an object to restore instead, which must succeed whatever the faults are.
  private func followAdvice(of refusal: CommandFailure, timeline: Int64?) throws {
    guard let advice = refusal.description.split(separator: "\n").first(where: { $0.contains("--to ") })
    else { return }
    guard let entry = bucket.entries.filter({ advice.hasSuffix($0.restoreFlags) }).min() else {
      throw Violation(description: "the advice names no object: \(refusal)")
    }
    let restored = try bucket.restore(to: entry.time, timeline: timeline, revision: entry.last)
    try truth.checkRestore(restored, toEndOf: entry)
    reached.insert(.advisedMoment)
    // The date alone is a moment like any other, but the random ones never equal it.
    _ = try checkRestore(to: entry.time, timeline: timeline)
  }

  /// A refusal needs its cause among the faults. Above all, the hash must not hide a mistake of the archiver.
  private func checkCause(of refusal: CommandFailure) throws {
    let causes = [
      "is ambiguous": mayStrike(.clockStep, .rollback, .clone),
      "side by side": mayStrike(.restoredCopy, .rollback, .clone),
      "another history": mayStrike(.rollback, .clone), "two stores": mayStrike(.rollback, .clone),
      "own hash": mayStrike(.rollback, .clone), "corrupt": mayStrike(.corruption),
      "has a gap": mayStrike(.compaction, .corruption, .takeover, .rollback, .clone, .restoredCopy)
        || pendingRevision.map { refusal.description.contains("revisions \($0) to ") } == true,
    ]
    for (words, isPossible) in causes where !isPossible {
      try check(!refusal.description.contains(words), "a restore fails without a cause: \(refusal)")
    }
  }

  private func tryRestore() throws {
    let target = random.chance(0.8) ? Moment(milliseconds: now - 1 - 2 * Int64(random.below(60_000))) : nil
    let timeline = random.chance(0.3) ? truth.keep.keys.sorted().randomElement(using: &random) : nil
    if let refusal = try checkRestore(to: target, timeline: timeline) {
      try followAdvice(of: refusal, timeline: timeline)
    }
  }

  /// Returns the refusal, if there is one.
  private func checkRestore(to target: Moment?, timeline: Int64?) throws -> CommandFailure? {
    do {
      try truth.checkRestore(bucket.restore(to: target, timeline: timeline), to: target, from: bucket)
      if target != nil { reached.insert(.restoredMoment) }
      return nil
    } catch let refusal as CommandFailure {
      try checkCause(of: refusal)
      if refusal.description.contains("is ambiguous") { reached.insert(.ambiguousMoment) }
      if refusal.description.contains("side by side") { reached.insert(.ambiguousTimeline) }
      return refusal
    }
  }

  private func checkRecovery() throws {
    let store = clusters[0].store
    try check(
      mayStrike(.rollback, .clone, .restoredCopy) || truth.keep.count == 1,
      "a timeline has begun without a cause")
    for timeline in [store.lineage?.timeline, nil] {
      do {
        let restored = try bucket.restore(timeline: timeline)
        let isRecent = now - (truth.periods[restored.state]?.upperBound ?? 0) < 20_000
        try check(isRecent, "the latest moment is not the store's state: \(restored)")
      } catch let refusal as CommandFailure {
        // Nothing reads a segment again before the next full backup replaces it.
        let isDamaged =
          mayStrike(.corruption) && ["corrupt", "has a gap"].contains(where: refusal.description.contains)
        let isOpen = timeline == nil && truth.keep.count > 1 && refusal.description.contains("Choose one")
        try check(isDamaged || isOpen, "the latest moment cannot be restored: \(refusal)")
      }
    }
  }
}
