internal import InMemoryCluster
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// What must hold once faults and users have stopped and all nodes are back. Nothing here is ever relaxed.
struct Goals {
  let cluster: InMemoryCluster
  let pods: [PodFacts]
  let nodes: [Node]
  private let machines: [SimulatedMachine]
  private let devices: DeviceFacts
  private var found: [Violation] = []

  init(_ cluster: InMemoryCluster, _ machines: [SimulatedMachine]) {
    self.cluster = cluster
    self.machines = machines
    pods = cluster.list(Pod.self).map { PodFacts($0.json) }
    nodes = cluster.list(Node.self)
    devices = DeviceFacts(cluster)
  }

  /// Returns the goals that are not met, causes before their effects.
  consuming func unmet() -> [Violation] {
    checkNodes()
    checkVolumes()
    checkResourceClaims()
    checkPods()
    for machine in machines { check(machine) }
    checkGarbage()
    checkWorkloads()
    checkEndpoints()
    return found
  }

  mutating func report(_ violation: Violation) { found.append(violation) }

  mutating func require(
    _ holds: Bool, of object: some ResourceView, _ problem: @autoclosure () -> String,
    invariant: Invariant = .convergence
  ) {
    guard !holds else { return }
    let message = "\(type(of: object).groupVersionKind.kind) \(object.key) \(problem())"
    let subject = object.namespace.isEmpty || object.namespace == "default" ? object.name : object.namespace
    found.append(
      Violation(invariant, message, about: object is Pod ? subject : object.labels["app"] ?? subject))
  }

  private mutating func checkNodes() {
    for node in nodes {
      let isReady = node.status.conditions.contains { $0.type == "Ready" && $0.status == .true }
      require(isReady, of: node, "is not ready")
      require(node.spec.taints.isEmpty, of: node, "has the taints \(node.spec.taints.map(\.key))")
      require(!node.spec.podCIDR.isEmpty, of: node, "has no pod CIDR")
    }
  }

  private mutating func checkPods() {
    for pod in pods {
      let view = Pod(pod.json)
      require(!pod.isDeleting, of: view, "is still terminating")
      if pod.isTerminal {
        require(view.metadata.finalizers.isEmpty, of: view, "has ended and still has a finalizer")
      } else if pod.node.isEmpty {
        let node = nodes.first { fits(pod, on: $0) }
        require(node == nil, of: view, "is pending although it fits on \(node?.name ?? "")")
      } else {
        require(nodes.contains { $0.name == pod.node }, of: view, "is on \(pod.node), which is gone")
        let shouldBeReady = view.annotations[PodManifest.readyAnnotation] != "false"
        require(pod.isHealthy == shouldBeReady, of: view, shouldBeReady ? "is not ready" : "is ready")
      }
    }
  }

  /// Whether the node has room for the pod, if need be by preemption.
  private func fits(_ pod: PodFacts, on node: Node) -> Bool {
    guard pod.pinnedNode ?? node.name == node.name, devices.canServe(pod, on: node.name) else { return false }
    let staying = pods.filter { $0.node == node.name && !$0.isTerminal && $0.priority >= pod.priority }
    if pod.isAntiAffine, staying.contains(where: { $0.app == pod.app }) { return false }
    return pod.cpuMillis == 0 || staying.map(\.cpuMillis).reduce(pod.cpuMillis, +) <= Machines.cpuMillis
  }

  private mutating func checkGarbage() {
    var uids = Set(pods.map(\.uid))
    func objects<Object: ResourceView>(_ type: Object.Type) -> [any ResourceView] { cluster.list(type) }
    let all = [
      objects(Namespace.self), objects(Deployment.self), objects(ReplicaSet.self), objects(StatefulSet.self),
      objects(DaemonSet.self), objects(ControllerRevision.self), objects(CronJob.self), objects(Job.self),
      objects(ConfigMap.self), objects(Service.self), objects(EndpointSlice.self),
      objects(PersistentVolumeClaim.self), objects(Node.self), objects(Pod.self), objects(ResourceClaim.self),
    ].joined()
    uids.formUnion(all.map(\.uid))
    for object in all {
      require(!object.isDeleting, of: object, "is still being deleted")
      let lost = object.metadata.ownerReferences.first { !uids.contains($0.uid) }
      require(lost == nil, of: object, "still names its deleted owner \(lost?.name ?? "")")
    }
  }

  private mutating func checkVolumes() {
    let (claims, volumes) = (cluster.list(PersistentVolumeClaim.self), cluster.list(PersistentVolume.self))
    for claim in claims {
      if let volume = volumes.first(where: { $0.name == claim.spec.volumeName }) {
        require(
          volume.spec.claimRef?.uid == claim.uid, of: claim, "has a volume of another", invariant: .volumes)
        require(claim.status.phase == "Bound", of: claim, "has a volume and is \(claim.status.phase)")
      } else if cluster.get(StorageClass.self, claim.spec.storageClassName ?? "")?.volumeBindingMode
        != "WaitForFirstConsumer"
      {
        let free = volumes.first {
          $0.spec.claimRef == nil && $0.spec.storageClassName == claim.spec.storageClassName
        }
        require(free == nil, of: claim, "is pending although \(free?.name ?? "") is free")
      }
    }
    for volume in volumes {
      let claim = claims.first { $0.uid == volume.spec.claimRef?.uid }
      let phase = volume.spec.claimRef == nil ? "Available" : claim == nil ? "Released" : "Bound"
      let isDue = phase == "Released" && volume.spec.persistentVolumeReclaimPolicy == "Delete"
      require(!isDue, of: volume, "has outlived its claim")
      require(volume.status.phase == phase, of: volume, "is \(volume.status.phase), not \(phase)")
      require(claim?.spec.volumeName ?? volume.name == volume.name, of: volume, "is reserved and not used")
    }
  }

  private mutating func checkResourceClaims() {
    let active = Set(pods.filter { !$0.isTerminal }.map(\.uid))
    for claim in devices.claims where claim.status.allocation != nil {
      let consumers = claim.status.reservedFor.map(\.uid)
      require(
        !consumers.isEmpty && active.isSuperset(of: consumers), of: claim,
        "keeps devices for a pod that is done")
    }
  }

  private mutating func checkEndpoints() {
    let slices = cluster.list(EndpointSlice.self)
    for service in cluster.list(Service.self) {
      let selected = pods.filter { pod in
        pod.namespace == service.namespace
          && service.spec.selector.allSatisfy { pod.labels[$0.key]?.string == $0.value }
      }
      let ready = selected.filter(\.isHealthy).map { "\($0.name) \($0.json.string(at: "status", "podIP"))" }
      let own = slices.filter { $0.labels["kubernetes.io/service-name"] == service.name }
      let inSlices = own.flatMap(\.endpoints).filter { $0.conditions.ready == true }.map {
        "\($0.targetRef?.name ?? "") \($0.addresses.joined())"
      }
      let subsets = cluster.get(Endpoints.self, service.key)?.subsets ?? []
      let inEndpoints = subsets.flatMap(\.addresses).map { "\($0.targetRef?.name ?? "") \($0.ip)" }
      for (kind, listed) in [("EndpointSlices", inSlices), ("Endpoints", inEndpoints)] {
        require(
          listed.sorted() == ready.sorted(), of: service,
          "has \(listed.sorted()) in its \(kind), and the ready pods are \(ready.sorted())",
          invariant: .endpoints)
      }
    }
  }
}
