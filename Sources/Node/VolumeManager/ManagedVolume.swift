internal import KubeObject
internal import KubeTypes
internal import PlantedBugs
internal import Timing

/// One volume on the node: its stage, its publications, and what to do next about them.
///
/// Invariants: at most one call is in flight. A publication is made only while the stage is `present`, if the driver
/// stages, and the stage is undone only when there is no publication.
struct ManagedVolume: Sendable {
  /// A directory of a pod.
  struct Target: Hashable, Comparable, Sendable {
    var podUID: String
    var name: String

    static func < (one: Self, other: Self) -> Bool { (one.podUID, one.name) < (other.podUID, other.name) }
  }

  struct Publication: Sendable {
    var record: VolumeRecord
    /// Nil for one from the disk whose pod has not asked yet. That is left as it is, since the pod may be running.
    var use: VolumeUse?
    var presence = VolumePresence.absent
    var isReleased = false
    /// A claim that has grown while it was not in use is expanded before the pod starts.
    var isSizeChecked = false
  }

  enum Step: Hashable, Sendable {
    case stage, unstage, expand
    case publish(Target)
    case unpublish(Target)
  }

  /// Each step has its own, so that one pod's failures delay no other pod.
  struct Retry: Sendable {
    var time = Duration.zero
    var failures = 0
    var message: String?
  }

  static let backoff = Backoff(initial: .milliseconds(500), maximum: .seconds(30))
  static let republishPeriod = Duration.seconds(30)

  /// The record of the stage, while that is not absent.
  var record: VolumeRecord
  var stage = VolumePresence.absent
  var publications: [Target: Publication] = [:]
  var retries: [Step: Retry] = [:]
  private(set) var inFlight: (step: Step, call: VolumeCall)?

  init(_ record: VolumeRecord) { self.record = record }

  /// A node may not watch claims, so it has to ask. Local volumes are many, and only an administrator enlarges them.
  private var expansionPeriod: Duration { .seconds(record.plugin == .csi ? 15 : 60) }

  var isGone: Bool { stage == .absent && publications.isEmpty && inFlight == nil }

  var isHeld: Bool {
    record.isAttachable && !(PlantedVolumeBug.dropsStagedVolume.isPlanted && publications.isEmpty)
  }

  var podUIDs: Set<String> { Set(publications.keys.lazy.map(\.podUID)) }

  func targets(of podUID: String) -> [Target] { publications.keys.filter { $0.podUID == podUID }.sorted() }

  /// Why the pod cannot have the volume, whatever calls are made.
  func obstacle(to use: VolumeUse, _ driver: VolumeDriver) -> String? {
    if let refusal = driver.refusal(of: use.record) { return refusal }
    if stage != .absent, record.isBlock != use.record.isBlock {
      return "the volume is in use on this node with another volumeMode"
    }
    guard use.accessModes.contains("ReadWriteOncePod") else { return nil }
    let holders = publications.filter { $0.value.presence != .absent }.keys.map(\.podUID)
    guard !holders.isEmpty, !holders.contains(use.pod.uid) else { return nil }
    return "volume uses the ReadWriteOncePod access mode and is already in use by another pod"
  }

  /// The steps that are open, the most urgent first. Some may not be due yet.
  func steps(_ driver: VolumeDriver, isAttached: Bool) -> [(step: Step, target: Target?)] {
    let all = publications.sorted { $0.key < $1.key }
    var steps: [(step: Step, target: Target?)] = all.filter(\.value.isReleased).map {
      (.unpublish($0.key), $0.key)
    }
    var upkeep: [(step: Step, target: Target?)] = []
    for (target, publication) in all where !publication.isReleased {
      guard let use = publication.use, let spec = driver.spec, isAttached, obstacle(to: use, driver) == nil
      else { continue }
      if driver.stages(use.record), stage != .present {
        // Only a writer formats a blank device, so a reader must not take its turn.
        let reader = steps.firstIndex {
          $0.step == .stage && $0.target.flatMap { publications[$0]?.use?.isReadOnly } == true
        }
        steps.insert((.stage, target), at: use.isReadOnly ? steps.endIndex : reader ?? steps.endIndex)
      } else if publication.presence != .present {
        steps.append((.publish(target), target))
      } else {
        if driver.expands(use) { upkeep.append((.expand, target)) }
        if spec.requiresRepublish == true { upkeep.append((.publish(target), target)) }
      }
    }
    let isUnused =
      PlantedVolumeBug.unstagesPublishedVolume.isPlanted ? all.allSatisfy(\.value.isReleased) : all.isEmpty
    if isUnused, stage != .absent { steps.append((.unstage, nil)) }
    return steps + upkeep
  }

  mutating func begin(_ step: Step, for target: Target?) -> VolumeCall {
    precondition(inFlight == nil, "a volume has one call at a time")
    let publication = target.flatMap { publications[$0] }
    let staged = stage == .absent ? nil : record
    let call: VolumeCall
    switch (step, publication, publication?.use) {
    case (.stage, _, let use?):
      record = staged ?? use.record
      call = VolumeCall(action: .stage(use), record: record, staged: record, prior: stage)
      (stage, retries[.unstage]) = (.uncertain, nil)
    case (.publish(let target), let publication?, let use?):
      call = VolumeCall(
        action: .publish(use), record: use.record, staged: staged, prior: publication.presence)
      if publication.presence == .absent { publications[target]?.presence = .uncertain }
    case (.expand, _, let use?):
      call = VolumeCall(action: .expand(use), record: use.record, staged: staged, prior: .present)
    case (.unpublish(let target), let publication?, _):
      call = VolumeCall(
        action: .unpublish(podUID: target.podUID), record: publication.record, staged: staged,
        prior: publication.presence)
      publications[target]?.presence = .uncertain
    case (.unstage, _, _):
      call = VolumeCall(action: .unstage, record: record, staged: record, prior: stage)
      (stage, retries[.stage]) = (.uncertain, nil)
    default: preconditionFailure("a step without its publication")
    }
    inFlight = (step, call)
    return call
  }

  mutating func finish(_ failure: VolumeCall.Failure?, at now: Duration) {
    guard let (step, call) = inFlight.take() else { preconditionFailure("a result without a call") }
    var retry = Retry()
    if let failure {
      retry.failures = (retries[step]?.failures ?? 0) + 1
      retry.time = now + Self.backoff.delay(afterFailures: retry.failures)
      retry.message = call.describe(failure)
    }
    retries[step] = retry
    switch (step, failure) {
    case (.stage, nil): stage = .present
    case (.stage, let failure?): if call.leavesNothing(after: failure) { stage = .absent }
    case (.publish(let target), nil):
      publications[target]?.presence = .present
      retries[step]?.time = now + Self.republishPeriod
      if call.prior != .present { retries[.expand] = nil }
    case (.publish(let target), let failure?):
      if call.leavesNothing(after: failure) { publications[target]?.presence = .absent }
    case (.expand, _):
      retry.time = max(retry.time, now + expansionPeriod)
      retries[step] = retry
      for (target, publication) in publications where publication.presence == .present {
        publications[target]?.isSizeChecked = true
      }
    case (.unpublish(let target), nil):
      publications[target]?.presence = .absent
      (retries[.publish(target)], retries[step]) = (nil, nil)
    case (.unstage, nil): stage = .absent
    case (.unpublish, _?), (.unstage, _?): break
    }
    dropReleased()
  }

  mutating func dropReleased() {
    for (target, publication) in publications where publication.isReleased && publication.presence == .absent
    {
      (publications[target], retries[.publish(target)], retries[.unpublish(target)]) = (nil, nil, nil)
    }
  }
}
