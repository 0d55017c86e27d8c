internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension VolumeBinder {
  /// The ways in which a bound claim loses its volume.
  enum Loss {
    case referenceRemoved, volumeDeleted, misbound

    var reason: String { self == .misbound ? "ClaimMisbound" : "ClaimLost" }

    var message: String {
      switch self {
      case .referenceRemoved:
        "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!"
      case .volumeDeleted: "Bound claim has lost its PersistentVolume. Data on the volume is lost!"
      case .misbound: "Two claims are bound to the same volume, this one is bound incorrectly"
      }
    }
  }

  mutating func reconcile(_ claim: PersistentVolumeClaim, in cache: Cache) -> Plan {
    let annotations = claim.annotations
    let provisioner =
      annotations[VolumeAnnotation.storageProvisioner] ?? annotations[VolumeAnnotation.betaStorageProvisioner]
    if let provisioner, let annotated = claim.withMigrationAnnotation(for: provisioner) {
      return Self.plan(.update(annotated))
    }
    if annotations[VolumeAnnotation.bindCompleted] != nil {
      standingEvents.forget(claim.key)
      searches[claim.key] = nil
      return Self.check(bound: claim, in: cache)
    }
    return claim.spec.volumeName.isEmpty
      ? findVolume(for: claim, in: cache) : bindRequested(by: claim, in: cache)
  }

  static func plan(_ request: APIRequest, onSuccess: SuccessEvent? = nil) -> Plan {
    var plan = Plan()
    plan.send(request, onSuccess: onSuccess, ignoring: { $0.code == 404 })
    return plan
  }

  // MARK: Claims that wait

  private mutating func findVolume(for claim: PersistentVolumeClaim, in cache: Cache) -> Plan {
    let matcher = VolumeMatcher(claim)
    let reserved = cache.list(Self.volumesByClaim, claim.key.description)
    if let volume = matcher.bestVolume(among: reserved, on: nil, delaysBinding: true) {
      return Self.bind(volume, to: claim)
    }
    let storageClass = cache.get(StorageClass.self, name: claim.className)
    let delaysBinding = storageClass?.delaysBinding ?? false
    let finding = delaysBinding ? .nothing(isOutdated: false) : search(for: claim, matcher, in: cache)
    if case .volume(let name) = finding, let volume = cache.get(PersistentVolume.self, name: name) {
      pool.remove(volume)
      var plan = Plan()
      plan.send(.update(volume.bound(to: claim)))
      plan.resume(at: .take(volume))
      return plan
    }
    var plan = finding == .unfinished ? Plan() : wait(claim, storageClass, in: cache)
    // The claim goes on after the other namespaces have had their turns.
    if finding != .nothing(isOutdated: false) { plan.requeue(after: .zero) }
    return plan
  }

  /// One turn of a claim compares at most about so many of its access modes, selector keys and values with volumes.
  private static let comparisonsPerTurn = 2000

  private mutating func search(for claim: PersistentVolumeClaim, _ matcher: VolumeMatcher, in cache: Cache)
    -> VolumePool.Finding
  {
    let terms = claim.spec.selector.map { selector in
      selector.matchExpressions.reduce(selector.matchLabels.count) { $0 + 1 + $1.values.count }
    }
    let cost = 1 + claim.spec.accessModes.count + (terms ?? 0)
    let version = claim.resourceVersion
    var search =
      searches[claim.key].flatMap { $0.version == version ? $0.search : nil } ?? VolumePool.Search()
    let finding = pool.advance(
      &search, in: claim.className, atLeast: claim.requestedStorage,
      limit: max(Self.comparisonsPerTurn / cost, 1)
    ) { cache.get(PersistentVolume.self, name: $0).map(matcher.accepts(available:)) ?? false }
    if case .volume = finding { searches[claim.key] = nil } else { searches[claim.key] = (version, search) }
    return finding
  }

  /// Handles a claim that no volume fits.
  private mutating func wait(_ claim: PersistentVolumeClaim, _ storageClass: StorageClass?, in cache: Cache)
    -> Plan
  {
    if !claim.specifiesClass, let fallback = Self.defaultClass(in: cache) {
      return Self.plan(.update(claim.with { $0.spec.storageClassName = fallback.name }))
    }

    var plan = Self.keepPending(claim)
    if storageClass?.delaysBinding == true && claim.selectedNode == nil {
      reportWaitForConsumer(of: claim, in: cache, &plan)
    } else if claim.className.isEmpty {
      let message = "no persistent volumes available for this claim and no storage class is set"
      standingEvents.report(claim, .normal, reason: "FailedBinding", message: message, in: &plan)
    } else if settings.enableDynamicProvisioning {
      return provision(claim, storageClass)
    }
    return plan
  }

  /// Of several default classes, the newest counts.
  private static func defaultClass(in cache: Cache) -> StorageClass? {
    let epoch = Timestamp(seconds: 0)
    return cache.list(StorageClass.self).filter(\.isDefault).max { one, other in
      (one.metadata.creationTimestamp ?? epoch, other.name) < (
        other.metadata.creationTimestamp ?? epoch, one.name
      )
    }
  }

  private mutating func reportWaitForConsumer(
    of claim: PersistentVolumeClaim, in cache: Cache, _ plan: inout Plan
  ) {
    let pods = cache.list(.podsByClaim, claim.key.description)
      .filter { $0.spec.nodeName.isEmpty && !$0.hasReleasedVolumes }
    if pods.isEmpty {
      let message = "waiting for first consumer to be created before binding"
      standingEvents.report(claim, .normal, reason: "WaitForFirstConsumer", message: message, in: &plan)
    } else {
      let names = pods.prefix(20).map(\.name).joined(separator: ",")
      let message = "waiting for \(pods.count == 1 ? "pod" : "pods") \(names) to be scheduled"
      standingEvents.report(claim, .normal, reason: "WaitForPodScheduled", message: message, in: &plan)
    }
  }

  private mutating func provision(_ claim: PersistentVolumeClaim, _ storageClass: StorageClass?) -> Plan {
    var plan = Plan()
    guard let storageClass else {
      let message = "storageclass.storage.k8s.io \"\(claim.className)\" not found"
      standingEvents.report(claim, .warning, reason: "ProvisioningFailed", message: message, in: &plan)
      return plan
    }
    let provisioner = CSIMigration.driver(forPlugin: storageClass.provisioner) ?? storageClass.provisioner
    guard !provisioner.hasPrefix(Self.inTreePrefix) else {
      let message = "no volume plugin matched name: \(provisioner)"
      standingEvents.report(claim, .warning, reason: "ProvisioningFailed", message: message, in: &plan)
      return plan
    }
    if claim.annotations[VolumeAnnotation.storageProvisioner] != provisioner {
      var annotated = claim
      annotated.metadata.annotations[VolumeAnnotation.storageProvisioner] = provisioner
      annotated.metadata.annotations[VolumeAnnotation.betaStorageProvisioner] = provisioner
      let failure = FailureEvent(claim, reason: "ProvisioningFailed", prefix: "Error saving claim: ")
      plan.send(.update(annotated), onFailure: failure, ignoring: { $0.code == 404 })
    }
    let message = """
      Waiting for a volume to be created either by the external provisioner '\(provisioner)' or manually by the \
      system administrator. If volume creation is delayed, please verify that the provisioner is running and \
      correctly registered.
      """
    standingEvents.report(claim, .normal, reason: "ExternalProvisioning", message: message, in: &plan)
    return plan
  }

  /// Handles a claim whose user has named the volume.
  private mutating func bindRequested(by claim: PersistentVolumeClaim, in cache: Cache) -> Plan {
    var plan = Self.keepPending(claim)
    guard let volume = cache.get(PersistentVolume.self, name: claim.spec.volumeName) else { return plan }
    if volume.isBound(to: claim) { return Self.bind(volume, to: claim) }
    if volume.spec.claimRef != nil {
      let message = "volume \"\(volume.name)\" already bound to a different claim."
      standingEvents.report(claim, .warning, reason: "FailedBinding", message: message, in: &plan)
      return plan
    }
    guard let mismatch = VolumeMatcher(claim).mismatch(ofRequested: volume) else {
      return Self.bind(volume, to: claim)
    }
    let message = "Cannot bind to requested volume \"\(volume.name)\": \(mismatch)"
    standingEvents.report(claim, .warning, reason: "VolumeMismatch", message: message, in: &plan)
    return plan
  }

  private static func keepPending(_ claim: PersistentVolumeClaim) -> Plan {
    let pending = claim.withoutVolumeStatus(phase: ClaimPhase.pending)
    return pending.status == claim.status ? Plan() : plan(.updateStatus(pending))
  }

  // MARK: Claims that have a volume

  private static func check(bound claim: PersistentVolumeClaim, in cache: Cache) -> Plan {
    guard !claim.spec.volumeName.isEmpty else { return loss(of: claim, .referenceRemoved) }
    if let volume = cache.get(PersistentVolume.self, name: claim.spec.volumeName),
      volume.spec.claimRef.map({ $0.uid == claim.uid }) ?? true
    {
      return bind(volume, to: claim)
    }
    var plan = Plan()
    guard claim.status.phase != ClaimPhase.lost else { return plan }
    plan.send(.get(PersistentVolume.resource, ObjectKey(name: claim.spec.volumeName)))
    plan.resume(at: .confirmLoss(claim))
    return plan
  }

  static func loss(of claim: PersistentVolumeClaim, _ loss: Loss) -> Plan {
    guard claim.status.phase != ClaimPhase.lost else { return Plan() }
    return plan(
      .updateStatus(claim.withoutVolumeStatus(phase: ClaimPhase.lost)),
      onSuccess: SuccessEvent(claim, .warning, reason: loss.reason, message: loss.message))
  }

  /// Takes the next step of a binding. Its write queues the claim again.
  private static func bind(_ volume: PersistentVolume, to claim: PersistentVolumeClaim) -> Plan {
    guard volume.isBound(to: claim), volume.spec.claimRef?.uid == claim.uid else {
      return plan(.update(volume.bound(to: claim)))
    }
    var plan = Plan()
    if volume.status.phase != VolumePhase.bound {
      plan.send(.updateStatus(volume.with(phase: VolumePhase.bound)))
    }
    if claim.spec.volumeName != volume.name || claim.annotations[VolumeAnnotation.bindCompleted] == nil {
      var bound = claim
      if claim.spec.volumeName != volume.name {
        bound.spec.volumeName = volume.name
        bound.metadata.annotations[VolumeAnnotation.boundByController] = "yes"
      }
      bound.metadata.annotations[VolumeAnnotation.bindCompleted] = "yes"
      plan.send(.update(bound), ignoring: { $0.code == 404 })
    } else if claim.status.phase != ClaimPhase.bound || claim.status.accessModes != volume.spec.accessModes {
      plan.send(.updateStatus(claim.withStatus(boundTo: volume)), ignoring: { $0.code == 404 })
    }
    return plan
  }
}

extension PersistentVolumeClaim {
  fileprivate func withoutVolumeStatus(phase: String) -> Self {
    with {
      $0.status.phase = phase
      $0.status.accessModes = []
      $0.status.capacity = [:]
      $0.status.currentVolumeAttributesClassName = nil
    }
  }

  fileprivate func withStatus(boundTo volume: PersistentVolume) -> Self {
    var claim = self
    claim.status.phase = ClaimPhase.bound
    claim.status.accessModes = volume.spec.accessModes
    // From then on, capacity and attributes class are the resizer's to report.
    guard status.phase != ClaimPhase.bound else { return claim }
    claim.status.capacity = volume.spec.capacity
    if let size = volume.annotations[VolumeAnnotation.preResizeCapacity].flatMap({ Quantity($0) }) {
      claim.status.capacity["storage"] = size
    }
    if status.phase != ClaimPhase.lost {
      claim.status.currentVolumeAttributesClassName = volume.spec.volumeAttributesClassName
    }
    return claim
  }
}
