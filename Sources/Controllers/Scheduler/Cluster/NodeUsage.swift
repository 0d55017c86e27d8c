import KubeHelpers

/// The sum of what the pods of one node take.
struct NodeUsage: Equatable, Sendable {
  private(set) var podCount = 0
  private(set) var cpu = ResourceTotal()
  private(set) var memory = ResourceTotal()
  private(set) var ephemeralStorage = ResourceTotal()
  private(set) var scoredCPU = ResourceTotal()
  private(set) var scoredMemory = ResourceTotal()
  private(set) var scalars: [String: ResourceTotal] = [:]
  /// By number, because a pod may take tens of thousands.
  private(set) var ports: [Int: [HostPort: Int]] = [:]
  private(set) var disks: [InlineDisk: Int] = [:]

  /// - Parameter sign: 1 for a pod that comes, -1 for one that goes.
  mutating func count(_ pod: PodFootprint, sign: Int) {
    podCount += sign
    cpu.add(sign * pod.requests.cpu)
    memory.add(sign * pod.requests.memory)
    ephemeralStorage.add(sign * pod.requests.ephemeralStorage)
    scoredCPU.add(sign * pod.scoredCPU)
    scoredMemory.add(sign * pod.scoredMemory)
    for scalar in pod.requests.scalars {
      var total = scalars[scalar.name] ?? ResourceTotal()
      total.add(sign * scalar.amount)
      scalars[scalar.name] = total.amount == 0 ? nil : total
    }
    for port in pod.ports {
      ports[port.number, default: [:]].adjust(port, by: sign)
      if ports[port.number]?.isEmpty == true { ports[port.number] = nil }
    }
    for disk in pod.disks { disks.adjust(disk, by: sign) }
  }

  subscript(name: ResourceName) -> Int {
    switch name {
    case .cpu: cpu.amount
    case .memory: memory.amount
    case .ephemeralStorage: ephemeralStorage.amount
    case .scalar(let name): scalars[name]?.amount ?? 0
    }
  }
}
