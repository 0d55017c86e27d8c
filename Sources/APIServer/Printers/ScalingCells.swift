internal import KubeObject

/// Rows of autoscalers and disruption budgets.
enum ScalingCells {
  static func podDisruptionBudget(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    func bound(_ name: String) -> JSONValue {
      .string(CellText.intOrString(object.optionalValue(at: "spec", name)) ?? "N/A")
    }
    return [
      name(object), bound("minAvailable"), bound("maxUnavailable"),
      .integer(object.int64(at: "status", "disruptionsAllowed")), CellText.age(object, now: now),
    ]
  }

  /// An autoscaler in its v2 form. (The v1 form is converted before it is printed.)
  static func horizontalPodAutoscaler(_ object: JSONValue, now: Timestamp) -> [JSONValue] {
    let target = object.value(at: "spec", "scaleTargetRef")
    return [
      name(object), .string("\(target.string(at: "kind"))/\(target.string(at: "name"))"),
      .string(metrics(object)),
      .string(object.optionalInt64(at: "spec", "minReplicas").map { "\($0)" } ?? "<unset>"),
      .integer(object.int64(at: "spec", "maxReplicas")),
      .integer(object.int64(at: "status", "currentReplicas")),
      CellText.age(object, now: now),
    ]
  }

  /// The first two metrics, each as current/target, and how many more there are.
  private static func metrics(_ object: JSONValue) -> String {
    let metrics = object.array(at: "spec", "metrics")
    if metrics.isEmpty { return "<none>" }
    let statuses = object.array(at: "status", "currentMetrics")
    let shown = metrics.prefix(2).enumerated().map { index, metric in
      text(of: metric, status: index < statuses.count ? statuses[index] : .null)
    }
    let joined = shown.joined(separator: ", ")
    return metrics.count > 2 ? "\(joined) + \(metrics.count - 2) more..." : joined
  }

  private static func text(of metric: JSONValue, status: JSONValue) -> String {
    let source: String
    switch metric.string(at: "type") {
    case "External": source = "external"
    case "Pods": source = "pods"
    case "Object": source = "object"
    case "Resource": source = "resource"
    case "ContainerResource": source = "containerResource"
    default: return "<unknown type>"
    }
    let target = metric.value(at: source, "target")
    let current = status.value(at: source, "current")
    func known(_ name: String) -> String {
      current.optionalValue(at: name).map { CellText.quantity($0) } ?? "<unknown>"
    }
    switch source {
    case "pods":
      return "\(known("averageValue"))/\(CellText.quantity(target.optionalValue(at: "averageValue")))"
    case "external", "object":
      if let average = target.optionalValue(at: "averageValue") {
        return "\(known("averageValue"))/\(CellText.quantity(average)) (avg)"
      }
      return "\(known("value"))/\(CellText.quantity(target.optionalValue(at: "value")))"
    default:
      let resource = metric.string(at: source, "name")
      if let average = target.optionalValue(at: "averageValue") {
        return "\(resource): \(known("averageValue"))/\(CellText.quantity(average))"
      }
      let used = current.optionalInt64(at: "averageUtilization").map { "\($0)%" } ?? "<unknown>"
      let wanted = target.optionalInt64(at: "averageUtilization").map { "\($0)%" } ?? "<auto>"
      return "\(resource): \(used)/\(wanted)"
    }
  }

  private static func name(_ object: JSONValue) -> JSONValue {
    .string(object.string(at: "metadata", "name"))
  }
}
