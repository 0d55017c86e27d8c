import KubeHelpers
import KubeObject
import KubeTypes

/// The volume plugins, prepared for one pod: VolumeRestrictions for claims, NodeVolumeLimits, VolumeBinding and
/// VolumeZone.
struct PodVolumes: Sendable {
  /// The claims with the access mode `ReadWriteOncePod` (KEP-2485).
  private var exclusiveClaims: [ObjectKey] = []
  private var limits: NodeVolumeLimits?
  /// The node affinity of each bound claim's volume, or nil if that does not exist.
  private var boundVolumes: [NodeMatcher?] = []
  /// The smallest comes first, so that it does not take a volume that a larger one needs.
  private var delayedClaims: [DelayedClaim] = []
  private var zones = VolumeZone()

  /// Returns nil for a pod without claims and disks.
  init?(_ pod: PodInfo, filters: PluginSet, in storage: StorageState) throws(PodProblem) {
    guard !pod.claims.isEmpty || !pod.footprint.value.disks.isEmpty else { return nil }
    if filters.contains(.nodeVolumeLimits) { limits = NodeVolumeLimits(pod, in: storage) }
    let claims = try Self.claims(of: pod, binds: filters.contains(.volumeBinding), in: storage)
    if filters.contains(.volumeRestrictions) {
      exclusiveClaims = claims.filter { $0.spec.accessModes.contains("ReadWriteOncePod") }.map(\.key)
    }
    if filters.contains(.volumeBinding) {
      for claim in claims { try addBinding(of: claim, in: storage) }
      delayedClaims.sort { $0.claim.requestedStorage < $1.claim.requestedStorage }
    }
    if filters.contains(.volumeZone) {
      for name in claims.map(\.spec.volumeName) where !name.isEmpty {
        guard let entry = storage.volumes[name] else {
          throw Self.problem("persistentvolume \"\(name)\" not found")
        }
        zones.add(entry.volume)
      }
    }
  }

  func filter(_ candidates: inout Candidates, in cluster: ClusterState) {
    if exclusiveClaims.contains(where: { cluster.claimUsers[$0] != nil }) {
      candidates.filter { _ in .claimInUse }
    }
    limits?.filter(&candidates, in: cluster)
    if !delayedClaims.isEmpty || boundVolumes.contains(where: { $0?.matchesEverything != true }) {
      candidates.filter { slot in cluster.nodes.infos[slot].map { assign(on: $0) { _, _ in } } ?? [] }
    }
    zones.filter(&candidates, in: cluster.nodes)
  }

  /// Returns the plan for a node that has passed the filter.
  func plan(on slot: NodeSlot, in cluster: ClusterState) -> VolumePlan {
    var plan = VolumePlan()
    guard let node = cluster.nodes.infos[slot] else { return plan }
    _ = assign(on: node) { claim, volume in
      if let volume { plan.bind(claim, to: volume) } else { plan.provision(claim, on: node.name) }
    }
    return plan
  }

  /// Finds an existing volume for each unbound claim, or else nil for one to be provisioned.
  private func assign(on node: NodeInfo, _ body: (PersistentVolumeClaim, PersistentVolume?) -> Void)
    -> Rejection
  {
    var rejection = Rejection()
    for nodes in boundVolumes where rejection.isEmpty {
      rejection = nodes.map { node.matches($0) ? [] : .volumeNodeAffinity } ?? .missingVolume
    }
    var taken: [String] = []
    for delayed in delayedClaims {
      let volume = delayed.volume(on: node, excluding: taken)
      if let volume {
        taken.append(volume.name)
      } else {
        let reason = delayed.provisioningRejection(on: node)
        guard reason.isEmpty else { return rejection.union(reason) }
      }
      body(delayed.claim, volume)
    }
    return rejection
  }

  private mutating func addBinding(of claim: PersistentVolumeClaim, in storage: StorageState)
    throws(PodProblem)
  {
    if claim.isFullyBound {
      boundVolumes.append(storage.volumes[claim.spec.volumeName]?.nodes)
    } else if claim.spec.volumeName.isEmpty, let storageClass = storage.classes[claim.className],
      storageClass.delaysBinding
    {
      delayedClaims.append(DelayedClaim(claim, class: storageClass, in: storage))
    } else {
      throw Self.problem("pod has unbound immediate PersistentVolumeClaims")
    }
  }

  /// Returns each of the pod's claims once.
  private static func claims(
    of pod: PodInfo, binds: Bool, in storage: StorageState
  ) throws(PodProblem) -> [PersistentVolumeClaim] {
    var claims: [PersistentVolumeClaim] = []
    var seen: Set<ObjectKey> = []
    for (use, key) in zip(pod.claims, pod.claimKeys) where seen.insert(key).inserted {
      let description = "persistentvolumeclaim \"\(key.name)\""
      guard let claim = storage.claims[key] else {
        guard binds else { continue }
        throw problem(
          use.isEphemeral
            ? "waiting for ephemeral volume controller to create the \(description)"
            : "\(description) not found")
      }
      claims.append(claim)
      guard binds else { continue }
      if claim.status.phase == "Lost" {
        throw problem("\(description) bound to non-existent persistentvolume \"\(claim.spec.volumeName)\"")
      }
      if claim.isDeleting { throw problem("\(description) is being deleted") }
      if use.isEphemeral, let mismatch = claim.ownershipProblem(for: pod.reference) {
        throw problem(mismatch)
      }
    }
    return claims
  }

  private static func problem(_ message: String) -> PodProblem {
    PodProblem(message: message, remedies: .storage)
  }
}
