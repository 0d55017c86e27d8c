internal import ControllerRuntime
internal import HostNetworking
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension LocalPathProvisioner {
  private static let hostnameLabel = "kubernetes.io/hostname"

  func carryOut(_ step: VolumeStep, in context: ReconcileContext, _ plan: inout Plan) {
    let failed = LocalPathHelper.Job.create.failureReason
    switch step {
    case .refuse(let claim, let problem): plan.event(claim, .warning, reason: failed, message: problem)
    case .reschedule(let claim, let problem):
      plan.event(claim, .warning, reason: failed, message: problem)
      plan.send(Self.rescheduling(of: claim))
    case .create(let helper, let claim, let storageClass, let hostname):
      switch run(helper, for: claim, in: context, &plan) {
      case .waiting: break
      case .retrying: plan.send(Self.rescheduling(of: claim))
      case .succeeded:
        let message = "Successfully provisioned volume \(helper.volumeName)"
        plan.send(
          .create(Self.volume(for: claim, storageClass, madeBy: helper, hostname: hostname)),
          onSuccess: SuccessEvent(claim, reason: "ProvisioningSucceeded", message: message),
          onFailure: FailureEvent(claim, reason: failed))
      }
    case .retain(let volume): plan.send(all: [Self.finalizer.removal(from: volume)])
    case .refuseDeletion(let volume):
      plan.event(
        volume, .warning, reason: LocalPathHelper.Job.delete.failureReason,
        message:
          "the volume was not created by this provisioner. Set its reclaim policy to Retain and delete it")
    case .delete(let helper, let volume): delete(volume, with: helper, in: context, &plan)
    }
  }

  // MARK: Creating

  func provisioningStep(of claim: PersistentVolumeClaim, as volumeName: String, in cache: Cache)
    -> VolumeStep?
  {
    guard let storageClass = cache.get(StorageClass.self, name: claim.className),
      storageClass.provisioner == Self.provisioner
    else { return nil }
    if let problem = Self.problem(with: claim, storageClass) { return .refuse(claim, problem: problem) }
    guard let nodeName = claim.selectedNode else { return nil }
    guard let node = cache.get(Node.self, name: nodeName), let hostname = node.labels[Self.hostnameLabel]
    else {
      return .reschedule(
        claim, problem: "node \(nodeName) does not exist or lacks the label \(Self.hostnameLabel)")
    }
    let helper = LocalPathHelper(
      job: .create, claimNamespace: claim.namespace, volumeName: volumeName, nodeName: nodeName,
      parent: settings.localPathDirectory)
    // Otherwise the claims in the queue of a dead node would time out one after another.
    if cache.get(Pod.self, helper.key) == nil, node.isUnreachable {
      return .reschedule(claim, problem: "node \(nodeName) is unreachable")
    }
    return .create(helper, claim, storageClass, hostname: hostname)
  }

  /// Without the annotation, the scheduler chooses again.
  private static func rescheduling(of claim: PersistentVolumeClaim) -> APIRequest {
    .update(claim.with { $0.metadata.annotations[VolumeAnnotation.selectedNode] = nil })
  }

  private static func problem(with claim: PersistentVolumeClaim, _ storageClass: StorageClass) -> String? {
    let spec = claim.spec
    if !storageClass.delaysBinding {
      return "the class \(storageClass.name) must have the volumeBindingMode WaitForFirstConsumer"
    }
    if !storageClass.mountOptions.isEmpty || !storageClass.parameters.isEmpty {
      return "the class \(storageClass.name) must have no mountOptions and no parameters"
    }
    if spec.accessModes.contains(where: { $0 != "ReadWriteOnce" && $0 != "ReadWriteOncePod" }) {
      return "a local path is on one node: use the access mode ReadWriteOnce or ReadWriteOncePod"
    }
    if spec.volumeMode == "Block" { return "a local path is a directory: use the volumeMode Filesystem" }
    if spec.selector != nil || spec.dataSource != nil || spec.dataSourceRef != nil {
      return "a claim of a local path must have no selector and no data source"
    }
    return nil
  }

  private static func volume(
    for claim: PersistentVolumeClaim, _ storageClass: StorageClass, madeBy helper: LocalPathHelper,
    hostname: String
  ) -> PersistentVolume {
    var requirement = NodeSelectorRequirement()
    requirement.key = hostnameLabel
    requirement.operator = "In"
    requirement.values = [hostname]
    let term = NodeSelectorTerm.with { $0.matchExpressions = [requirement] }
    let selector = NodeSelector.with { $0.nodeSelectorTerms = [term] }

    var volume = PersistentVolume()
    volume.metadata.name = helper.volumeName
    volume.metadata.annotations = [
      VolumeAnnotation.provisionedBy: provisioner, nodeAnnotation: helper.nodeName,
    ]
    volume.metadata.finalizers = [finalizer.name]
    volume.spec.capacity = ["storage": claim.requestedStorage]
    volume.spec.accessModes = claim.spec.accessModes
    volume.spec.storageClassName = storageClass.name
    volume.spec.persistentVolumeReclaimPolicy = storageClass.reclaimPolicy ?? "Delete"
    volume.spec.local = LocalVolumeSource.with { $0.path = "\(helper.parent)/\(helper.volumeName)" }
    volume.spec.nodeAffinity = VolumeNodeAffinity.with { $0.required = selector }
    return volume.bound(to: claim)
  }

  // MARK: Deleting

  static func reclaimStep(of volume: PersistentVolume) -> VolumeStep? {
    let isHeld = finalizer.holds(volume)
    guard volume.spec.persistentVolumeReclaimPolicy == "Delete", volume.spec.claimRef != nil else {
      return isHeld ? .retain(volume) : nil
    }
    guard volume.status.phase == VolumePhase.released, isHeld || !volume.isDeleting else { return nil }
    return deletionHelper(for: volume).map { .delete($0, volume) } ?? .refuseDeletion(volume)
  }

  private func delete(
    _ volume: PersistentVolume, with helper: LocalPathHelper, in context: ReconcileContext, _ plan: inout Plan
  ) {
    if context.cache.get(Node.self, name: helper.nodeName) == nil {
      plan.log("deleting volume \(volume.name) without its data, because node \(helper.nodeName) is gone")
    } else if run(helper, for: volume, in: context, &plan) != .succeeded {
      return
    }
    if Self.finalizer.holds(volume) {
      plan.send(all: [Self.finalizer.removal(from: volume)])
    } else {
      plan.send(.delete(volume, ifUnchanged: true), ignoring: { $0.code == 404 })
    }
  }

  /// Nil unless the path is a directory with the name of a provisioned volume. Its parent is not compared with the
  /// setting, which may have changed.
  private static func deletionHelper(for volume: PersistentVolume) -> LocalPathHelper? {
    let (name, path) = (volume.name, volume.spec.local?.path ?? "")
    guard name.hasPrefix("pvc-"), path.hasSuffix("/" + name), path.count > name.count + 1,
      let node = volume.annotations[nodeAnnotation]
    else { return nil }
    return LocalPathHelper(
      job: .delete, claimNamespace: volume.spec.claimRef?.namespace ?? "", volumeName: name, nodeName: node,
      parent: String(path.dropLast(name.count + 1)))
  }
}
