/// The machine's online CPUs, and the hardware that they share.
package struct MachineTopology: Equatable, Sendable {
  /// One hardware thread. Each number identifies its part within the whole machine.
  package struct CPU: Equatable, Sendable {
    let id: Int
    /// The lowest ID among the threads of its core.
    let core: Int
    /// The last-level cache.
    let cache: Int
    let socket: Int
    let node: Int

    package init(id: Int, core: Int, cache: Int, socket: Int, node: Int) {
      (self.id, self.core, self.cache, self.socket, self.node) = (id, core, cache, socket, node)
    }
  }

  /// In the order of their IDs.
  let cpus: [CPU]
  /// From each NUMA node, including those without CPUs, to each other.
  let distances: [Int: [Int: Int]]

  package init(cpus: [CPU], distances: [Int: [Int: Int]] = [:]) {
    self.cpus = cpus.sorted { $0.id < $1.id }
    self.distances = distances
  }

  /// `read` returns the line of a file below `/sys/devices/system`, or nil if the file is missing. A kernel without
  /// NUMA has one node. Returns nil if the kernel lists no CPUs.
  package init?(read: (_ path: String) -> String?) {
    func list(_ path: String) -> [Int] { read(path).flatMap(CPUList.parse)?.sorted() ?? [] }
    var nodeOfCPU: [Int: Int] = [:]
    var distances: [Int: [Int: Int]] = [:]
    let nodes = list("node/online")
    for node in nodes {
      for id in list("node/node\(node)/cpulist") { nodeOfCPU[id] = node }
      let row = read("node/node\(node)/distance")?.split(separator: " ").map { Int(UInt8($0) ?? .max) } ?? []
      distances[node] = Dictionary(uniqueKeysWithValues: zip(nodes, row))
    }
    let cpus = list("cpu/online").map { id in
      let socket = read("cpu/cpu\(id)/topology/physical_package_id").flatMap { Int($0) } ?? 0
      return CPU(
        id: id, core: list("cpu/cpu\(id)/topology/thread_siblings_list").first ?? id,
        cache: read("cpu/cpu\(id)/cache/index3/id").flatMap { Int($0) } ?? socket, socket: socket,
        node: nodeOfCPU[id] ?? 0)
    }
    guard !cpus.isEmpty else { return nil }
    self.init(cpus: cpus, distances: distances)
  }

  package var ids: Set<Int> { Set(cpus.map(\.id)) }
  package var nodes: Set<Int> { Set(cpus.map(\.node)).union(distances.keys) }
  var threadsPerCore: Int { max(cpus.count / max(count(of: \.core), 1), 1) }

  func count(of part: (CPU) -> Int) -> Int { Set(cpus.map(part)).count }
}
