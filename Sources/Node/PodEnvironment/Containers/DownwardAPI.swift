package import KubeObject
package import KubeTypes

/// What a pod can learn about itself, in variables and in files.
package struct DownwardAPI {
  let pod: Pod
  private let nodeIPs: [IPAddress]
  private let podIPs: [IPAddress]
  private let allocatable: FieldMap<Quantity>

  package init(
    pod: Pod, nodeIPs: [IPAddress] = [], podIPs: [IPAddress] = [],
    allocatable: FieldMap<Quantity> = FieldMap()
  ) {
    self.pod = pod
    self.nodeIPs = nodeIPs
    self.allocatable = allocatable
    // As in the pod's status, the node's first family comes first.
    let addresses = podIPs.isEmpty && pod.spec.hostNetwork ? nodeIPs : podIPs
    let primary = nodeIPs.first?.family
    self.podIPs = addresses.filter { $0.family == primary } + addresses.filter { $0.family != primary }
  }

  /// The value of a `fieldRef`.
  package func field(_ path: String) throws(PodEnvironmentError) -> String {
    for (prefix, map) in [("metadata.labels['", pod.labels), ("metadata.annotations['", pod.annotations)]
    where path.hasPrefix(prefix) && path.hasSuffix("']") {
      return map[String(path.dropFirst(prefix.count).dropLast(2))] ?? ""
    }
    switch path {
    case "metadata.name": return pod.name
    case "metadata.namespace": return pod.namespace
    case "metadata.uid": return pod.uid
    case "metadata.labels": return Self.lines(pod.labels)
    case "metadata.annotations": return Self.lines(pod.annotations)
    case "spec.nodeName", "spec.host": return pod.spec.nodeName
    case "spec.serviceAccountName": return pod.spec.serviceAccountName
    case "status.hostIP": return nodeIPs.first?.text ?? ""
    case "status.hostIPs": return nodeIPs.map(\.text).joined(separator: ",")
    case "status.podIP": return podIPs.first?.text ?? ""
    case "status.podIPs": return podIPs.map(\.text).joined(separator: ",")
    default: throw PodEnvironmentError("unsupported fieldPath: \(goQuoted(path))")
    }
  }

  /// The value of a `resourceFieldRef`, rounded up. `own` is the container of a selector that names none.
  func resource(_ selector: ResourceFieldSelector, of own: Container?) throws(PodEnvironmentError) -> String {
    let name = selector.containerName
    guard let container = name.isEmpty ? own : pod.containersOfAllKinds.first(where: { $0.name == name })
    else {
      throw PodEnvironmentError("container \(goQuoted(name)) not found")
    }
    let parts = selector.resource.split(separator: ".", maxSplits: 1).map(String.init)
    guard parts.count == 2, parts[0] == "limits" || parts[0] == "requests" else {
      throw PodEnvironmentError("unsupported container resource: \(goQuoted(selector.resource))")
    }
    let resource = parts[1]
    var candidates = [container.resources.requests[resource]]
    if parts[0] == "limits" {
      candidates = [container.resources.limits[resource]]
      if !resource.hasPrefix("hugepages-") {
        candidates += [pod.spec.resources?.limits[resource], allocatable[resource]]
      }
    }
    func count(_ quantity: Quantity) -> Int64 { resource == "cpu" ? quantity.milliValue : quantity.value }
    let amounts: [Int64] = candidates.compactMap { $0.map(count) }
    let amount = amounts.first { $0 > 0 } ?? 0
    let divisor = count(selector.divisor.flatMap { $0.sign > 0 ? $0 : nil } ?? Quantity(1))
    let (quotient, remainder) = amount.quotientAndRemainder(dividingBy: max(divisor, 1))
    return String(quotient + (remainder > 0 ? 1 : 0))
  }

  private static func lines(_ map: FieldMap<String>) -> String {
    map.map { "\($0.key)=\(goQuoted($0.value))" }.joined(separator: "\n")
  }
}
