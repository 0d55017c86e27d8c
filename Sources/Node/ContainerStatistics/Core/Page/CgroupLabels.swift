internal import MetricTypes

/// The labels that all series of a cgroup share. They are most of the page, so they are rendered once and kept.
package struct CgroupLabels: Equatable, Sendable {
  package struct Pod: Sendable {
    let namespace: String
    let name: String
    let uid: String

    package init(namespace: String, name: String, uid: String) {
      (self.namespace, self.name, self.uid) = (namespace, name, uid)
    }
  }

  /// From the opening brace to the last label.
  let bytes: [UInt8]

  /// For the root, a QoS class or a pod. Queries leave these sums out by their empty `image`.
  package init(cgroup: String, pod: Pod? = nil) {
    self.init(cgroup: cgroup, pod: pod, container: "", name: "", image: "")
  }

  /// For a container or, if `container` is nil, a sandbox. The names are those that cAdvisor gets from each runtime.
  package init(cgroup: String, pod: Pod, container: String?, id: String, attempt: Int, image: String) {
    guard ContainerCgroupName.isOfCRIO(cgroup) else {
      self.init(cgroup: cgroup, pod: pod, container: container ?? "", name: id, image: image)
      return
    }
    let name = "k8s_\(container ?? "POD")_\(pod.name)_\(pod.namespace)_\(pod.uid)_\(attempt)"
    self.init(cgroup: cgroup, pod: pod, container: container ?? "POD", name: name, image: image)
  }

  private init(cgroup: String, pod: Pod?, container: String, name: String, image: String) {
    let labels = [
      ("container", container), ("id", cgroup.isEmpty ? "/" : cgroup), ("image", image), ("name", name),
      ("namespace", pod?.namespace ?? ""), ("pod", pod?.name ?? ""),
    ]
    bytes = Array(("{" + labels.map { "\($0)=\"\(MetricText.escaped($1))\"" }.joined(separator: ",")).utf8)
  }
}
