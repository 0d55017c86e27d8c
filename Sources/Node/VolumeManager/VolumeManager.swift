internal import KubeObject
package import KubeTypes
internal import PlantedBugs

/// Decides how the volumes of one node are staged, published and taken down, without I/O. The host gives it what pods
/// want and what it observes, calls `plan` after each change, and reports the result of each call.
///
/// A volume for one node is never mounted on two because of two rules. It is mounted only when the Node shows it both
/// in `volumesInUse` and in `volumesAttached`. And it is among `heldVolumes`, which keep it in `volumesInUse` and so
/// attached, from its first request until it is known to be unstaged.
package struct VolumeManager: Sendable {
  package struct Plan: Sendable {
    package var calls: [VolumeCall] = []
    /// The uptime at which to plan again.
    package var wakeTime: Duration?
  }

  /// A pod decides how many inline volumes it has.
  static let maxCallsPerPod = 8

  private var volumes: [String: ManagedVolume] = [:]
  private var drivers: [String: VolumeDriver] = [:]
  private var attached: Set<String> = []
  /// The pod of each call in flight, by the volume's unique name.
  private var callers: [String: String] = [:]

  /// Takes the records on the disk. Nobody knows how far their calls came, or whether the machine has restarted.
  package init(found: [FoundVolume]) {
    let presence: VolumePresence = PlantedVolumeBug.trustsRecords.isPlanted ? .present : .uncertain
    for item in found {
      var volume = volumes[item.record.uniqueName] ?? ManagedVolume(item.record)
      if let uid = item.podUID {
        volume.publications[.init(podUID: uid, name: item.record.name)] = .init(
          record: item.record, presence: presence)
      } else {
        (volume.record, volume.stage) = (item.record, presence)
      }
      volumes[item.record.uniqueName] = volume
    }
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
    volumes[name] = volume
  }

  package mutating func release(podUID: String) {
    for (name, volume) in volumes {
      for target in volume.publications.keys where target.podUID == podUID {
        volumes[name]?.publications[target]?.isReleased = true
        volumes[name]?.dropReleased()
      }
      if volumes[name]?.isGone == true { volumes[name] = nil }
    }
  }

  /// Nil if it has left. One that arrives need not sit out the back-off of its predecessor's failures.
  package mutating func observe(driver name: String, _ driver: VolumeDriver?) {
    if drivers[name] == nil {
      for (key, volume) in volumes where volume.record.driver == name { volumes[key]?.retries = [:] }
    }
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
    attached = listed.intersection(node?.status.volumesInUse ?? [])
  }

  package mutating func finish(_ call: VolumeCall, _ failure: VolumeCall.Failure?, at now: Duration) {
    let name = call.record.uniqueName
    callers[name] = nil
    volumes[name]?.finish(failure, at: now)
    if volumes[name]?.isGone == true { volumes[name] = nil }
  }

  // MARK: Outputs

  package mutating func plan(at now: Duration) -> Plan {
    var plan = Plan()
    var load = Dictionary(callers.values.map { ($0, 1) }, uniquingKeysWith: +)
    for name in volumes.keys.sorted() {
      guard var volume = volumes[name], volume.inFlight == nil, let driver = driver(of: volume.record) else {
        continue
      }
      for (step, target) in volume.steps(driver, isAttached: isAttached(volume.record, driver)) {
        if let time = volume.retries[step]?.time, time > now {
          plan.wakeTime = min(plan.wakeTime ?? time, time)
          continue
        }
        if let uid = target?.podUID {
          guard load[uid, default: 0] < Self.maxCallsPerPod else { continue }
          load[uid, default: 0] += 1
          callers[name] = uid
        }
        plan.calls.append(volume.begin(step, for: target))
        volumes[name] = volume
        break
      }
    }
    return plan
  }

  /// The unique names of the volumes that must stay attached.
  package var heldVolumes: [String] {
    volumes.filter { _, volume in
      volume.record.isAttachable
        && !(PlantedVolumeBug.dropsStagedVolume.isPlanted && volume.publications.isEmpty)
    }.keys.sorted()
  }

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
    for (_, volume) in volumes.sorted(by: { $0.key < $1.key }) {
      for target in volume.publications.keys.sorted() where target.podUID == podUID {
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
    volumes.values.flatMap { $0.publications.filter { $0.key.podUID == uid }.values.map(\.record) }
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
    return volumes.contains {
      $0.value.publications[target]?.record.plugin == use.record.plugin && $0.key != name
    }
  }

  private static func target(of use: VolumeUse) -> ManagedVolume.Target {
    .init(podUID: use.pod.uid, name: use.record.name)
  }

  private static func absence(of record: VolumeRecord) -> String {
    "driver name \(record.driver) not found in the list of registered CSI drivers"
  }
}
