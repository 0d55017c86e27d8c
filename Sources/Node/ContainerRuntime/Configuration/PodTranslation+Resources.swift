internal import CRI
internal import DeviceAllocation
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import SwiftProtobuf

extension PodTranslation {
  var cgroup: String { cgroupDriver.path(root: settings.cgroupRoot, pod.qualityOfService, podUID: pod.uid) }

  /// A pod has a limit of its own, or the sum of its containers' limits if each of them has one.
  var cgroupLimits: CgroupLimits {
    let spec = pod.spec
    var limits = pod.limits()
    for name in ["cpu", "memory"] where (spec.resources?.limits[name]?.sign ?? 0) <= 0 {
      let isBounded = (spec.containers + spec.initContainers).allSatisfy {
        ($0.resources.limits[name]?.sign ?? 0) > 0
      }
      if !isBounded { limits[name] = nil }
    }
    if cpuSets?.exclusive[pod.uid] != nil { limits["cpu"] = nil }
    let isBestEffort = pod.qualityOfService == .bestEffort
    let requests = pod.requests()
    var result = cgroupLimits(cpuRequest: isBestEffort ? nil : requests["cpu"], limits: limits)
    // Requests of huge pages equal their limits, but also have the pages that only the overhead names.
    result.hugePages = hugePageLimits(requests)
    result.processes = settings.podPIDsLimit.flatMap { $0 > 0 ? $0 : nil }
    return result
  }

  /// Runtimes that start a virtual machine take its size from this.
  var sandboxResources: CRIResources {
    let limits = pod.limits(.excludingOverhead)
    return resources(cgroupLimits(cpuRequest: pod.requests(.excludingOverhead)["cpu"], limits: limits))
  }

  var overheadResources: CRIResources {
    let overhead = pod.spec.overhead.dictionary
    return overhead.isEmpty
      ? CRIResources() : resources(cgroupLimits(cpuRequest: overhead["cpu"], limits: overhead))
  }

  func resources(of container: Container) -> CRIResources {
    let own = container.resources
    // A container without a limit has the pod's (KEP-2837). For CPU and memory, 0 means no limit.
    var limits = pod.spec.resources?.limits.dictionary ?? [:]
    for (name, amount) in own.limits.dictionary {
      if amount.isZero, name == "cpu" || name == "memory", limits[name] != nil { continue }
      limits[name] = amount
    }
    var result = resources(cgroupLimits(cpuRequest: own.requests["cpu"] ?? limits["cpu"], limits: limits))
    // Its CPUs limit it already, and a quota would only throttle it now and then.
    if settings.cpuCFSQuota, cpuSets?.exclusive[pod.uid]?[container.name] != nil { result.cpuQuota = -1 }
    result.oomScoreAdj = Int64(oomScoreAdjustment(of: container))
    result.hugepageLimits = hugePageLimits(limits).map { page in
      .with {
        $0.pageSize = page.name
        $0.limit = UInt64(page.limitBytes)
      }
    }
    if node.isCgroupV2 {
      // A container that has lost one of its processes is seldom of use.
      if !settings.singleProcessOOMKill { result.unified["memory.oom.group"] = "1" }
      if node.hasSwapAccounting { result.unified["memory.swap.max"] = String(swapBytes(of: container)) }
    } else if node.hasSwapAccounting {
      result.memorySwapLimitInBytes = result.memoryLimitInBytes
    }
    return result
  }

  /// A container gets the same share of the machine's swap as it requests of its memory.
  private func swapBytes(of container: Container) -> Int {
    guard settings.allowsSwap, pod.maySwap(container) else { return 0 }
    let share = Double(container.resources.requests["memory"]?.value ?? 0) / Double(node.memoryBytes)
    return (0...1).contains(share) ? Int(share * Double(node.swapBytes)) : 0
  }

  private func cgroupLimits(cpuRequest: Quantity?, limits: [String: Quantity]) -> CgroupLimits {
    var result = CgroupLimits(cpuRequest: cpuRequest, memoryLimit: limits["memory"])
    if settings.cpuCFSQuota { result.cpuQuota = limits["cpu"].flatMap(CgroupLimits.quota) }
    return result
  }

  /// One limit for each size that the machine has. A size that `amounts` does not name gets no pages.
  private func hugePageLimits(_ amounts: [String: Quantity]) -> [CgroupLimits.HugePages] {
    node.hugePageSizes.map { size in
      // One size has several names, such as 2Mi and 2048Ki.
      let named = amounts.filter { Quantity(hugePageResource: $0.key)?.value == Int64(size) }
      let amount = named.values.reduce(Quantity(0), +)
      return CgroupLimits.HugePages(size: size, limitBytes: max(0, Int(amount.value)))
    }
  }

  private func resources(_ limits: CgroupLimits) -> CRIResources {
    var result = CRIResources()
    result.cpuShares = Int64(limits.cpuShares)
    result.cpuPeriod = settings.cpuCFSQuota ? Int64(CgroupLimits.period) : 0
    result.cpuQuota = Int64(limits.cpuQuota ?? 0)
    result.memoryLimitInBytes = Int64(limits.memoryBytes ?? 0)
    return result
  }

  /// The kernel kills best-effort containers first, then those that have requested the least memory.
  private func oomScoreAdjustment(of container: Container) -> Int {
    let spec = pod.spec
    let quality = pod.qualityOfService
    if quality == .guaranteed || spec.priorityClassName == "system-node-critical" { return -997 }
    if quality == .bestEffort { return 1000 }
    func request(_ container: Container) -> Int128 {
      Int128(container.resources.requests["memory"]?.value ?? 0)
    }
    var bytes = request(container)
    // A sidecar outlives the containers that it serves.
    if container.restartPolicy == .always, spec.initContainers.contains(where: { $0.name == container.name })
    {
      bytes = max(bytes, spec.containers.map(request).min() ?? 0)
    }
    if let shared = spec.resources?.requests["memory"] {
      let claimed = pod.requests([.excludingPodLevel, .excludingOverhead])["memory"]?.value ?? 0
      bytes +=
        (Int128(shared.value) - Int128(claimed))
        / Int128(max(1, spec.containers.count + spec.initContainers.count))
    }
    return Int(min(max(1000 - 1000 * bytes / Int128(max(1, node.memoryBytes)), 3), 999))
  }
}
