internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Gives each claim of the class `local-path` a directory on the node of its first pod, and deletes that directory
/// when the volume is released. A key is the name of a volume, which need not exist yet, or stands for the class
/// or for the queue of a node.
struct LocalPathProvisioner: Reconciler {
  static let provisioner = WellKnownKey.localPathProvisioner
  static let nodeAnnotation = "tern.dev/local-path-node"
  /// Keeps a volume that is deleted before its claim until its data is gone (KEP-2644).
  static let finalizer = ProtectionFinalizer(name: "external-provisioner.volume.kubernetes.io/finalizer")
  private static let classKey = ObjectKey(namespace: "class", name: "local-path")
  static let retrySeconds: Int64 = 10
  private static let creationTimeoutSeconds: Int64 = 120

  let name = "local-path-provisioner-controller"
  let serviceAccount = "local-path-provisioner"
  let eventSource = Self.provisioner
  let settings: StorageControllerSet.Settings
  /// By node. None is empty.
  var queues: [String: HelperQueue] = [:]

  init(_ settings: StorageControllerSet.Settings) { self.settings = settings }

  func register(_ watches: inout Watches) {
    watches.start(Self.classKey)
    watches.index(.localPathClaims)
    watches.watch(PersistentVolumeClaim.self) { old, new, _ in
      [old, new].compactMap { $0?.localPathVolumeName }.map { ObjectKey(name: $0) }
    }
    watches.watch(PersistentVolume.self) { old, new, _ in
      [old, new].compactMap { $0?.isLocalPath == true ? $0?.key : nil }
    }
    watches.watch(Pod.self) { old, new, _ in
      guard let pod = new ?? old, pod.namespace == LocalPathPod.namespace else { return [] }
      return pod.labels[LocalPathPod.label].map {
        [ObjectKey(name: $0), Self.queueKey(pod.spec.nodeName)]
      } ?? []
    }
    watches.watch(StorageClass.self) { _, _, cache in [Self.classKey] + Self.waitingKeys(in: cache) }
    watches.watch(Node.self) { _, new, cache in
      guard new == nil else { return [] }
      return Self.waitingKeys(in: cache) + cache.list(PersistentVolume.self).filter(\.isLocalPath).map(\.key)
    }
  }

  private static func waitingKeys(in cache: Cache) -> [ObjectKey] {
    cache.list(PersistentVolumeClaim.self).compactMap(\.localPathVolumeName).map { ObjectKey(name: $0) }
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    guard key != Self.classKey else { return Self.planClass(in: context.cache) }
    guard key != Self.queueKey(key.name) else { return startHelpers(on: key.name, in: context) }
    var plan = Plan()
    let step = nextStep(of: key.name, in: context.cache)
    if let step { carryOut(step, in: context, &plan) }
    let helper = step?.helper
    if let helper, context.cache.get(Pod.self, helper.key) == nil {
      queues[helper.nodeName, default: HelperQueue()].add(key.name, of: helper.claimNamespace)
      plan.enqueue(Self.queueKey(helper.nodeName))
    }
    for job in LocalPathHelper.Job.allCases {
      guard let pod = context.cache.get(Pod.self, LocalPathHelper.key(job, volumeName: key.name)),
        !pod.isDeleting,
        helper?.job != job || helper?.nodeName != pod.spec.nodeName
      else { continue }
      Self.delete(pod, doing: job, &plan)
    }
    return plan
  }

  /// Nil if the volume needs nothing now.
  func nextStep(of volumeName: String, in cache: Cache) -> VolumeStep? {
    if let volume = cache.get(PersistentVolume.self, name: volumeName) {
      return volume.isLocalPath ? Self.reclaimStep(of: volume) : nil
    }
    guard let claim = cache.list(.localPathClaims, volumeName).first else { return nil }
    return provisioningStep(of: claim, as: volumeName, in: cache)
  }

  /// A class that exists is left as it is, so an administrator can make another one the default.
  private static func planClass(in cache: Cache) -> Plan {
    var plan = Plan()
    guard cache.get(StorageClass.self, name: classKey.name) == nil else { return plan }
    var storageClass = StorageClass()
    storageClass.metadata.name = classKey.name
    if !cache.list(StorageClass.self).contains(where: \.isDefault) {
      storageClass.metadata.annotations = ["storageclass.kubernetes.io/is-default-class": "true"]
    }
    storageClass.provisioner = provisioner
    storageClass.reclaimPolicy = "Delete"
    storageClass.volumeBindingMode = "WaitForFirstConsumer"
    plan.send(.create(storageClass))
    return plan
  }

  // MARK: Helper pods

  enum Progress {
    case waiting, succeeded
    /// The pod has failed or timed out. It is being deleted, and another will follow.
    case retrying
  }

  /// Follows the helper's pod. Its failure is reported as an event of the subject.
  func run(
    _ helper: LocalPathHelper, for subject: some ResourceView, in context: ReconcileContext,
    _ plan: inout Plan
  ) -> Progress {
    guard let pod = context.cache.get(Pod.self, helper.key) else { return .waiting }
    let failureReason = helper.job.failureReason
    guard pod.spec.nodeName == helper.nodeName, !pod.isDeleting else { return .waiting }
    guard pod.status.phase != .succeeded else { return .succeeded }
    let hasFailed = pod.status.phase == .failed
    // A deletion may take any time, and no other node could do it.
    guard hasFailed || helper.job == .create else { return .waiting }
    let age = context.now.seconds - (pod.metadata.creationTimestamp ?? context.now).seconds
    let limit = hasFailed ? Self.retrySeconds : Self.creationTimeoutSeconds
    if hasFailed {
      plan.event(subject, .warning, reason: failureReason, message: LocalPathHelper.failure(of: pod))
    } else if age >= limit {
      plan.event(
        subject, .warning, reason: failureReason,
        message: "pod \(pod.key) did not finish within \(limit) s on node \(helper.nodeName)")
    }
    guard age >= limit else {
      plan.requeue(after: .seconds(limit - max(age, 0)))
      return .waiting
    }
    Self.delete(pod, doing: helper.job, &plan)
    return .retrying
  }

  /// A creation is harmless if it runs on. Waiting for a dead node would keep its name from the next helper.
  private static func delete(_ pod: Pod, doing job: LocalPathHelper.Job, _ plan: inout Plan) {
    plan.send(.delete(pod, gracePeriodSeconds: job == .create ? 0 : nil), ignoring: { $0.code == 404 })
  }
}

extension CacheIndex where Object == PersistentVolumeClaim {
  static let localPathClaims = Self("localPathVolume") {
    $0.localPathVolumeName.map { [$0] } ?? []
  }
}

extension PersistentVolumeClaim {
  /// Nil unless the claim waits for the local path provisioner.
  fileprivate var localPathVolumeName: String? {
    let isOurs = annotations[VolumeAnnotation.storageProvisioner] == LocalPathProvisioner.provisioner
    return isOurs && spec.volumeName.isEmpty && !isDeleting ? "pvc-\(uid)" : nil
  }
}

extension PersistentVolume {
  fileprivate var isLocalPath: Bool {
    annotations[VolumeAnnotation.provisionedBy] == LocalPathProvisioner.provisioner
  }
}
