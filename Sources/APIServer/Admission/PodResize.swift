internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Refuses a resize that the pod's node can never carry out. These are upstream's NodeDeclaredFeatureValidator
/// (KEP-5328) and PodResizeValidator (KEP-1287).
struct PodResize: AdmissionPlugin {
  let reader: any ObjectReader

  var resources: [GroupResource]? { [.pods] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.subresource == "resize", let pod = object, let old = request.old,
      !pod.isEmpty(at: "spec", "nodeName"),
      pod.at("metadata", "generation") != old.at("metadata", "generation")
    else { return }
    let name = pod.string(at: "spec", "nodeName")
    var node = try await reader.object(.nodes, namespace: "", name: name, isNewest: false)
    if node == nil { node = try await reader.object(.nodes, namespace: "", name: name, isNewest: true) }
    guard let node else { throw request.forbidden(pod, "node \(goQuoted(name)) not found") }

    let before = QuantitySpelling.align(old, with: pod, as: request.scope.served.storedAs)
    let declared = node.strings(at: "status", "declaredFeatures")
    let missing = requiredFeatures(pod.value(at: "spec"), before.value(at: "spec")).filter {
      !declared.contains($0)
    }
    if !missing.isEmpty {
      throw request.forbidden(
        pod,
        "pod update requires features \(missing.joined(separator: ", ")) which are not available on node "
          + goQuoted(name))
    }
    guard let (reason, message) = obstacle(pod.value(at: "spec"), node) else { return }
    // Autoscalers tell by the cause that they have to evict the pod instead.
    var status = request.forbidden(pod, message)
    status.details?.causes = [APIStatus.Cause(reason: reason, message: "", field: "")]
    throw status
  }

  private func requiredFeatures(_ new: JSONValue, _ old: JSONValue) -> [String] {
    var features: [String] = []
    if !JSONValue.areEquivalent(new["resources"], old["resources"]) {
      features.append("InPlacePodLevelResourcesVerticalScaling")
    }
    let resizesInitContainer = zip(new.array(at: "initContainers"), old.array(at: "initContainers")).contains
    {
      $0.string(at: "restartPolicy") != "Always" && !JSONValue.areEquivalent($0["resources"], $1["resources"])
    }
    if resizesInitContainer { features.append("InPlacePodVerticalScalingInitContainers") }
    return features
  }

  private func obstacle(_ spec: JSONValue, _ node: JSONValue) -> (reason: String, message: String)? {
    if let system = node.labels["kubernetes.io/os"]?.string, system != "linux" {
      return (
        "UnsupportedPlatform",
        "pod resize is only supported on linux nodes, node \(goQuoted(node.name)) is \(goQuoted(system))"
      )
    }
    let shortages = ["cpu", "memory"].compactMap { name -> String? in
      let requested = PodResources.request(name, of: spec)
      let allocatable = Quantity(node.string(at: "status", "allocatable", name)) ?? Quantity(0)
      guard allocatable < requested else { return nil }
      func shown(_ amount: Quantity) -> Int64 { name == "cpu" ? amount.milliValue : amount.value }
      return "\(name), requested: \(shown(requested)), allocatable: \(shown(allocatable))"
    }
    if shortages.isEmpty { return nil }
    return (
      "NodeCapacity", "node didn't have enough allocatable resources: " + shortages.joined(separator: "; ")
    )
  }
}
