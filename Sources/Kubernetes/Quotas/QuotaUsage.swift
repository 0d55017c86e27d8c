internal import KubeHelpers
package import KubeObject
package import KubeTypes

/// What objects use, under the names that a quota's `hard` has for it.
package struct QuotaUsage: Equatable, Sendable {
  private var amounts: [String: Quantity] = [:]
  /// When a terminating pod stops counting although it still exists.
  package private(set) var nextExpiry: Timestamp?

  package init() {}

  package subscript(_ name: String) -> Quantity { amounts[name] ?? Quantity(0) }

  package mutating func add(_ pod: Pod, at now: Timestamp) {
    add(1, to: "count/pods")
    guard !pod.isTerminal else { return }
    // A pod on a lost node must not block its replacement for ever.
    if let deletion = pod.metadata.deletionTimestamp,
      let gracePeriod = pod.metadata.deletionGracePeriodSeconds
    {
      let expiry = deletion.adding(seconds: Int64(gracePeriod))
      guard now < expiry else { return }
      nextExpiry = min(expiry, nextExpiry ?? expiry)
    }
    add(1, to: "pods")
    for (name, amount) in pod.requests(.includingStatus) {
      let isNative = QuotaSource.computeResources.contains(name) || name.hasPrefix("hugepages-")
      if isNative { add(amount, to: name) }
      if isNative || QuotaSource.isExtended(name[...]) { add(amount, to: "requests." + name) }
    }
    for (name, amount) in pod.limits(.includingStatus) where QuotaSource.computeResources.contains(name) {
      add(amount, to: "limits." + name)
    }
  }

  package mutating func add(_ service: Service) {
    add(1, to: "services")
    add(1, to: "count/services")
    let spec = service.spec
    let isLoadBalancer = spec.type == "LoadBalancer"
    if isLoadBalancer { add(1, to: "services.loadbalancers") }
    guard isLoadBalancer || spec.type == "NodePort" else { return }
    let allocatesAll = !isLoadBalancer || spec.allocateLoadBalancerNodePorts != false
    add(spec.ports.count { allocatesAll || $0.nodePort != 0 }, to: "services.nodeports")
  }

  package mutating func add(_ claim: PersistentVolumeClaim) {
    add(1, to: "count/persistentvolumeclaims")
    // A request that was lowered after a failed expansion frees nothing that was allocated (KEP-1790).
    var size = max(claim.requestedStorage, claim.status.allocatedResources["storage"] ?? Quantity(0))
    if size < Quantity(size.value) { size = Quantity(size.value, format: size.format) }
    let className = claim.className
    for prefix in className.isEmpty ? [""] : ["", className + QuotaSource.storageClassInfix] {
      add(1, to: prefix + "persistentvolumeclaims")
      add(size, to: prefix + "requests.storage")
    }
  }

  /// A claim counts with the most devices of each class that it could get, whether it is allocated or not.
  package mutating func add(_ claim: ResourceClaim, _ charging: ClaimCharging, at now: Timestamp) {
    add(1, to: QuotaSource.resourceClaimCount)
    var extended = QuotaUsage()
    for request in claim.spec.devices.requests {
      let counts = request.alternatives.map { _, devices in
        (devices.deviceClassName, devices.allocationMode == "All" ? ResourceClaim.maxDevices : devices.count)
      }
      for (className, count) in Dictionary(counts, uniquingKeysWith: max) {
        add(count, to: className + QuotaSource.deviceClassSuffix)
        extended.add(count, to: "requests." + ResourceClaim.classResourcePrefix + className)
        if let resource = charging.resources[className] { extended.add(count, to: "requests." + resource) }
      }
    }
    var charged = QuotaUsage()
    if let pod = charging.pod { charged.add(pod, at: now) }
    for (name, amount) in extended.amounts where amount > charged[name] {
      add(amount - charged[name], to: name)
    }
  }

  private mutating func add(_ count: Int, to name: String) { add(Quantity(Int64(count)), to: name) }

  private mutating func add(_ amount: Quantity, to name: String) { amounts[name] = self[name] + amount }
}
