import ControllerRuntime
import KubeClient
import KubeHelpers
import KubeObject
import KubeTypes
import ResourceClaims

/// A write to a ResourceClaim that can still take effect. It requires the version that the watch shows, so it is over
/// as soon as the watch shows another.
struct ClaimWrite: Sendable {
  var request: APIRequest
  /// What the write is for, or nil if it ends a reservation or the claim.
  var plan: PlannedClaim?
  var id: RequestID?
  var failures = 0
  /// The outcome of an earlier request is unknown, so a refusal of a later one proves nothing.
  var isInDoubt = false

  var isCreation: Bool { if case .create = request.verb { true } else { false } }
}

/// Gets the ResourceClaims of an assumed pod allocated and reserved before the pod is bound.
///
/// The API server does not compare the allocations of different claims, so the scheduler alone keeps a device from being
/// given twice. A chosen device stays assumed while its pod waits, and also while a write of it can take effect. For
/// example, a write times out and then its pod is deleted. The write is still repeated until the claim changes, and only
/// then does the claim say whether the device is free.
extension Scheduler {
  mutating func applyDevices(_ object: PackedObject?, key: ObjectKey, from feed: Feed) {
    switch feed {
    case .resourceClaims: return setResourceClaim(key, to: object.map(ResourceClaim.init))
    case .deviceClasses:
      // To a pod that lacks an extended resource, that is as if the nodes had changed.
      if cluster.devices.setClass(key.name, to: object.map(DeviceClass.init)) { queue.wake(after: .node) }
    case .deviceTaintRules:
      guard cluster.devices.inventory.setRule(key.name, to: object.map(DeviceTaintRule.init)) else { return }
    case .resourceSlices:
      let skipped = cluster.devices.inventory.setSlice(key.name, to: object.map(ResourceSlice.init))
      if skipped > 0 {
        let reason =
          "they need partitioning or binding conditions; turn that off in the driver, or run kube-scheduler"
        emit(
          .log(.warning, "\(skipped) devices of ResourceSlice \(key.name) will not be allocated: \(reason)"))
      }
    default: preconditionFailure("\(feed) are not about devices")
    }
    queue.wake(after: .devices)
  }

  mutating func noteDeviceSync() {
    guard unansweredClaimBarriers == 0, Feed.devices.allSatisfy({ versions[$0.rawValue] != nil }) else {
      return
    }
    if !exchange(&cluster.devices.isSynced, with: true) { queue.wake(after: .devices) }
  }

  private mutating func setResourceClaim(_ key: ObjectKey, to claim: ResourceClaim?) {
    let old = cluster.devices.inventory.claims[key]
    cluster.devices.setClaim(key, to: claim)
    // An annotation or a driver's status helps no pod, and must not repeat the searches that have failed.
    let isSameClaim = old?.uid == claim?.uid && old?.controller?.uid == claim?.controller?.uid
    let (before, after) = (old?.status, claim?.status)
    if claimWrites[key] != nil {
      endClaimWrite(key)
    } else if !isSameClaim || before?.allocation != after?.allocation
      || before?.reservedFor != after?.reservedFor
    {
      queue.wake(after: .devices)
    }
    for pod in claimWaiters[key]?.sorted() ?? [] { checkClaims(of: pod) }
  }

  // MARK: Pods

  mutating func bindClaims(of key: ObjectKey, _ wait: PendingPod.ClaimWait) {
    pending[key]?.state = .bindingClaims(wait)
    for claim in wait.claims {
      cluster.devices.assume(claim, sign: 1)
      claimWaiters[claim.key, default: []].insert(key)
    }
    checkClaims(of: key)
  }

  /// Sends the next write for each of the pod's claims, and goes on with the pod once the watch shows them all reserved.
  mutating func checkClaims(of key: ObjectKey) {
    guard let pod = pending[key], case .bindingClaims(let wait) = pod.state else { return }
    guard cluster.nodes.slot(ofNode: wait.node) != nil else {
      return abandonClaims(of: key, because: "node \"\(wait.node)\" was deleted")
    }
    var isDone = true
    for plan in wait.claims {
      if let extended = plan.extended, plan.isNew, cluster.devices.inventory.claims[plan.key] == nil {
        isDone = false
        beginClaimWrite(.create(extended.claim), for: plan)
        continue
      }
      guard var claim = cluster.devices.inventory.claims[plan.key], plan.isFor(claim), !claim.isDeleting
      else {
        return abandonClaims(of: key, because: "claim \(plan.key) got deleted in the meantime")
      }
      guard claim.status.allocation.map(plan.isMet) ?? plan.isNew else {
        return abandonClaims(of: key, because: "the allocation of claim \(plan.key) changed in the meantime")
      }
      if areReserved([plan], for: pod) { continue }
      isDone = false
      guard claimWrites[plan.key] == nil else { continue }
      guard claim.canBeReserved else {
        return abandonClaims(of: key, because: "claim \(plan.key) has too many consumers")
      }
      if claim.status.allocation == nil, !claim.hasFinalizer {
        claim.metadata.finalizers.append(ResourceClaim.finalizer)
        beginClaimWrite(.update(claim), for: plan)
      } else {
        claim.status.allocation =
          claim.status.allocation ?? plan.allocation.with { $0.allocationTimestamp = time.now }
        beginClaimWrite(.updateStatus(claim.reserved(for: pod.request.info.reference)), for: plan)
      }
    }
    guard isDone else { return }
    // The kubelet and the node's permissions go by the status that the pod has when it is bound.
    guard wait.claims.extendedStatus == pod.status.observed.extendedClaim else {
      var report = pod.status.latest
      report.extendedClaim = wait.claims.extendedStatus
      pending[key]?.status.desired = report
      return writeStatus(key)
    }
    guard !wait.hasVolumesToBind else {
      // Other pods may have taken the volumes by now, so a new attempt chooses them for the node that has the devices.
      forgetAssumption(key)
      setNomination(of: key, to: wait.node)
      return queue.add(key, priority: pod.priority)
    }
    stopWaitingForClaims(pod)
    pending[key]?.status.desired = nil
    bind(key, to: wait.node)
  }

  /// Whether the pod can be bound without a write to any of these claims.
  func areReserved(_ claims: [PlannedClaim], for pod: PendingPod) -> Bool {
    claims.allSatisfy {
      // A reservation does not count while a write that ends one can still take effect.
      cluster.devices.inventory.claims[$0.key]?.isReserved(for: pod.uid) == true
        && claimWrites[$0.key].map { $0.plan != nil } != false
    }
  }

  mutating func stopWaitingForClaims(_ pod: PendingPod) {
    guard case .bindingClaims(let wait) = pod.state else { return }
    for claim in wait.claims {
      cluster.devices.assume(claim, sign: -1)
      claimWaiters.remove(pod.key, at: claim.key)
    }
    queue.wake(after: .devices)
  }

  /// Ends the reservations of an earlier attempt, as kube-scheduler's Unreserve does. Otherwise a pod that fits no node
  /// would keep its claims from being moved or deleted.
  mutating func unreserveClaims(of pod: PendingPod) {
    for key in pod.request.resourceClaims.compactMap(\.key) {
      guard var claim = cluster.devices.inventory.claims[key], claim.isReserved(for: pod.uid) else {
        continue
      }
      claim.status.reservedFor.removeAll { $0.uid == pod.uid }
      beginClaimWrite(.updateStatus(claim), for: nil)
    }
  }

  /// Takes the next step in removing the claims that earlier attempts have made for the pod's extended resources: first
  /// their devices are freed, and then they are deleted. The claim controller removes the finalizer.
  mutating func discardExtendedClaims(of pod: PendingPod) {
    guard !pod.request.extendedRequests.isEmpty, cluster.devices.isSynced else { return }
    for var claim in cluster.devices.extendedClaims(of: pod.request.info) {
      if claim.isReserved(for: pod.uid) {
        claim.status.reservedFor.removeAll { $0.uid == pod.uid }
        if claim.status.reservedFor.isEmpty { claim.status = ResourceClaimStatus() }
        beginClaimWrite(.updateStatus(claim), for: nil)
      } else if !claim.isDeleting {
        beginClaimWrite(.delete(claim, ifUnchanged: true), for: nil)
      }
    }
  }

  private static let preBindFailure = "running PreBind plugin \"DynamicResources\": "

  private mutating func abandonClaims(of key: ObjectKey, because problem: String) {
    abandonAttempt(key, because: Self.preBindFailure + problem)
  }

  // MARK: Writes

  /// Does nothing while the claim has another write, whose end wakes the pods that wait.
  mutating func beginClaimWrite(_ request: APIRequest, for plan: PlannedClaim?) {
    let key = plan?.key ?? request.key
    guard claimWrites[key] == nil else { return }
    cluster.devices.assume(plan, sign: 1)
    claimWrites[key] = ClaimWrite(request: request, plan: plan)
    sendClaimWrite(key)
  }

  mutating func sendClaimWrite(_ key: ObjectKey) {
    guard let write = claimWrites[key] else { preconditionFailure("a claim has no write to send") }
    let id = send(write.request, for: .writeClaim(key))
    claimWrites[key]?.id = id
    claimResends[key] = nil
  }

  mutating func finishClaimWrite(_ key: ObjectKey, _ id: RequestID, _ response: APIResponse) {
    guard var write = claimWrites[key], write.id == id else { return }
    let problem: String
    var isRefused = true
    switch response {
    case .success where write.isCreation:
      // A watch that lists again never shows a claim that was deleted meanwhile.
      claimResends[key] = time.uptime + .seconds(30)
      return
    case .failure(let failure) where write.isCreation:
      // A new claim has no devices, so it does no harm if it appears after all.
      problem = "cannot create claim \(key) for extended resources: \(failure.message)"
      isRefused = !(failure.isAlreadyExists || failure.isUnreachable || failure.code == 429)
    case .success(let claim):
      guard claim.resourceVersion == write.request.body?.resourceVersion else { return }
      problem = "an admission webhook or policy has undone the change of claim \(key)"
    case .failure(let failure):
      problem = "cannot write claim \(key): \(failure.message)"
      write.isInDoubt = write.isInDoubt || failure.isUnknownOutcome || failure.code >= 500
      // After a conflict or NotFound the watch is about to show why.
      isRefused = !(failure.isConflict || failure.isNotFound || failure.isUnreachable || failure.code == 429)
    }
    let waiters = claimWaiters[key]?.sorted() ?? []
    if isRefused, !write.isInDoubt, write.plan != nil {
      endClaimWrite(key)
      for pod in waiters { abandonClaims(of: pod, because: problem) }
      return
    }
    write.failures += 1
    claimWrites[key] = write
    claimResends[key] = resendTime(after: write.failures)
    guard write.failures == 5 else { return }
    emit(.log(.warning, problem))
    for pod in waiters {
      report(pod, reason: "SchedulerError", Self.preBindFailure + problem, nominatedNode: "")
    }
  }

  mutating func endClaimWrite(_ key: ObjectKey) {
    cluster.devices.assume(claimWrites.removeValue(forKey: key)?.plan, sign: -1)
    claimResends[key] = nil
    queue.wake(after: .devices)
  }
}
