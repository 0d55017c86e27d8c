internal import KubeObject

/// A metric of autoscaling/v2 in the form autoscaling/v1 had for it, and back. v1 has no discriminator of
/// targets: which one of its members is set says it.
enum AutoscalerMetrics {
  static func specToV1(_ metric: JSONValue) -> JSONValue {
    oneSource(metric) { kind, source in
      let target = source.value(at: "target")
      var out = JSONObject()
      switch kind {
      case "object":
        out["target"] = source.value(at: "describedObject")
        out["metricName"] = .string(source.string(at: "metric", "name"))
        out["targetValue"] = target.optionalValue(at: "value") ?? "0"
        out["selector"] = source.optionalValue(at: "metric", "selector")
        out["averageValue"] = target.optionalValue(at: "averageValue")
      case "pods":
        out["metricName"] = .string(source.string(at: "metric", "name"))
        out["targetAverageValue"] = target.optionalValue(at: "averageValue") ?? "0"
        out["selector"] = source.optionalValue(at: "metric", "selector")
      case "external":
        out["metricName"] = .string(source.string(at: "metric", "name"))
        out["metricSelector"] = source.optionalValue(at: "metric", "selector")
        out["targetValue"] = target.optionalValue(at: "value")
        out["targetAverageValue"] = target.optionalValue(at: "averageValue")
      default:
        out["name"] = .string(source.string(at: "name"))
        out["targetAverageUtilization"] = target.optionalValue(at: "averageUtilization")
        out["targetAverageValue"] = target.optionalValue(at: "averageValue")
        out["container"] = source.optionalValue(at: "container")
      }
      return out
    }
  }

  static func specToV2(_ metric: JSONValue) -> JSONValue {
    oneSource(metric) { kind, source in
      var out = JSONObject()
      switch kind {
      case "object":
        out["describedObject"] = source.value(at: "target")
        let average = source.optionalValue(at: "averageValue")
        out["target"] = target(
          value: average == nil ? source.optionalValue(at: "targetValue") : nil, average: average)
        out["metric"] = identifier(source, selector: "selector")
      case "pods":
        out["metric"] = identifier(source, selector: "selector")
        out["target"] = target(value: nil, average: source.optionalValue(at: "targetAverageValue"))
      case "external":
        out["metric"] = identifier(source, selector: "metricSelector")
        out["target"] = target(
          value: source.optionalValue(at: "targetValue"),
          average: source.optionalValue(at: "targetAverageValue"))
      default:
        out["name"] = .string(source.string(at: "name"))
        if let utilization = source.optionalValue(at: "targetAverageUtilization") {
          out["target"] = ["type": "Utilization", "averageUtilization": utilization]
        } else {
          out["target"] = target(value: nil, average: source.optionalValue(at: "targetAverageValue"))
        }
        out["container"] = source.optionalValue(at: "container")
      }
      return out
    }
  }

  static func statusToV1(_ metric: JSONValue) -> JSONValue {
    oneSource(metric) { kind, source in
      let current = source.value(at: "current")
      var out = JSONObject()
      switch kind {
      case "object":
        out["target"] = source.value(at: "describedObject")
        out["metricName"] = .string(source.string(at: "metric", "name"))
        out["currentValue"] = current.optionalValue(at: "value") ?? "0"
        out["selector"] = source.optionalValue(at: "metric", "selector")
        out["averageValue"] = current.optionalValue(at: "averageValue")
      case "pods":
        out["metricName"] = .string(source.string(at: "metric", "name"))
        out["currentAverageValue"] = current.optionalValue(at: "averageValue") ?? "0"
        out["selector"] = source.optionalValue(at: "metric", "selector")
      case "external":
        out["metricName"] = .string(source.string(at: "metric", "name"))
        out["metricSelector"] = source.optionalValue(at: "metric", "selector")
        out["currentValue"] = current.optionalValue(at: "value") ?? "0"
        out["currentAverageValue"] = current.optionalValue(at: "averageValue")
      default:
        out["name"] = .string(source.string(at: "name"))
        out["currentAverageUtilization"] = current.optionalValue(at: "averageUtilization")
        out["currentAverageValue"] = current.optionalValue(at: "averageValue") ?? "0"
        out["container"] = source.optionalValue(at: "container")
      }
      return out
    }
  }

  static func statusToV2(_ metric: JSONValue) -> JSONValue {
    oneSource(metric) { kind, source in
      var out = JSONObject()
      var current = JSONObject()
      switch kind {
      case "object":
        out["metric"] = identifier(source, selector: "selector")
        current["value"] = source.optionalValue(at: "currentValue")
        current["averageValue"] = source.optionalValue(at: "averageValue")
        out["current"] = .object(current)
        out["describedObject"] = source.value(at: "target")
      case "pods", "external":
        out["metric"] = identifier(source, selector: kind == "pods" ? "selector" : "metricSelector")
        current["value"] = source.optionalValue(at: "currentValue")
        current["averageValue"] = source.optionalValue(at: "currentAverageValue")
        out["current"] = .object(current)
      default:
        out["name"] = .string(source.string(at: "name"))
        current["averageValue"] = source.optionalValue(at: "currentAverageValue")
        current["averageUtilization"] = source.optionalValue(at: "currentAverageUtilization")
        out["current"] = .object(current)
        out["container"] = source.optionalValue(at: "container")
      }
      return out
    }
  }

  private static func target(value: JSONValue?, average: JSONValue?) -> JSONValue {
    var target = JSONObject()
    target["type"] = average == nil ? "Value" : "AverageValue"
    target["value"] = value
    target["averageValue"] = average
    return .object(target)
  }

  private static func identifier(_ source: JSONValue, selector: String) -> JSONValue {
    var metric = JSONObject()
    metric["name"] = .string(source.string(at: "metricName"))
    metric["selector"] = source.optionalValue(at: selector)
    return .object(metric)
  }

  private static func oneSource(
    _ metric: JSONValue, _ convert: (_ kind: String, _ source: JSONValue) -> JSONObject
  ) -> JSONValue {
    var out = JSONObject()
    out["type"] = .string(metric.string(at: "type"))
    for kind in ["object", "pods", "resource", "containerResource", "external"] {
      if let source = metric.optionalValue(at: kind) { out[kind] = .object(convert(kind, source)) }
    }
    return .object(out)
  }
}
