internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension ClaimManager {
  /// Events expire, so a warning is repeated for as long as its pod waits.
  private static let warningPeriod = Duration.seconds(300)

  package mutating func takeOutputs(at now: Duration) -> [Output] {
    isIdle = true
    for key in claims.keys.sorted() { unprepareIfUnused(key, at: now) }
    for uid in endedPods.subtracting(recordedPodUIDs).sorted() {
      endedPods.remove(uid)
      outputs.append(.podChanged(uid))
    }
    for uid in consumers.keys.sorted() {
      warn(uid, .prepare, of: read(forPod: uid, at: now) ?? prepare(forPod: uid, at: now), at: now)
    }
    warnings = warnings.filter { consumers[$0.key] != nil || endedPods.contains($0.key) }
    if savedRevision < revision, saves.begin(at: now) {
      savingRevision = revision
      outputs.append(.effect(.save(checkpoint)))
    }
    return exchange(&outputs, with: [])
  }

  private var checkpoint: ClaimCheckpoint {
    let records = claims.values.compactMap { claim -> ClaimRecord? in
      var record = claim.record
      record.podUIDs = record.podUIDs.filter { consumers[$0]?.isRecovering != true }
      return record.podUIDs.isEmpty ? nil : record
    }
    return ClaimCheckpoint(records: records.sorted { $0.key < $1.key })
  }

  /// Reads the pod's next claim, and joins all of them after the last. Returns what is in the way.
  private mutating func read(forPod uid: String, at now: Duration) -> String? {
    guard let consumer = consumers[uid], case .reading(let records) = consumer.stage else { return nil }
    if let reference = consumer.references.dropFirst(records.count).first {
      guard let key = reference.key else {
        return "the ResourceClaim for \(reference.entry) is not created yet"
      }
      if consumers[uid]?.reads.begin(at: now) == true { outputs.append(.effect(.fetch(key, podUID: uid))) }
      return consumer.reads.problem
    }
    if let obstacle = records.compactMap({ obstacle(to: $0, forPod: uid) }).first { return obstacle }
    for record in records {
      if claims[record.key] == nil { claims[record.key] = Claim(record: record) }
      change(record.key) { $0.podUIDs.insert(uid) }
    }
    consumers[uid]?.stage = .preparing
    return nil
  }

  private func obstacle(to wanted: ClaimRecord, forPod uid: String) -> String? {
    // A pod that joined now could not be deleted before the driver has come and unprepared the claim.
    if let driver = wanted.devices.keys.filter({ !drivers.contains($0) }).min() {
      return "DRA driver \(driver) is not registered"
    }
    guard let known = claims[wanted.key]?.record else { return nil }
    guard known.uid == wanted.uid else {
      return "old ResourceClaim with same name \(known.key.name) and different UID \(known.uid) still exists"
    }
    // After a forced deletion of its last pod, the claim may have been allocated again with other devices.
    guard known.podUIDs.contains(where: { $0 == uid || consumers[$0]?.isReserved == true }) else {
      return "ResourceClaim \(known.key.name) is still prepared for an earlier pod"
    }
    return nil
  }

  /// Returns what is in the way.
  private mutating func prepare(forPod uid: String, at now: Duration) -> String? {
    guard let consumer = consumers[uid], case .preparing = consumer.stage else { return nil }
    var (isReady, problem) = (true, String?.none)
    for key in consumer.references.compactMap(\.key) {
      guard let claim = claims[key] else { preconditionFailure("a claim is gone before its pod has ended") }
      if claim.revision > savedRevision {
        (isReady, problem) = (false, problem ?? saves.problem)
      } else if claim.nextDriver(for: .prepare) != nil {
        let failure = call(.prepare, for: claim, at: now)
        (isReady, problem) = (false, problem ?? failure)
      }
    }
    if isReady {
      consumers[uid]?.stage = .ready
      consumers[uid]?.isRecovering = false
      if consumer.isRecovering { revision += 1 }
      outputs.append(.podChanged(uid))
    }
    return problem
  }

  private mutating func unprepareIfUnused(_ key: ObjectKey, at now: Duration) {
    guard let claim = claims[key], !claim.record.podUIDs.isDisjoint(with: endedPods) else { return }
    let remaining = claim.record.podUIDs.subtracting(endedPods)
    if remaining.isEmpty, claim.nextDriver(for: .unprepare) != nil {
      let problem = call(.unprepare, for: claim, at: now)
      for uid in claim.record.podUIDs.sorted() { warn(uid, .unprepare, of: problem, at: now) }
    } else {
      change(key) { $0.podUIDs = remaining }
    }
  }

  /// Calls the next driver, unless the claim has to wait. Returns what is in the way.
  private mutating func call(_ operation: DriverCall.Operation, for claim: Claim, at now: Duration) -> String?
  {
    let key = claim.record.key
    guard let driver = claim.nextDriver(for: operation) else { return nil }
    guard drivers.contains(driver) else { return "DRA driver \(driver) is not registered" }
    if claims[key]?.calls.begin(at: now) == true {
      // A call that fails may have done part of its work.
      claims[key]?.completed[driver] = nil
      let call = DriverCall(driver: driver, operation: operation, claim: key, claimUID: claim.record.uid)
      outputs.append(.effect(.call(call)))
    }
    return claim.calls.problem
  }

  private mutating func warn(
    _ uid: String, _ operation: DriverCall.Operation, of problem: String?, at now: Duration
  ) {
    guard let problem else { return }
    if warnings[uid].map({ $0.expiry <= now }) ?? true {
      warnings[uid] = ([], now + Self.warningPeriod)
      outputs.append(.wake(at: now + Self.warningPeriod))
    }
    if warnings[uid]?.messages.insert(problem).inserted == true {
      outputs.append(.podWarned(uid, operation, message: problem))
    }
  }
}
