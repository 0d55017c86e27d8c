/// How runtimes name the cgroup of a sandbox or container, below that of its pod. CRI does not tell.
package enum ContainerCgroupName {
  /// containerd's and CRI-O's names under the driver of the pod's cgroup.
  package static func candidates(id: String, podCgroup: String) -> [String] {
    let names =
      podCgroup.hasSuffix(".slice")
      ? ["cri-containerd-\(id).scope", "crio-\(id).scope"] : [id, "crio-\(id)"]
    return names.map { "\(podCgroup)/\($0)" }
  }

  static func isOfCRIO(_ cgroup: String) -> Bool {
    cgroup.split(separator: "/").last?.hasPrefix("crio-") == true
  }
}
