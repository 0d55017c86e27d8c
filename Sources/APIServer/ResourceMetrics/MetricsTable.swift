package import KubeObject

/// The columns in which `kubectl get` shows NodeMetrics and PodMetrics.
package enum MetricsTable {
  package static var columns: [JSONValue] {
    let columns = [
      ("Name", "name", "Name of the resource"), ("cpu", "quantity", "CPU in use"),
      ("memory", "quantity", "Working set"), ("Window", "duration", "Time over which the CPU was measured"),
    ]
    return columns.map { name, format, description in
      [
        "name": .string(name), "type": "string", "format": .string(format),
        "description": .string(description),
        "priority": 0,
      ]
    }
  }

  /// A pod's usage is the sum of its containers'.
  package static func cells(of metrics: JSONValue) -> [JSONValue] {
    let parts = metrics["containers"]?.array ?? [metrics]
    func total(_ resource: String) -> JSONValue {
      let amounts = parts.compactMap { Quantity($0.string(at: "usage", resource)) }
      return .string(amounts.dropFirst().reduce(amounts.first ?? Quantity(0), +).canonical)
    }
    return [.string(metrics.name), total("cpu"), total("memory"), metrics.value(at: "window")]
  }
}
