internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// What the condition of a DeviceTaintRule reports, in Kubernetes' words.
enum EvictionProgress {
  static let conditionType = "EvictionInProgress"

  /// Returns the condition without its time.
  static func condition(of rule: DeviceEviction.Rule, evicted: Int, in cache: Cache, at now: Timestamp)
    -> Condition
  {
    var condition = Condition.with {
      ($0.type, $0.status, $0.observedGeneration) = (conditionType, .false, rule.source.generation)
    }
    var sentences: [String] = []
    switch rule.taint.effect {
    case "NoExecute":
      let pods = pendingPods(of: rule, in: cache, at: now)
      condition.reason = evicted > 0 ? "Completed" : "NotStarted"
      guard !pods.isEmpty else { break }
      condition.status = .true
      condition.reason = "PodsPendingEviction"
      sentences = [
        "\(counted(pods.count, "pod needs", "pods need")) to be evicted in \(namespaces(of: pods))."
      ]
    case "None":
      condition.reason = "NoEffect"
      sentences = preview(of: rule, in: cache, at: now)
    default:
      condition.reason = "OtherEffect"
      sentences = ["Eviction only happens for the NoExecute effect."]
    }
    if evicted > 0 {
      sentences.append("\(counted(evicted, "pod", "pods")) evicted since starting the controller.")
    }
    condition.message = sentences.joined(separator: " ")
    return condition
  }

  private static func preview(of rule: DeviceEviction.Rule, in cache: Cache, at now: Timestamp) -> [String] {
    var published = 0
    for pool in Set(cache.list(ResourceSlice.self).map(\.pool)) where rule.selector?.selects(pool) == true {
      for slice in ResourceSlice.current(of: pool, in: cache) {
        published += slice.spec.devices.count { rule.selects(DeviceID(pool: pool, name: $0.name)) }
      }
    }
    let allocated = cache.list(ResourceClaim.self).flatMap(\.allocatedDevices).count {
      rule.selects(DeviceID($0))
    }
    let pods = pendingPods(of: DeviceEviction.Rule(asIfEvicting: rule), in: cache, at: now)
    return [
      "\(counted(published, "published device", "published devices")) selected.",
      "\(counted(allocated, "allocated device", "allocated devices")) selected.",
      "\(counted(pods.count, "pod", "pods")) would be evicted in \(namespaces(of: pods)) if the effect was NoExecute.",
      "This information will not be updated again. Recreate the DeviceTaintRule to trigger an update.",
    ]
  }

  private static func pendingPods(of rule: DeviceEviction.Rule, in cache: Cache, at now: Timestamp) -> [Pod] {
    rule.consumers(in: cache).compactMap { cache.get(Pod.self, $0) }.filter {
      DeviceEviction(of: $0, under: [rule], in: cache, at: now)?.rules.isEmpty == false
    }
  }

  private static func namespaces(of pods: [Pod]) -> String {
    counted(Set(pods.map(\.namespace)).count, "namespace", "different namespaces")
  }

  private static func counted(_ count: Int, _ one: String, _ many: String) -> String {
    "\(count) \(count == 1 ? one : many)"
  }
}
