package import KubeTypes

extension ResourceClaim {
  /// A scheduler adds this finalizer before it allocates, and the claim controller removes it after it deallocates.
  package static let finalizer = "resource.kubernetes.io/delete-protection"
  /// The API's limits on `status.allocation.devices.results` and `status.reservedFor`.
  package static let maxDevices = 32
  /// A pod with more claims is not scheduled, and gets none generated.
  package static let maxPerPod = 256
  package static let maxConsumers = 256

  package var hasFinalizer: Bool { metadata.finalizers.contains(Self.finalizer) }

  /// Whether the API accepts one more consumer.
  package var canBeReserved: Bool { !isDeleting && status.reservedFor.count < Self.maxConsumers }

  package func isReserved(for uid: String) -> Bool { status.reservedFor.contains { $0.uid == uid } }

  package func reserved(for pod: Pod) -> ResourceClaim {
    let consumer = ResourceClaimConsumerReference.with {
      ($0.resource, $0.name, $0.uid) = ("pods", pod.name, pod.uid)
    }
    return with { $0.status.reservedFor.append(consumer) }
  }
}

extension ClaimRequest {
  /// The ways to meet the request, the preferred one first, each under the name that an allocation gives it.
  package var alternatives: [(name: String, devices: ExactDeviceRequest)] {
    if let exactly { return [(name, exactly)] }
    // A subrequest has all the fields of an exact request but `adminAccess`.
    return firstAvailable.map { ("\(name)/\($0.name)", ExactDeviceRequest(storage: $0.storage)) }
  }
}
