package import KubeObject
package import KubeTypes

/// What `Pod.requests` and `Pod.limits` take into account.
package struct PodResourceOptions: OptionSet, Sendable {
  package let rawValue: UInt8

  package init(rawValue: UInt8) { self.rawValue = rawValue }

  /// During an in-place resize a pod holds the larger of what it has and what it asks for (KEP-1287).
  package static let includingStatus = PodResourceOptions(rawValue: 1)
  package static let excludingOverhead = PodResourceOptions(rawValue: 2)
  /// Only the containers count, even if the pod has resources of its own (KEP-2837).
  package static let excludingPodLevel = PodResourceOptions(rawValue: 4)
}

extension Pod {
  /// Returns whether a resource may be given for the pod as a whole (KEP-2837).
  package static func isPodLevelResource(_ name: String) -> Bool {
    name == "cpu" || name == "memory" || name.hasPrefix("hugepages-")
  }

  package var hasPodLevelRequests: Bool {
    spec.resources?.requests.contains { Self.isPodLevelResource($0.key) } ?? false
  }

  /// Returns what the pod takes of a node, by resource name.
  /// - Parameter defaults: Amounts that count for each container that does not request the resource.
  package func requests(
    _ options: PodResourceOptions = [], defaults: [String: Quantity] = [:]
  ) -> [String: Quantity] {
    let statuses = containerStatusesByName(options)
    let isInfeasible = options.contains(.includingStatus) && isResizeInfeasible
    var totals = containerTotals { container, isResizable in
      var amounts = Amounts(container.resources.requests)
      if isResizable, let status = statuses[container.name], let actual = status.resources {
        if isInfeasible { amounts = Amounts() }
        amounts.raise(to: Amounts(actual.requests))
        amounts.raise(to: Amounts(status.allocatedResources))
      }
      amounts.values.merge(defaults) { own, _ in own }
      return amounts
    }
    if !options.contains(.excludingPodLevel), let own = spec.resources?.requests {
      var effective = Amounts(own)
      if options.contains(.includingStatus), let actual = status.resources {
        if isInfeasible { effective = Amounts() }
        effective.raise(to: Amounts(actual.requests))
        effective.raise(to: Amounts(status.allocatedResources))
      }
      for (name, _) in own where Self.isPodLevelResource(name) {
        totals.values[name] = effective.values[name] ?? Quantity(0)
      }
    }
    if !options.contains(.excludingOverhead) { totals.add(Amounts(spec.overhead)) }
    return totals.values
  }

  /// Returns the limits of the pod, by resource name. Overhead is added only to resources that have a limit.
  package func limits(_ options: PodResourceOptions = []) -> [String: Quantity] {
    let statuses = containerStatusesByName(options)
    let isInfeasible = options.contains(.includingStatus) && isResizeInfeasible
    var totals = containerTotals { container, isResizable in
      var amounts = Amounts(container.resources.limits)
      if isResizable, let actual = statuses[container.name]?.resources {
        if isInfeasible { amounts = Amounts() }
        amounts.raise(to: Amounts(actual.limits))
      }
      return amounts
    }
    if !options.contains(.excludingPodLevel), let own = spec.resources?.limits {
      var effective = Amounts(own)
      if options.contains(.includingStatus), let actual = status.resources {
        if isInfeasible { effective = Amounts() }
        effective.raise(to: Amounts(actual.limits))
      }
      for (name, _) in own where Self.isPodLevelResource(name) {
        totals.values[name] = effective.values[name] ?? Quantity(0)
      }
    }
    if !options.contains(.excludingOverhead) {
      for (name, overhead) in spec.overhead {
        if let limit = totals.values[name], !limit.isZero { totals.values[name] = limit + overhead }
      }
    }
    return totals.values
  }

  /// Containers and sidecars run side by side. Each other init container runs beside the sidecars before it
  /// (KEP-753). The total is the largest of these moments.
  private func containerTotals(_ amounts: (Container, _ isResizable: Bool) -> Amounts) -> Amounts {
    var running = Amounts()
    for container in spec.containers { running.add(amounts(container, true)) }
    var sidecars = Amounts()
    var peak = Amounts()
    for container in spec.initContainers {
      let isSidecar = container.restartPolicy == "Always"
      var moment = amounts(container, isSidecar)
      if isSidecar {
        running.add(moment)
        sidecars.add(moment)
      } else {
        moment.add(sidecars)
        peak.raise(to: moment)
      }
    }
    running.raise(to: peak)
    return running
  }

  private func containerStatusesByName(_ options: PodResourceOptions) -> [String: ContainerStatus] {
    guard options.contains(.includingStatus) else { return [:] }
    let all = status.containerStatuses + status.initContainerStatuses
    return Dictionary(all.map { ($0.name, $0) }) { _, last in last }
  }

  private var isResizeInfeasible: Bool {
    status.conditions.first { $0.type == "PodResizePending" }?.reason == "Infeasible"
  }
}

private struct Amounts {
  var values: [String: Quantity] = [:]

  init() {}

  init(_ list: FieldMap<Quantity>) {
    for (name, amount) in list { values[name] = amount }
  }

  mutating func add(_ other: Amounts) { values.merge(other.values, uniquingKeysWith: +) }

  mutating func raise(to other: Amounts) { values.merge(other.values) { $1 > $0 ? $1 : $0 } }
}
