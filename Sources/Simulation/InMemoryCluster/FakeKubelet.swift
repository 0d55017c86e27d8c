package import KubeObject
package import KubeTypes

/// Stands in for a scheduler and kubelets in tests that only need pods to become ready.
///
/// It starts each pending pod once. A test can then change the pod with `setReady` or `finish`.
package struct FakeKubelet {
  /// The node for pods that have none. With nil they run without a node, and so vanish at once when deleted.
  /// A DaemonSet's pod is always bound to the node that its affinity names.
  package var node: String?
  /// Whether a deleted pod on a node is removed. If not, it stays terminating.
  package var finishesDeletions: Bool
  /// Which pods to start. The others stay pending.
  package var starts: (Pod) -> Bool

  package init(
    node: String? = nil, finishesDeletions: Bool = true, starts: @escaping (Pod) -> Bool = { _ in true }
  ) {
    self.node = node
    self.finishesDeletions = finishesDeletions
    self.starts = starts
  }

  func sync(_ pod: Pod, in cluster: InMemoryCluster) throws(APIStatus) {
    let phase = pod.status.phase
    if pod.isDeleting {
      guard finishesDeletions else { return }
      if phase != .succeeded, phase != .failed, !pod.metadata.finalizers.isEmpty {
        try cluster.finish(pod.name, in: pod.namespace, exitCode: 137)
      } else if pod.metadata.deletionGracePeriodSeconds != 0 {
        try cluster.delete(Pod.self, pod.name, in: pod.namespace, propagation: nil, gracePeriodSeconds: 0)
      }
    } else if pod.spec.nodeName.isEmpty, let node = Self.pinnedNode(of: pod) ?? node {
      try cluster.bind(pod.name, in: pod.namespace, to: node)
    } else if phase == .pending, starts(pod) {
      try cluster.setReady(pod.name, in: pod.namespace)
    }
  }

  private static func pinnedNode(of pod: Pod) -> String? {
    let terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?
      .nodeSelectorTerms
    return terms?.first?.matchFields.first?.values.first
  }
}

/// What a kubelet reports about a pod.
extension InMemoryCluster {
  /// Makes a pod run, with an address, and be ready or not.
  package func setReady(_ name: String, in namespace: String = "default", _ isReady: Bool = true)
    throws(APIStatus)
  {
    let number = server.store.revision
    try update(Pod.self, name, in: namespace, subresource: "status") { pod in
      pod.status.phase = .running
      pod.status.startTime = pod.status.startTime ?? now
      if pod.status.podIP.isEmpty {
        let address = "10.\(128 + number >> 16 & 127).\(number >> 8 & 255).\(number & 255)"
        pod.status.podIP = address
        pod.status.podIPs = [PodIP.with { $0.ip = address }]
      }
      setReadyCondition(of: &pod, to: isReady)
    }
  }

  /// Ends all containers of a pod. It has succeeded if the exit code is 0, and failed otherwise.
  package func finish(_ name: String, in namespace: String = "default", exitCode: Int = 0) throws(APIStatus) {
    try update(Pod.self, name, in: namespace, subresource: "status") { pod in
      let terminated = ContainerStateTerminated.with {
        $0.exitCode = exitCode
        $0.finishedAt = now
      }
      pod.status.phase = exitCode == 0 ? .succeeded : .failed
      pod.status.containerStatuses = pod.spec.containers.map { container in
        ContainerStatus.with {
          $0.name = container.name
          $0.image = container.image
          $0.state.terminated = terminated
        }
      }
      setReadyCondition(of: &pod, to: false)
    }
  }

  private func setReadyCondition(of pod: inout Pod, to isReady: Bool) {
    let status = ConditionStatus(isReady)
    guard !pod.status.conditions.contains(where: { $0.type == "Ready" && $0.status == status }) else {
      return
    }
    pod.status.conditions.removeAll { $0.type == "Ready" }
    pod.status.conditions.append(
      PodCondition.with {
        $0.type = "Ready"
        $0.status = status
        $0.lastTransitionTime = now
      })
  }
}
