package import KubeObject

/// autoscaling/v1 knows CPU utilization alone. What else a v2 autoscaler holds travels in annotations of the
/// v1 form, as JSON of v1's own metric types, and comes back from there.
package enum AutoscalerConversion {
  private static let prefix = "autoscaling.alpha.kubernetes.io/"
  private static let annotationNames = ["metrics", "behavior", "current-metrics", "conditions"].map {
    prefix + $0
  }

  static func toV1(_ object: JSONValue) -> JSONValue {
    var spec = JSONObject()
    var status = JSONObject()
    var annotations = withoutOurs(object.value(at: "metadata", "annotations"))
    for name in ["scaleTargetRef", "minReplicas", "maxReplicas"] {
      spec[name] = object.optionalValue(at: "spec", name)
    }
    for name in ["observedGeneration", "lastScaleTime"] {
      status[name] = object.optionalValue(at: "status", name)
    }
    // v1 has them even when they are zero, and its clients rely on that.
    for name in ["currentReplicas", "desiredReplicas"] {
      status[name] = object.optionalValue(at: "status", name) ?? 0
    }
    var others: [JSONValue] = []
    for metric in object.array(at: "spec", "metrics") {
      if isCPU(metric), let wanted = metric.optionalValue(at: "resource", "target", "averageUtilization") {
        spec["targetCPUUtilizationPercentage"] = wanted
      } else {
        others.append(AutoscalerMetrics.specToV1(metric))
      }
    }
    let current = object.array(at: "status", "currentMetrics")
    for metric in current where isCPU(metric) {
      if let used = metric.optionalValue(at: "resource", "current", "averageUtilization") {
        status["currentCPUUtilizationPercentage"] = used
      }
    }
    func annotate(_ name: String, _ value: JSONValue) { annotations[prefix + name] = .string(value.text) }
    if !others.isEmpty { annotate("metrics", .array(others)) }
    if let behavior = object.optionalValue(at: "spec", "behavior") { annotate("behavior", behavior) }
    if !current.isEmpty { annotate("current-metrics", .array(current.map(AutoscalerMetrics.statusToV1))) }
    let conditions = object.array(at: "status", "conditions")
    if !conditions.isEmpty { annotate("conditions", .array(conditions)) }
    return assembled(object, spec, status, annotations)
  }

  package static func toV2(_ object: JSONValue) -> JSONValue {
    var spec = JSONObject()
    var status = JSONObject()
    let annotations = object.value(at: "metadata", "annotations")
    func saved(_ name: String) -> JSONValue? {
      guard let text = annotations.optionalString(at: prefix + name) else { return nil }
      return try? JSONValue.parse(Array(text.utf8))
    }
    for name in ["scaleTargetRef", "minReplicas", "maxReplicas"] {
      spec[name] = object.optionalValue(at: "spec", name)
    }
    var metrics = (saved("metrics")?.array ?? []).map(AutoscalerMetrics.specToV2)
    if let wanted = object.optionalValue(at: "spec", "targetCPUUtilizationPercentage")
      ?? (metrics.isEmpty ? .integer(80) : nil)
    {
      metrics.append([
        "type": "Resource",
        "resource": ["name": "cpu", "target": ["type": "Utilization", "averageUtilization": wanted]],
      ])
    }
    if !metrics.isEmpty { spec["metrics"] = .array(metrics) }
    if let behavior = saved("behavior"), !(behavior.object ?? JSONObject()).isEmpty {
      spec["behavior"] = behavior
    }
    for name in ["observedGeneration", "lastScaleTime", "currentReplicas", "desiredReplicas"] {
      status[name] = object.optionalValue(at: "status", name)
    }
    if status["currentReplicas"] == 0 { status["currentReplicas"] = nil }
    if let current = saved("current-metrics")?.array {
      status["currentMetrics"] = .array(current.map(AutoscalerMetrics.statusToV2))
    } else if let used = object.optionalValue(at: "status", "currentCPUUtilizationPercentage") {
      status["currentMetrics"] = [
        ["type": "Resource", "resource": ["name": "cpu", "current": ["averageUtilization": used]]]
      ]
    }
    if let conditions = saved("conditions")?.array { status["conditions"] = .array(conditions) }
    return assembled(object, spec, status, withoutOurs(annotations))
  }

  private static func isCPU(_ metric: JSONValue) -> Bool {
    metric.string(at: "type") == "Resource" && metric.string(at: "resource", "name") == "cpu"
  }

  private static func withoutOurs(_ annotations: JSONValue) -> JSONObject {
    var result = annotations.object ?? JSONObject()
    for name in annotationNames { result[name] = nil }
    return result
  }

  private static func assembled(
    _ object: JSONValue, _ spec: JSONObject, _ status: JSONObject, _ annotations: JSONObject
  ) -> JSONValue {
    var result = object
    if annotations.isEmpty {
      result.remove("metadata", "annotations")
    } else {
      result.set("metadata", "annotations", to: .object(annotations))
    }
    result["spec"] = .object(spec)
    if object.hasValue(at: "status") || !status.isEmpty { result["status"] = .object(status) }
    return result
  }
}
