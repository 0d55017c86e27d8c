internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// A pod with what it uses.
struct EvictionCandidate {
  var pod: Pod
  var usage: ResourceUsage.Pod

  /// The pod to evict first: one that uses more than it has requested, then the lowest priority, then the
  /// greatest excess. Inodes and process IDs cannot be requested, so priority comes first for them.
  static func first(of candidates: [EvictionCandidate], for signal: EvictionThreshold.Signal) -> Self? {
    let isRequestable = [.memory, .nodeBytes, .imageBytes].contains(signal)
    return candidates.map { candidate in
      let excess = Int128(candidate.used(signal)) - Int128(candidate.requested(signal))
      let isWithin = isRequestable && excess <= 0
      return (
        rank: (isWithin ? 1 : 0, candidate.pod.spec.priority ?? 0, -excess, candidate.pod.uid), candidate
      )
    }
    .min { $0.rank < $1.rank }?.1
  }

  func message(for shortage: NodePressure.Shortage) -> String {
    let signal = shortage.signal
    func text(_ amount: Int) -> String {
      let isCount = signal.resource == "inodes" || signal == .processes
      return Quantity(Int64(amount), format: isCount ? .decimalSI : .binarySI).canonical
    }
    return "The node was low on resource: \(signal.resource). "
      + "Threshold quantity: \(text(shortage.threshold)), available: \(text(shortage.available)). "
      + "Pod \(pod.name) was using \(text(used(signal))), request is \(text(requested(signal))). "
  }

  /// Which limit of local storage the pod has exceeded, as the message of its eviction.
  var exceededLimit: String? {
    for volume in pod.spec.volumes {
      guard let used = usage.volumes[volume.name], let limit = volume.emptyDir?.sizeLimit, limit.sign > 0,
        used.bytes > limit.value
      else { continue }
      return "Usage of EmptyDir volume \"\(volume.name)\" exceeds the limit \"\(limit.canonical)\". "
    }
    guard let podLimit = pod.limits()["ephemeral-storage"], podLimit.sign > 0 else { return nil }
    if used(.nodeBytes) > podLimit.value {
      return "Pod ephemeral local storage usage exceeds the total limit of containers \(podLimit.canonical). "
    }
    for container in pod.spec.initContainers + pod.spec.containers {
      guard let limit = container.resources.limits["ephemeral-storage"], limit.sign > 0,
        let used = usage.containers.first(where: { $0.name == container.name }),
        used.disks.map(\.bytes).clampedSum > limit.value
      else { continue }
      return "Container \(container.name) exceeded its local ephemeral storage limit \"\(limit.canonical)\". "
    }
    return nil
  }

  private func requested(_ signal: EvictionThreshold.Signal) -> Int {
    Int(pod.requests()[signal.resource]?.value ?? 0)
  }

  private func used(_ signal: EvictionThreshold.Signal) -> Int {
    switch signal {
    case .memory: usage.workingSetBytes
    case .nodeBytes, .imageBytes: disks.map(\.bytes).clampedSum
    case .nodeInodes, .imageInodes: disks.map(\.inodes).clampedSum
    case .processes: usage.processCount ?? 0
    }
  }

  /// A volume in memory counts as memory.
  private var disks: [ResourceUsage.Disk] {
    usage.containers.flatMap(\.disks)
      + pod.spec.volumes.filter { $0.emptyDir?.medium == "" }.compactMap { usage.volumes[$0.name] }
  }
}

extension ResourceUsage.Pod {
  var workingSetBytes: Int {
    memory?.workingSetBytes ?? containers.compactMap(\.memory?.workingSetBytes).clampedSum
  }
}

extension ResourceUsage.Container {
  fileprivate var disks: [ResourceUsage.Disk] { [writableLayer, logs].compactMap { $0 } }
}
