internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A pod with what it uses.
struct EvictionCandidate {
  var pod: Pod
  var usage: ResourceUsage.Pod
  var hasDedicatedImageFileSystem: Bool

  /// The pod to evict first: one that uses more than it has requested, then the lowest priority, then the
  /// greatest excess. For process IDs, priority comes first.
  static func first(of candidates: [EvictionCandidate], for signal: EvictionThreshold.Signal) -> Self? {
    candidates.map { candidate in
      let excess = Int128(candidate.used(signal)) - Int128(candidate.requested(signal))
      let isWithin = signal != .processes && excess <= 0
      return (
        rank: (isWithin ? 1 : 0, candidate.pod.spec.priority ?? 0, -excess, candidate.pod.uid), candidate
      )
    }
    .min { $0.rank < $1.rank }?.1
  }

  /// Why the pod is evicted. The Vertical Pod Autoscaler raises the requests of the containers that the annotations name.
  func failure(for shortage: NodePressure.Shortage) -> PodWorker.Failure {
    let (signal, resource) = (shortage.signal, shortage.signal.resource)
    func text(_ amount: Int) -> String {
      let isCount = resource == "inodes" || signal == .processes
      return Quantity(Int64(amount), format: isCount ? .decimalSI : .binarySI).canonical
    }
    func blame(_ subject: String, used: Int, request: Quantity) -> String {
      "\(subject) was using \(text(used)), request is \(request.canonical), has larger consumption of \(resource). "
    }
    let offenders = offenders(signal)
    var message =
      "The node was low on resource: \(resource). "
      + "Threshold quantity: \(text(shortage.threshold)), available: \(text(shortage.available)). "
    var annotations = [
      "starved_resource": resource,
      "offending_containers": offenders.map(\.name).joined(separator: ","),
      "offending_containers_usage": offenders.map { text($0.used) }.joined(separator: ","),
    ]
    if signal == .memory, let request = pod.spec.resources?.requests[resource] {
      message += blame("Pod \(pod.name)", used: usage.workingSetBytes, request: request)
      annotations["offending_pod"] = pod.name
      annotations["offending_pod_usage"] = text(usage.workingSetBytes)
    }
    for (name, used, request) in offenders {
      message += blame("Container \(name)", used: used, request: request)
    }
    return PodWorker.Failure(
      reason: PodWorker.Failure.evicted, message: message, isDisruption: true, annotations: annotations)
  }

  /// The running containers that use more than they request. Ephemeral ones cannot request anything, and are left out.
  private func offenders(_ signal: EvictionThreshold.Signal) -> [(name: String, used: Int, request: Quantity)]
  {
    let specs = Dictionary(grouping: pod.spec.initContainers + pod.spec.containers, by: \.name)
    return usage.containers.compactMap { container in
      let used: Int? =
        switch signal {
        case .memory: container.memory?.workingSetBytes
        case .nodeBytes, .imageBytes: container.diskBytes
        case .nodeInodes, .imageInodes, .processes: nil
        }
      guard let used, let spec = specs[container.name]?.first else { return nil }
      let request = spec.resources.requests[signal.resource] ?? Quantity(0)
      return used > request.value ? (container.name, used, request) : nil
    }
  }

  /// Which limit of local storage the pod has exceeded, as upstream's signal and the message of its eviction.
  var exceededLimit: (signal: String, message: String)? {
    for volume in pod.spec.volumes {
      guard let used = usage.volumes[volume.name], let limit = volume.emptyDir?.sizeLimit, limit.sign > 0,
        used.bytes > limit.value
      else { continue }
      return (
        "emptydirfs.limit",
        "Usage of EmptyDir volume \"\(volume.name)\" exceeds the limit \"\(limit.canonical)\". "
      )
    }
    guard let podLimit = pod.limits()["ephemeral-storage"], podLimit.sign > 0 else { return nil }
    if let used = usage.ephemeralStorage, used.bytes > podLimit.value {
      return (
        "ephemeralpodfs.limit",
        "Pod ephemeral local storage usage exceeds the total limit of containers \(podLimit.canonical). "
      )
    }
    // As upstream, an init container that has finished is not held to its own limit.
    let regular = Set(pod.spec.containers.map(\.name))
    let exited = usage.exitedContainers.filter { regular.contains($0.name) }
    let instances = Dictionary(grouping: usage.containers + exited, by: \.name)
    for container in pod.spec.initContainers + pod.spec.containers {
      guard let limit = container.resources.limits["ephemeral-storage"], limit.sign > 0,
        let used = instances[container.name]?.map(\.diskBytes).max(), used > limit.value
      else { continue }
      return (
        "ephemeralcontainerfs.limit",
        "Container \(container.name) exceeded its local ephemeral storage limit \"\(limit.canonical)\". "
      )
    }
    return nil
  }

  private func requested(_ signal: EvictionThreshold.Signal) -> Int {
    Int(pod.requests()[signal.resource]?.value ?? 0)
  }

  private func used(_ signal: EvictionThreshold.Signal) -> Int {
    switch signal {
    case .memory: usage.workingSetBytes
    case .nodeBytes, .imageBytes: disk(signal)?.bytes ?? 0
    case .nodeInodes, .imageInodes: disk(signal)?.inodes ?? 0
    case .processes: usage.processCount ?? 0
    }
  }

  /// What the pod's eviction would free on the signal's file system.
  private func disk(_ signal: EvictionThreshold.Signal) -> ResourceUsage.Disk? {
    let containers = usage.containers + usage.exitedContainers
    let volumes = ResourceUsage.Disk.sum(Array(usage.volumes.values))
    let onNode = containers.map(\.logs) + [volumes, usage.kubeletFiles, usage.deletedOnNodeDisk]
    let onImages = containers.map(\.writableLayer) + [usage.runtimeFiles, usage.deletedOnImageDisk]
    guard hasDedicatedImageFileSystem else { return .sum(onNode + onImages) }
    return .sum(signal.isOfImageFileSystem ? onImages : onNode)
  }
}

extension ResourceUsage.Pod {
  var workingSetBytes: Int {
    memory?.workingSetBytes ?? containers.compactMap(\.memory?.workingSetBytes).clampedSum
  }
}

extension ResourceUsage.Container {
  fileprivate var diskBytes: Int { ResourceUsage.Disk.sum([writableLayer, logs])?.bytes ?? 0 }
}
