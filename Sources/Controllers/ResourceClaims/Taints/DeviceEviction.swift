internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// When a pod has to leave because of NoExecute taints on its devices, and why.
struct DeviceEviction: Sendable {
  /// One version of a ResourceSlice or DeviceTaintRule.
  struct Source: Equatable, Sendable {
    var resource: GroupVersionResource
    var name: String
    var uid: String
    var generation: Int

    init<Object: ResourceView>(_ object: Object) {
      (resource, name) = (Object.resource, object.name)
      (uid, generation) = (object.uid, object.metadata.generation)
    }
  }

  /// A DeviceTaintRule, parsed once for all pods.
  struct Rule: Sendable {
    let source: Source
    let selector: DeviceTaintRule.Selector?
    let taint: DeviceTaint

    init(_ object: DeviceTaintRule) {
      source = Source(object)
      selector = object.selector
      taint = object.taint
    }

    init(asIfEvicting rule: Rule) {
      source = rule.source
      selector = rule.selector
      taint = rule.taint.with { $0.effect = "NoExecute" }
    }

    func selects(_ device: DeviceID) -> Bool { selector?.selects(device) == true }

    /// The pods for which a selected device is reserved, each once.
    func consumers(in cache: Cache) -> [ObjectKey] {
      let claims = cache.list(ResourceClaim.self).filter {
        $0.allocatedDevices.contains { selects(DeviceID($0)) }
      }
      return Set(claims.flatMap(\.consumingPods)).sorted()
    }
  }

  /// The earliest time at which one of the taints is no longer tolerated, and where that taint is from.
  let time: Timestamp
  let source: Source
  /// The names of all rules whose taints are not tolerated for ever.
  let rules: Set<String>

  /// Nil if the pod may stay. The cache needs the indexes of `ResourceSlice.evictingTaints`.
  init?(of pod: Pod, under rules: [Rule], in cache: Cache, at now: Timestamp) {
    guard !pod.spec.nodeName.isEmpty, pod.isActive else { return nil }
    var ends: [(time: Timestamp, source: Source)] = []
    for result in Self.devices(of: pod, in: cache) {
      let device = DeviceID(result)
      var taints = ResourceSlice.evictingTaints(of: device, in: cache)
      for rule in rules where rule.selects(device) && rule.taint.evicts {
        taints.append((rule.taint, rule.source))
      }
      for (taint, source) in taints {
        guard let seconds = taint.secondsTolerated(by: result.tolerations) else { continue }
        ends.append(((taint.timeAdded ?? now).adding(seconds: Int64(seconds)), source))
      }
    }
    guard let first = ends.min(by: { ($0.time, $0.source.uid) < ($1.time, $1.source.uid) }) else {
      return nil
    }
    time = first.time
    source = first.source
    self.rules = Set(ends.filter { $0.source.resource == DeviceTaintRule.resource }.map(\.source.name))
  }

  /// A claim counts only if it is reserved for this very pod, and not for an earlier one of the same name.
  private static func devices(of pod: Pod, in cache: Cache) -> [DeviceRequestAllocationResult] {
    pod.claimReferences.flatMap { reference -> [DeviceRequestAllocationResult] in
      guard let key = reference.key, let claim = cache.get(ResourceClaim.self, key),
        reference.ownershipProblem(of: claim, for: pod) == nil, claim.isReserved(for: pod.uid)
      else { return [] }
      return claim.allocatedDevices
    }
  }
}

extension DeviceID {
  init(_ result: DeviceRequestAllocationResult) {
    self.init(pool: PoolID(driver: result.driver, name: result.pool), name: result.device)
  }
}

extension ResourceClaim {
  var allocatedDevices: [DeviceRequestAllocationResult] { status.allocation?.devices.results ?? [] }

  var consumingPods: [ObjectKey] {
    status.reservedFor.filter(\.isPod).map { ObjectKey(namespace: namespace, name: $0.name) }
  }
}
