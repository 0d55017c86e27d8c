internal import InMemoryCluster
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// No device is allocated to two claims. From its binding to its end, a pod's claims are reserved for it and have
/// devices that its node reaches. Never relaxed.
struct DeviceCheck: WriteCheck {
  func check(_ write: Write, in audit: Audit) {
    let isClaim = write.change.resource == ResourceClaim.resource
    guard isClaim || write.pod.new?.json.hasValue(at: "spec", "resourceClaims") == true else { return }
    let facts = DeviceFacts(audit.cluster)
    for (device, claims) in facts.holders.sorted(by: { $0.key < $1.key }) where claims.count > 1 {
      audit.world.violate(.devices, "device \(device) is allocated to \(claims)", about: "gpu")
    }
    for pod in audit.history.pods where !pod.node.isEmpty && !pod.isTerminal {
      for claim in facts.claims(of: pod) {
        if let claim, claim.status.reservedFor.contains(where: { $0.uid == pod.uid }),
          facts.isUsable(claim, on: pod.node)
        {
          audit.world.reach(.deviceAllocated)
        } else {
          audit.world.violate(.devices, "pod \(pod.name) is on \(pod.node) without its devices", about: "gpu")
        }
      }
    }
  }
}

/// The ResourceClaims and devices of the cluster. A device is named `POOL/DEVICE`.
struct DeviceFacts {
  let claims: [ResourceClaim]
  /// The names of the claims that have each device.
  private(set) var holders: [String: [String]] = [:]
  private let slices: [ResourceSlice]

  init(_ cluster: InMemoryCluster) {
    (claims, slices) = (cluster.list(ResourceClaim.self), cluster.list(ResourceSlice.self))
    for claim in claims {
      for device in Self.devices(of: claim) { holders[device, default: []].append(claim.name) }
    }
  }

  /// Nil stands for a claim that does not exist.
  func claims(of facts: PodFacts) -> [ResourceClaim?] {
    let pod = Pod(facts.json)
    return pod.spec.resourceClaims.map { entry in
      let generated = pod.status.resourceClaimStatuses.first { $0.name == entry.name }?.resourceClaimName
      return claims.first { $0.name == entry.resourceClaimName ?? generated }
    }
  }

  func isUsable(_ claim: ResourceClaim, on node: String) -> Bool {
    let devices = Self.devices(of: claim)
    return !devices.isEmpty && devices.allSatisfy(self.devices(on: node).contains)
  }

  /// Whether a pod with at most one claim for one device could have it on the node.
  func canServe(_ pod: PodFacts, on node: String) -> Bool {
    claims(of: pod).allSatisfy { claim in
      if let claim, isUsable(claim, on: node) { return true }
      let isTiedDown = claim?.status.reservedFor.contains { $0.uid != pod.uid } == true
      return !isTiedDown && devices(on: node).contains { holders[$0] == nil }
    }
  }

  private func devices(on node: String) -> [String] {
    slices.map(\.spec).filter { $0.allNodes == true || $0.nodeName == node }.flatMap { slice in
      slice.devices.map { "\(slice.pool.name)/\($0.name)" }
    }
  }

  private static func devices(of claim: ResourceClaim) -> [String] {
    claim.status.allocation?.devices.results.map { "\($0.pool)/\($0.device)" } ?? []
  }
}
