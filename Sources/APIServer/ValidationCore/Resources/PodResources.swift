package import KubeObject

/// What a pod asks for, and the quality of service that follows from it.
package enum PodResources {
  /// Resources that may be given for the pod as a whole (KEP-2837).
  package static func isPodLevel(_ name: String) -> Bool {
    name == "cpu" || name == "memory" || name.hasPrefix("hugepages-")
  }

  /// What the containers ask for together: the sum of those that run side by side, or more where an init
  /// container needs more than they do. Sidecars count with what runs after them (KEP-753).
  /// - part: `requests` or `limits`.
  package static func containerTotals(_ part: String, of spec: JSONValue) -> [(String, Quantity)] {
    var running: [String: Quantity] = [:]
    for container in spec.array(at: "containers") {
      for (name, amount) in amounts(container.value(at: "resources", part)) {
        running[name] = sum(running[name], amount)
      }
    }
    var sidecars: [String: Quantity] = [:]
    var peak: [String: Quantity] = [:]
    for container in spec.array(at: "initContainers") {
      let requests = amounts(container.value(at: "resources", part))
      if container.string(at: "restartPolicy") == "Always" {
        for (name, amount) in requests {
          running[name] = sum(running[name], amount)
          sidecars[name] = sum(sidecars[name], amount)
          if let total = sidecars[name] { peak[name] = larger(peak[name], total) }
        }
      } else {
        for (name, amount) in requests { peak[name] = larger(peak[name], sum(sidecars[name], amount)) }
      }
    }
    for (name, amount) in peak { running[name] = larger(running[name], amount) }
    return running.keys.sortedByBytes().compactMap { name in running[name].map { (name, $0) } }
  }

  /// What the pod takes of a node: its own request, or else that of its containers, and its overhead.
  package static func request(_ name: String, of spec: JSONValue) -> Quantity {
    let own =
      quantity(spec.value(at: "resources", "requests", name))
      ?? containerTotals("requests", of: spec).first { $0.0 == name }?.1
    return (own ?? Quantity(0)) + (quantity(spec.value(at: "overhead", name)) ?? Quantity(0))
  }

  /// Warns about the named resources of a list that are no whole number of bytes, as `100m` for `100M` is.
  package static func fractionalBytes(
    _ list: JSONValue, _ names: [String], _ path: @autoclosure () -> FieldPath
  ) -> [String] {
    names.compactMap { name in
      guard let amount = quantity(list.value(at: name)), Quantity(amount.value) != amount else { return nil }
      return
        "\(path().key(name)): fractional byte value \"\(amount.canonical)\" is invalid, must be an integer"
    }
  }

  /// Guaranteed: every container has limits for cpu and memory, and asks for just that. BestEffort: none asks
  /// for either or is limited. Burstable: all else. Resources of the pod as a whole come before its
  /// containers'.
  package static func qualityOfService(of pod: JSONValue) -> String {
    let spec = pod.value(at: "spec")
    let whole = spec.value(at: "resources")
    let parts = whole.isNull ? spec.array(at: "containers") + spec.array(at: "initContainers") : []
    let resources = whole.isNull ? parts.map { $0.value(at: "resources") } : [whole]
    var asksForAny = false
    var isGuaranteed = true
    for resource in resources {
      for name in ["cpu", "memory"] {
        let request = positive(resource.value(at: "requests", name))
        let limit = positive(resource.value(at: "limits", name))
        if request != nil || limit != nil { asksForAny = true }
        if limit == nil || request != limit { isGuaranteed = false }
      }
    }
    if !asksForAny { return "BestEffort" }
    return isGuaranteed ? "Guaranteed" : "Burstable"
  }

  package static func amounts(_ list: JSONValue) -> [(String, Quantity)] {
    guard let object = list.object else { return [] }
    var result: [(String, Quantity)] = []
    result.reserveCapacity(object.count)
    for (name, value) in object {
      if let amount = quantity(value) { result.append((name, amount)) }
    }
    return result
  }

  /// A quantity as JSON has it: a text, or a number.
  package static func quantity(_ value: JSONValue) -> Quantity? {
    if let text = value.string { return Quantity(text) }
    if case .number(let number) = value { return Quantity(number.text) }
    return nil
  }

  private static func positive(_ value: JSONValue) -> Quantity? {
    quantity(value).flatMap { $0.sign > 0 ? $0 : nil }
  }

  private static func sum(_ left: Quantity?, _ right: Quantity) -> Quantity {
    guard let left else { return right }
    return left + right
  }

  private static func larger(_ left: Quantity?, _ right: Quantity) -> Quantity {
    guard let left else { return right }
    return left < right ? right : left
  }
}
