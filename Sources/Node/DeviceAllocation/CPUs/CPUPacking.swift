/// Chooses CPUs that share as little hardware with other containers as possible, in upstream's order.
///
/// It takes whole sockets and NUMA nodes while the request is large enough, then whole cores, and then single threads.
/// At each level it begins with the part that has the fewest free CPUs, which keeps large parts free for large
/// requests. For example, let the cores be {0, 4}, {1, 5}, {2, 6} and {3, 7}, with CPU 0 reserved. A request for three
/// gets the whole core {1, 5}, and then thread 4, whose core is partly used already.
struct CPUPacking {
  private typealias CPU = MachineTopology.CPU
  /// Returns the number of the part that has the CPU.
  private typealias Level = (CPU) -> Int

  private let machine: MachineTopology
  private var free: [CPU]
  private var needed: Int
  /// Fewer than were asked for only if too few were free.
  private(set) var chosen: Set<Int> = []

  init(_ count: Int, among ids: Set<Int>, of machine: MachineTopology, prefersOneCache: Bool) {
    self.machine = machine
    free = machine.cpus.filter { ids.contains($0.id) }
    needed = count
    // A socket may have several NUMA nodes, or a node several sockets.
    let nodesAreLarger = machine.count(of: \.socket) >= machine.count(of: \.node)
    let large: [Level] = nodesAreLarger ? [\.node, \.socket] : [\.socket, \.node]
    let cores: [Level] = large + [\.core]
    takeWholeParts([large[0]])
    takeWholeParts(large)
    if prefersOneCache { takeFromCaches(nodesAreLarger ? [\.node, \.cache] : [\.socket, \.node, \.cache]) }
    takeWholeParts(cores)
    take(Array(freeParts(cores).joined().prefix(needed)))
  }

  /// The free CPUs of each part of the last level. Within each part of the level before, the fullest comes first.
  private func freeParts(_ levels: [Level]) -> [[CPU]] {
    levels.reduce([free]) { parts, level in
      parts.flatMap { part in
        Dictionary(grouping: part, by: level).sorted { ($0.value.count, $0.key) < ($1.value.count, $1.key) }
          .map(\.value)
      }
    }
  }

  private mutating func takeWholeParts(_ levels: [Level]) {
    guard let level = levels.last else { return }
    let whole = Dictionary(grouping: machine.cpus, by: level)
    for part in freeParts(levels) where part.count <= needed && part == whole[level(part[0])] { take(part) }
  }

  /// Takes whole caches, and then the rest from the first cache whose lowest cores have just enough (KEP-4800).
  private mutating func takeFromCaches(_ levels: [Level]) {
    let order = freeParts(levels).map { $0[0].cache }
    takeWholeParts(levels)
    let threads = machine.threadsPerCore
    for cache in order where needed > 0 {
      let cores = Set(free.filter { $0.cache == cache }.map(\.core)).sorted().prefix(
        (needed - 1) / threads + 1)
      let cpus = free.filter { cores.contains($0.core) }
      if cpus.count >= needed { take(Array(cpus.prefix(needed))) }
    }
  }

  private mutating func take(_ cpus: [CPU]) {
    let ids = Set(cpus.map(\.id))
    free.removeAll { ids.contains($0.id) }
    chosen.formUnion(ids)
    needed -= ids.count
  }
}
