internal import KubeHelpers
package import KubeObject
package import KubeSchema
package import KubeTypes

/// Why a quota does not allow a write, in Kubernetes' words.
package struct QuotaRefusal: Error, Equatable {
  package let message: String
}

/// What one write adds to the usage of the quotas in its namespace. A write never lowers it: the controller does.
package struct QuotaCharge: Sendable {
  /// An object as a quota sees it.
  private enum Subject {
    case pod(Pod)
    case claim(PersistentVolumeClaim)
    case other
  }

  private struct State {
    let subject: Subject
    var usage = QuotaUsage()

    init(_ object: JSONValue, of source: QuotaSource, _ charging: ClaimCharging) {
      switch source {
      case .pods:
        subject = .pod(Pod(object))
        // The time only decides whether a terminating pod still counts, and here it does.
        usage.add(Pod(object), at: Timestamp(seconds: .min))
      case .claims:
        subject = .claim(PersistentVolumeClaim(object))
        usage.add(PersistentVolumeClaim(object))
      case .services:
        subject = .other
        usage.add(Service(object))
      case .resourceClaims:
        subject = .other
        usage.add(ResourceClaim(object), charging, at: Timestamp(seconds: .min))
      case .count:
        subject = .other
      }
    }

    func isIn(_ scope: QuotaScope) -> Bool {
      switch subject {
      case .pod(let pod): scope.contains(pod)
      case .claim(let claim): scope.contains(claim)
      case .other: scope.isUnrestricted
      }
    }
  }

  private let source: QuotaSource
  private let new: State
  private let old: State?
  private let mayExceed: Bool

  /// Returns nil for a resource that quotas do not count.
  /// - Parameter mayExceed: Whether the write reports what has happened already, so that it cannot be refused.
  package init?(
    of resource: GroupResource, new: JSONValue, old: JSONValue?, mayExceed: Bool = false,
    charging: ClaimCharging = ClaimCharging()
  ) {
    guard let source = QuotaSource("count/\(resource)") else { return nil }
    self.source = source
    self.new = State(new, of: source, charging)
    self.old = old.map { State($0, of: source, charging) }
    self.mayExceed = mayExceed
  }

  /// Whether the quota has to be read afresh, because `apply` may change or refuse something.
  package func concerns(_ quota: ResourceQuota) -> Bool { demand(on: quota) != nil }

  /// Adds the charge to `status.used`. The quota is unchanged if it refuses.
  package func apply(to quota: inout ResourceQuota) throws(QuotaRefusal) {
    guard let demand = demand(on: quota) else { return }
    let (names, hard) = (demand.map(\.name), quota.status.hard)
    var used = quota.status.used
    if case .pod(let pod) = new.subject, let missing = Self.unspecified(names, in: pod) {
      throw QuotaRefusal(message: "failed quota: \(quota.name): must specify \(missing)")
    }
    guard names.allSatisfy({ used[$0] != nil }) else {
      throw QuotaRefusal(
        message: "status unknown for quota: \(quota.name), resources: \(names.joined(separator: ","))")
    }
    let zero = Quantity(0)
    let requested = demand.filter { !$0.amount.isZero }
    let exceeded = requested.filter { (used[$0.name] ?? zero) + $0.amount > hard[$0.name] ?? zero }
    guard exceeded.isEmpty || mayExceed else {
      func list(_ amount: (String, Quantity) -> Quantity?) -> String {
        exceeded.map { "\($0.name)=\((amount($0.name, $0.amount) ?? zero).canonical)" }.joined(separator: ",")
      }
      let (asked, taken, limited) = (
        list { $1 }, list { name, _ in used[name] }, list { name, _ in hard[name] }
      )
      throw QuotaRefusal(
        message: "exceeded quota: \(quota.name), requested: \(asked), used: \(taken), limited: \(limited)")
    }
    for (name, amount) in requested { used[name] = (used[name] ?? zero) + amount }
    quota.status.used = used
  }

  /// Returns the increase for each name that limits this kind of object, or nil if the quota has no say.
  private func demand(on quota: ResourceQuota) -> [(name: String, amount: Quantity)]? {
    let names = quota.status.hard.keys.filter {
      QuotaSource($0) == source || (source == .resourceClaims && !new.usage[$0].isZero)
    }
    let scope = QuotaScope(quota.spec)
    guard !names.isEmpty, new.isIn(scope) else { return nil }
    if case .count = source { return old == nil ? names.map { ($0, Quantity(1)) } : nil }
    guard let old, old.isIn(scope) else { return names.map { ($0, new.usage[$0]) } }
    let demand = names.map { (name: $0, amount: max(Quantity(0), new.usage[$0] - old.usage[$0])) }
    return demand.allSatisfy(\.amount.isZero) ? nil : demand
  }

  /// A container that names no CPU or memory could use any amount, so a quota on those requires them.
  private static func unspecified(_ names: [String], in pod: Pod) -> String? {
    let hasOwnLimits = pod.spec.resources?.limits.contains { Pod.isPodLevelResource($0.key) } ?? false
    guard !pod.hasPodLevelRequests, !hasOwnLimits else { return nil }
    let containers = pod.spec.containers + pod.spec.initContainers
    let problems: [String] = names.compactMap { name in
      guard
        let resource = ["cpu", "memory"].first(where: {
          [$0, "requests." + $0, "limits." + $0].contains(name)
        })
      else { return nil }
      let lacking = containers.filter {
        (name.hasPrefix("limits.") ? $0.resources.limits : $0.resources.requests)[resource] == nil
      }
      return lacking.isEmpty ? nil : "\(name) for: \(lacking.map(\.name).sorted().joined(separator: ","))"
    }
    return problems.isEmpty ? nil : problems.joined(separator: "; ")
  }
}
