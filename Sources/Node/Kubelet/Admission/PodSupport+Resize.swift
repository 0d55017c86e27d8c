internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

extension PodSupport {
  /// Why the node never resizes the pod in this way. The messages are upstream's.
  static func obstacle(toResizing pod: Pod, to wanted: Pod, _ settings: Kubelet.Settings) -> PodWorker
    .Failure?
  {
    func changes(of resource: String) -> [(old: Container, new: Container)] {
      zip(pod.spec.initContainers + pod.spec.containers, wanted.spec.initContainers + wanted.spec.containers)
        .filter { $0.resources.requests[resource] != $1.resources.requests[resource] }.map {
          (old: $0, new: $1)
        }
    }
    if settings.cpuPolicy != nil, pod.qualityOfService == .guaranteed, !changes(of: "cpu").isEmpty {
      return .init(
        reason: "Infeasible",
        message: "Resize is infeasible for Guaranteed Pods alongside CPU Manager policy \"static\"")
    }
    guard settings.allowsSwap else { return nil }
    for (old, new) in changes(of: "memory")
    where !old.resizePolicy.contains(where: {
      $0.resourceName == "memory" && $0.restartPolicy == "RestartContainer"
    })
      && (pod.maySwap(old) || wanted.maySwap(new))
    {
      return .init(reason: "Infeasible", message: "In-place resize of containers with swap is not supported.")
    }
    return nil
  }
}
