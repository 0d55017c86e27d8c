internal import KubeObject
package import KubeTypes
internal import PlantedBugs

/// Decides how the volumes of one node are staged, published and taken down, without I/O. The host gives it what pods
/// want and what it observes, calls `plan` after each change, and reports the result of each call.
///
/// A volume for one node is never mounted on two because of two rules. It is mounted only when the Node shows it both
/// in `volumesInUse` and in `volumesAttached`. And it is among `heldVolumes`, which keep it in `volumesInUse` and so
/// attached, from its first request until it is known to be unstaged.
///
/// Tenants decide how many volumes a node has. So a request, a release or a result costs only as much as its pod has
/// volumes and its volume has pods. `agreesWithFullScan` is the invariant of the indexes that make it so.
package struct VolumeManager: Sendable {
  package struct Plan: Sendable {
    package var calls: [VolumeCall] = []
    /// The uptime at which to plan again.
    package var wakeTime: Duration?
    /// The unique names that have joined (true) or left `heldVolumes` since the last plan, or since the start.
    package var holds: [String: Bool] = [:]
    /// The unique names that the plan has looked at. `progress(of:)` has not changed for others.
    package var volumes: Set<String> = []
    /// The UIDs for which `progress(ofReleasing:)` may have changed.
    package var pods: Set<String> = []
  }

  private var volumes: [String: ManagedVolume] = [:]
  private var drivers: [String: VolumeDriver] = [:]
  private var attached: Set<String> = []
  private var agenda = VolumeAgenda()
  /// The volumes with a publication for each pod.
  private var namesByPod: [String: Set<String>] = [:]
  /// `heldVolumes` as of the last plan.
  private var held: Set<String> = []
  /// The pods that were released, or whose call has ended or whose driver has changed, since the last plan.
  private var changedPods: Set<String> = []

  /// Takes the records on the disk. Nobody knows how far their calls came, or whether the machine has restarted.
  package init(found: [FoundVolume]) {
    let presence: VolumePresence = PlantedVolumeBug.trustsRecords.isPlanted ? .present : .uncertain
    for item in found {
      let name = item.record.uniqueName
      var volume = volumes[name] ?? ManagedVolume(item.record)
      if let uid = item.podUID {
        volume.publications[.init(podUID: uid, name: item.record.name)] = .init(
          record: item.record, presence: presence)
      } else {
        (volume.record, volume.stage) = (item.record, presence)
      }
      store(volume, as: name)
    }
    held = Set(heldVolumes)
  }

  // MARK: Inputs

  package mutating func request(_ use: VolumeUse) {
    let (name, target) = (use.record.uniqueName, Self.target(of: use))
    guard !isTakenByAnother(use) else { return }
    var volume = volumes[name] ?? ManagedVolume(use.record)
    var publication = volume.publications[target] ?? .init(record: use.record)
    if publication.isReleased { volume.retries[.publish(target)] = nil }
    (publication.use, publication.isReleased) = (use, false)
    volume.publications[target] = publication
    store(volume, as: name)
  }

  /// Takes the news that a mount which a call has made is gone, so that the call is made again.
  package mutating func noteLoss(of use: VolumeUse, stage: Bool, publication: Bool) {
    let (name, target) = (use.record.uniqueName, Self.target(of: use))
    guard var volume = volumes[name] else { return }
    if stage, volume.stage == .present { volume.stage = .uncertain }
    if publication, volume.publications[target]?.presence == .present {
      volume.publications[target]?.presence = .uncertain
      volume.retries[.publish(target)] = nil
    }
    store(volume, as: name)
  }

  package mutating func release(podUID: String) {
    for name in namesByPod[podUID] ?? [] {
      guard var volume = volumes[name] else { continue }
      for target in volume.targets(of: podUID) { volume.publications[target]?.isReleased = true }
      volume.dropReleased()
      store(volume, as: name)
    }
    changedPods.insert(podUID)
  }

  /// Nil if it has left. One that arrives need not sit out the back-off of its predecessor's failures.
  package mutating func observe(driver name: String, _ driver: VolumeDriver?) {
    for (key, volume) in volumes where volume.record.driver == name {
      if drivers[name] == nil { volumes[key]?.retries = [:] }
      agenda.noteChange(of: key)
    }
    changedPods.formUnion(namesByPod.keys)
    drivers[name] = driver
  }

  package mutating func observe(_ node: Node?) {
    let listed = Set(node?.status.volumesAttached.map(\.name) ?? [])
    // A volume that was detached by force has lost its stage, even if it comes back.
    for name in attached.subtracting(listed) {
      guard let volume = volumes[name], volume.stage == .present,
        driver(of: volume.record)?.needsAttachment(of: volume.record) == true
      else { continue }
      volumes[name]?.stage = .uncertain
    }
    let former = exchange(&attached, with: listed.intersection(node?.status.volumesInUse ?? []))
    for name in former.symmetricDifference(attached) { agenda.noteChange(of: name) }
  }

  package mutating func finish(_ call: VolumeCall, _ failure: VolumeCall.Failure?, at now: Duration) {
    let name = call.record.uniqueName
    if let uid = agenda.endCall(on: name) { changedPods.insert(uid) }
    guard var volume = volumes[name] else { return }
    volume.finish(failure, at: now)
    store(volume, as: name)
  }

  /// Each change of a volume's publications goes through here.
  private mutating func store(_ volume: ManagedVolume, as name: String) {
    let (old, new) = (volumes[name]?.podUIDs ?? [], volume.podUIDs)
    for uid in new.subtracting(old) { namesByPod[uid, default: []].insert(name) }
    for uid in old.subtracting(new) {
      namesByPod[uid]?.remove(name)
      if namesByPod[uid]?.isEmpty == true { namesByPod[uid] = nil }
    }
    volumes[name] = volume.isGone ? nil : volume
    agenda.noteChange(of: name)
  }

  // MARK: Outputs

  package mutating func plan(at now: Duration) -> Plan {
    var plan = Plan(pods: exchange(&changedPods, with: []))
    for name in agenda.takeDue(at: now) { examine(name, at: now, &plan) }
    for uid in plan.pods.sorted() {
      while let name = agenda.takeQueued(for: uid) { examine(name, at: now, &plan) }
    }
    for name in plan.volumes {
      let isHeld = volumes[name]?.isHeld ?? false
      if isHeld ? held.insert(name).inserted : held.remove(name) != nil { plan.holds[name] = isHeld }
    }
    plan.wakeTime = agenda.nextWakeTime
    return plan
  }

  /// Begins the volume's most urgent step that is due and whose pod has room, or notes what the volume waits for.
  private mutating func examine(_ name: String, at now: Duration, _ plan: inout Plan) {
    plan.volumes.insert(name)
    guard var volume = volumes[name], volume.inFlight == nil, let driver = driver(of: volume.record) else {
      return agenda.wake(name, at: nil)
    }
    var wakeTime: Duration?
    for (step, target) in volume.steps(driver, isAttached: isAttached(volume.record, driver)) {
      if let time = volume.retries[step]?.time, time > now {
        wakeTime = min(wakeTime ?? time, time)
        continue
      }
      if let uid = target?.podUID, !agenda.beginCall(on: name, for: uid) { continue }
      plan.calls.append(volume.begin(step, for: target))
      volumes[name] = volume
      return agenda.wake(name, at: nil)
    }
    agenda.wake(name, at: wakeTime)
  }

  /// The invariant after `plan(at: now)`: a look at every volume finds nothing that the indexes have missed. It is too
  /// slow for a real node, so the simulator and the tests check it.
  package func agreesWithFullScan(at now: Duration) -> Bool {
    var scan = self
    scan.agenda = agenda.restarted(with: volumes.keys)
    var index: [String: Set<String>] = [:]
    for (name, volume) in volumes {
      for uid in volume.podUIDs { index[uid, default: []].insert(name) }
    }
    let calls = scan.plan(at: now).calls
    return calls.isEmpty && agenda.covers(scan.agenda) && index == namesByPod && held == Set(heldVolumes)
  }

  /// The unique names of the volumes that must stay attached. `Plan.holds` has the changes.
  package var heldVolumes: [String] { volumes.filter(\.value.isHeld).keys.sorted() }

  /// The stages that no pod has, and that only a driver can undo that is not registered.
  package var strandedStages: [VolumeRecord] {
    volumes.values.filter { $0.publications.isEmpty && driver(of: $0.record) == nil }.map(\.record)
  }

  package func progress(of use: VolumeUse) -> VolumeProgress {
    let (record, target) = (use.record, Self.target(of: use))
    func failed(_ cause: String) -> VolumeProgress {
      .failed("MountVolume.SetUp failed for volume \"\(record.name)\" : \(cause)")
    }
    guard let volume = volumes[record.uniqueName], let publication = volume.publications[target] else {
      return failed("the pod has another volume of the same name")
    }
    guard let driver = driver(of: record) else { return failed(Self.absence(of: record)) }
    guard driver.spec != nil else { return .pending }
    if let obstacle = volume.obstacle(to: use, driver) { return failed(obstacle) }
    guard isAttached(record, driver) else { return .awaitsAttachment }
    guard publication.presence == .present else {
      let message = volume.retries[.stage]?.message ?? volume.retries[.publish(target)]?.message
      return message.map { .failed($0) } ?? .pending
    }
    return publication.isSizeChecked || !driver.expands(use) ? .done : .pending
  }

  /// A pod does not wait for the unstaging, which other pods may make needless.
  package func progress(ofReleasing podUID: String) -> VolumeProgress {
    var progress = VolumeProgress.done
    for name in (namesByPod[podUID] ?? []).sorted() {
      guard let volume = volumes[name] else { continue }
      for target in volume.targets(of: podUID) {
        guard driver(of: volume.record) != nil else {
          return .failed(
            "UnmountVolume.TearDown failed for volume \"\(target.name)\" : \(Self.absence(of: volume.record))"
          )
        }
        if let message = volume.retries[.unpublish(target)]?.message { return .failed(message) }
        progress = .pending
      }
    }
    return progress
  }

  package func needsOwnership(_ use: VolumeUse) -> Bool {
    driver(of: use.record)?.leavesOwnershipToKubelet(use) ?? false
  }

  package func records(ofPod uid: String) -> [VolumeRecord] {
    (namesByPod[uid] ?? []).compactMap { volumes[$0] }.flatMap { volume in
      volume.targets(of: uid).compactMap { volume.publications[$0]?.record }
    }
  }

  package func holds(_ record: VolumeRecord) -> Bool { volumes[record.uniqueName] != nil }

  /// For each volume, whether a pod wants it and whether it is mounted or may be.
  package var inventory: [(record: VolumeRecord, isDesired: Bool, isActual: Bool)] {
    volumes.values.map { volume in
      let publications = volume.publications.values
      return (
        volume.record, publications.contains { !$0.isReleased },
        volume.stage != .absent || publications.contains { $0.presence != .absent }
      )
    }
  }

  package func driver(of record: VolumeRecord) -> VolumeDriver? {
    record.plugin == .csi ? drivers[record.driver] : VolumeDriver(builtInFor: record)
  }

  private func isAttached(_ record: VolumeRecord, _ driver: VolumeDriver) -> Bool {
    !driver.needsAttachment(of: record) || attached.contains(record.uniqueName)
  }

  /// An inline volume can have the name of one of the pod's PersistentVolumes, and so the same directory.
  private func isTakenByAnother(_ use: VolumeUse) -> Bool {
    let (name, target) = (use.record.uniqueName, Self.target(of: use))
    return (namesByPod[target.podUID] ?? []).contains {
      volumes[$0]?.publications[target]?.record.plugin == use.record.plugin && $0 != name
    }
  }

  private static func target(of use: VolumeUse) -> ManagedVolume.Target {
    .init(podUID: use.pod.uid, name: use.record.name)
  }

  private static func absence(of record: VolumeRecord) -> String {
    "driver name \(record.driver) not found in the list of registered CSI drivers"
  }
}
