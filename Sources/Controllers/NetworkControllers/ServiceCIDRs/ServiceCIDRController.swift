internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// Marks ServiceCIDRs as ready, and holds up the deletion of one for as long as a Service has an address that no
/// other range covers (KEP-1880).
struct ServiceCIDRController: Reconciler {
  static let finalizer = "networking.k8s.io/service-cidr-finalizer"
  /// The time after a deletion in which an API server may still allocate from the range.
  private static let gracePeriod = Duration.seconds(10)

  let name = "service-cidr-controller"
  let serviceAccount = "service-cidrs-controller"
  let queueName = "ipaddresses"

  func register(_ watches: inout Watches) {
    // Only a range that is being deleted depends on other ranges and on addresses.
    watches.watch(ServiceCIDR.self) { _, new, cache in
      cache.list(ServiceCIDR.self).filter { $0.isDeleting || $0.name == new?.name }.map(\.key)
    }
    watches.watch(IPAddressObject.self) { old, new, cache in
      guard let address = (new ?? old)?.allocatedAddress else { return [] }
      return cache.list(ServiceCIDR.self).filter { $0.isDeleting && $0.ranges.canAllocate(address) }.map(
        \.key)
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard var range = context.cache.get(ServiceCIDR.self, key) else { return plan }
    let isProtected = range.metadata.finalizers.contains(Self.finalizer)
    guard let deletion = range.metadata.deletionTimestamp else {
      if isProtected {
        setReady(.true, reason: "", "Kubernetes Service CIDR is ready", of: range, at: context.now, in: &plan)
      } else {
        range.metadata.finalizers.append(Self.finalizer)
        plan.send(.update(range))
      }
      return plan
    }
    let wait = Self.gracePeriod - context.now.elapsed(since: deletion)
    if isInUse(range, in: context.cache) {
      let message =
        "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR"
      setReady(.false, reason: "Terminating", message, of: range, at: context.now, in: &plan)
    } else if wait > .zero {
      plan.requeue(after: wait)
    } else if isProtected {
      range.metadata.finalizers.removeAll { $0 == Self.finalizer }
      plan.send(.update(range))
    }
    return plan
  }

  private func isInUse(_ range: ServiceCIDR, in cache: Cache) -> Bool {
    // Of ranges that are all being deleted, the one with the last name keeps the addresses. Otherwise each could
    // rely on the other and both would go.
    let others = cache.list(ServiceCIDR.self).filter { $0.isDeleting ? $0.name > range.name : true }
      .flatMap(\.ranges)
    let own = range.ranges
    return cache.list(IPAddressObject.self).lazy.compactMap(\.allocatedAddress).contains {
      own.canAllocate($0) && !others.canAllocate($0)
    }
  }

  private func setReady(
    _ status: ConditionStatus, reason: String, _ message: String, of range: ServiceCIDR, at now: Timestamp,
    in plan: inout Plan
  ) {
    let old = range.status.conditions.first { $0.type == "Ready" }
    if let old, old.status == status, old.reason == reason, old.message == message { return }
    let condition = Condition.with {
      $0.type = "Ready"
      $0.status = status
      $0.lastTransitionTime = old?.status == status ? old?.lastTransitionTime : now
      $0.reason = reason
      $0.message = message
    }
    let others = range.status.conditions.filter { $0.type != "Ready" }
    plan.send(.updateStatus(range.with { $0.status.conditions = others + [condition] }))
  }
}

extension ServiceCIDR {
  fileprivate var ranges: [CIDR] { spec.cidrs.compactMap { CIDR($0) } }
}

extension IPAddressObject {
  /// The address, if the API server has allocated it to a Service.
  fileprivate var allocatedAddress: IPAddress? {
    labels["ipaddress.kubernetes.io/managed-by"] == "ipallocator.k8s.io" ? IPAddress(name) : nil
  }
}

extension [CIDR] {
  /// A range has neither its network address nor, in IPv4, its broadcast address to give.
  fileprivate func canAllocate(_ address: IPAddress) -> Bool {
    contains { range in
      let host = address.number & range.hostMask
      return range.contains(address) && host != 0 && (address.isIPv6 || host != range.hostMask)
    }
  }
}
