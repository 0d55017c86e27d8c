internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension AttachDetachController {
  mutating func reconcile(_ volume: CSIVolume, in context: ReconcileContext) -> ReconcilePlan<Step> {
    let cache = context.cache
    var plan = ReconcilePlan<Step>()
    let uses = Dictionary(grouping: Self.uses(of: volume, in: cache)) { $0.pod.spec.nodeName }
    let attachments = attachments(of: volume, in: cache)

    var leaving: [VolumeAttachment] = []
    for attachment in attachments where !attachment.isDeleting {
      let isNeeded = uses[attachment.spec.nodeName] != nil
      if isReadyToDetach(attachment, of: volume, isNeeded: isNeeded, in: context, &plan) {
        leaving.append(attachment)
      }
    }
    guard leaving.isEmpty else {
      detaching.formUnion(leaving.map(\.name))
      let reads = leaving.map { APIRequest.get(Node.resource, ObjectKey(name: $0.spec.nodeName)) }
      plan.send(all: reads, despiteFailures: true)
      plan.resume(at: Step(attachments: leaving))
      return plan
    }
    attach(volume, for: uses, besides: attachments, in: context, &plan)
    return plan
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> ReconcilePlan<Step> {
    var plan = ReconcilePlan<Step>()
    guard let volume = CSIVolume(uniqueName: key.name) else { return plan }
    var deletions: [APIRequest] = []
    for (attachment, response) in zip(step.attachments, responses) {
      let time = context.uptime - (unneededSince[attachment.name] ?? context.uptime)
      let isSafe: Bool
      switch response {
      case .failure(let status): isSafe = status.code == 404
      case .success(let json):
        let node = Node(json)
        isSafe = !node.lists(volume) && mayDetach(volume, from: node, after: time, in: context.cache)
        if isSafe && node.status.volumesInUse.contains(volume.uniqueName) {
          plan.log(
            .warning, "detaching \(volume.uniqueName) from node \(node.name), which has not unmounted it")
        }
      }
      if isSafe { deletions.append(.delete(attachment)) }
    }
    plan.send(all: deletions, despiteFailures: true)
    if deletions.count < step.attachments.count { plan.requeue(after: .seconds(1)) }
    return plan
  }

  // MARK: What is and what should be

  private static func uses(of volume: CSIVolume, in cache: Cache) -> [Use] {
    guard cache.get(CSIDriver.self, name: volume.driver)?.spec.attachRequired != false else { return [] }
    return cache.list(volumesByUniqueName, volume.uniqueName).flatMap { persistent -> [Use] in
      guard let key = persistent.claimKey, let claim = cache.get(PersistentVolumeClaim.self, key),
        claim.uid == persistent.spec.claimRef?.uid, claim.spec.volumeName == persistent.name,
        claim.status.phase == ClaimPhase.bound
      else { return [] }
      return cache.pods(using: claim)
        .filter { !$0.spec.nodeName.isEmpty && !$0.hasReleasedVolumes }
        .map { Use(pod: $0, volume: persistent) }
    }
  }

  private func attachments(of volume: CSIVolume, in cache: Cache) -> [VolumeAttachment] {
    let existing = cache.keys(Self.volumesByUniqueName, volume.uniqueName).map(\.name)
    let deleted = deletedVolumes.filter { $0.value == volume }.keys.sorted()
    return (existing + deleted).flatMap { cache.list(Self.attachmentsByVolume, $0) }
      .filter { $0.name == volume.attachmentName(on: $0.spec.nodeName) }
  }

  // MARK: Detaching

  /// Keeps the time for which the attachment is unneeded, and has the node's status follow.
  private mutating func isReadyToDetach(
    _ attachment: VolumeAttachment, of volume: CSIVolume, isNeeded: Bool, in context: ReconcileContext,
    _ plan: inout ReconcilePlan<Step>
  ) -> Bool {
    let nodeKey = ObjectKey(name: attachment.spec.nodeName)
    // The runner has waited for the outcome of an earlier deletion, so that has failed.
    if detaching.remove(attachment.name) != nil { plan.enqueue(nodeKey) }
    guard !isNeeded else {
      if unneededSince.removeValue(forKey: attachment.name) != nil { plan.enqueue(nodeKey) }
      return false
    }
    let time = context.uptime - (unneededSince[attachment.name] ?? context.uptime)
    unneededSince[attachment.name] = context.uptime - time
    guard let node = context.cache.get(Node.self, nodeKey) else { return true }
    guard node.leavesAttachingToController else { return false }
    guard mayDetach(volume, from: node, after: time, in: context.cache) else {
      for timeout in [Self.attachTimeout, Self.unmountTimeout] where time < timeout {
        plan.requeue(after: timeout - time)
      }
      return false
    }
    if node.lists(volume) { plan.enqueue(nodeKey) }
    return !node.lists(volume)
  }

  // MARK: Attaching

  private mutating func attach(
    _ volume: CSIVolume, for uses: [String: [Use]], besides attachments: [VolumeAttachment],
    in context: ReconcileContext, _ plan: inout ReconcilePlan<Step>
  ) {
    let cache = context.cache
    let byNode = Dictionary(attachments.map { ($0.spec.nodeName, $0) }) { first, _ in first }
    var occupied = attachments.map(\.spec.nodeName)
    var creations: [APIRequest] = []
    var reported: [String: String] = [:]
    // Who has the volume, as it is told to the pods of each namespace.
    var descriptions: [String: String] = [:]
    let earlier = reports[volume] ?? [:]
    func report(_ use: Use, _ type: EventType, _ what: String, _ detail: String) {
      let message = "\(what) for volume \"\(use.volume.name)\" \(detail)"
      reported[use.pod.uid] = message
      // Success is news only to a pod that has waited for it.
      let previous = earlier[use.pod.uid]
      guard previous != message, type == .warning || previous != nil else { return }
      let reason = type == .warning ? "FailedAttachVolume" : "SuccessfulAttachVolume"
      plan.event(use.pod, type, reason: reason, message: message)
    }

    for (node, local) in uses.sorted(by: { $0.key < $1.key }) {
      guard let first = local.first, cache.get(Node.self, name: node)?.leavesAttachingToController == true
      else {
        continue
      }
      for use in local { reported[use.pod.uid] = "" }
      if let attachment = byNode[node] {
        if attachment.status.attached && !attachment.isDeleting {
          for use in local { report(use, .normal, "AttachVolume.Attach succeeded", "") }
        } else if let error = attachment.status.attachError {
          for use in local { report(use, .warning, "AttachVolume.Attach failed", ": \(error.message)") }
        } else if !attachment.isDeleting {
          let time = context.now.elapsed(since: attachment.metadata.creationTimestamp ?? context.now)
          guard time >= Self.attachTimeout else {
            plan.requeue(after: Self.attachTimeout - time)
            continue
          }
          let detail =
            ": timed out waiting for external-attacher of \(volume.driver) CSI driver. Look at its log"
          for use in local { report(use, .warning, "AttachVolume.Attach failed", detail) }
        }
      } else if occupied.isEmpty || first.volume.allowsSeveralNodes {
        occupied.append(node)
        descriptions = [:]
        creations.append(.create(Self.attachment(of: volume, first.volume, to: node)))
      } else {
        for use in local {
          let namespace = use.pod.namespace
          let description =
            descriptions[namespace]
            ?? Self.describe(occupied.flatMap { uses[$0] ?? [] }.map(\.pod), to: use.pod)
          descriptions[namespace] = description
          report(use, .warning, "Multi-Attach error", description)
        }
      }
    }
    reports[volume] = reported.isEmpty ? nil : reported
    plan.send(all: creations, despiteFailures: true)
  }

  private static func attachment(
    of volume: CSIVolume, _ persistent: PersistentVolume, to node: String
  ) -> VolumeAttachment {
    VolumeAttachment.with {
      $0.metadata.name = volume.attachmentName(on: node)
      $0.spec.attacher = volume.driver
      $0.spec.nodeName = node
      $0.spec.source.persistentVolumeName = persistent.name
    }
  }

  private static let maxNamedPods = 10

  /// Says who has the volume. Pods of other namespaces are only counted, as their names may be confidential.
  private static func describe(_ holders: [Pod], to pod: Pod) -> String {
    if holders.isEmpty {
      return "Volume is already exclusively attached to one node and can't be attached to another"
    }
    let names = holders.filter { $0.namespace == pod.namespace }.map(\.name)
    // Each waiting pod gets the message, and gets it again when it changes.
    let shown = names.prefix(maxNamedPods) + (names.count > maxNamedPods ? ["..."] : [])
    var parts = names.isEmpty ? [] : ["pod(s) " + shown.joined(separator: ", ")]
    if names.count < holders.count {
      parts.append("\(holders.count - names.count) pod(s) in different namespaces")
    }
    return "Volume is already used by " + parts.joined(separator: " and ")
  }
}

extension Node {
  fileprivate func lists(_ volume: CSIVolume) -> Bool {
    status.volumesAttached.contains { $0.name == volume.uniqueName }
  }
}

extension PersistentVolume {
  fileprivate var allowsSeveralNodes: Bool {
    let modes = spec.accessModes
    return modes.isEmpty || modes.contains("ReadWriteMany") || modes.contains("ReadOnlyMany")
  }
}
