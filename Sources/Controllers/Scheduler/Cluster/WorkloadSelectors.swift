import KubeObject

/// The selectors of Services and workloads, which say among which pods a pod is spread by default.
struct WorkloadSelectors: Sendable {
  private(set) var services: [ObjectKey: LabelSelector] = [:]
  var controllers: [WorkloadKey: LabelSelector] = [:]
  private var serviceIndex = SelectorIndex<ObjectKey>()

  mutating func setService(_ key: ObjectKey, selector: LabelSelector?) {
    services[key] = selector
    serviceIndex.insert(key, selector: selector ?? .nothing, namespace: key.namespace)
  }

  /// Returns the selector for the pods that are in all of the pod's Services and belong to its controller.
  func peers(of pod: PodLabels, controller: WorkloadKey?) -> LabelSelector? {
    var requirements = controller.flatMap { controllers[$0] }?.requirements ?? []
    for key in serviceIndex.candidates(for: pod).sorted() {
      guard let selector = services[key], selector.matches(pod.labels) else { continue }
      requirements += selector.requirements
    }
    return requirements.isEmpty ? nil : LabelSelector(requirements: requirements)
  }
}
