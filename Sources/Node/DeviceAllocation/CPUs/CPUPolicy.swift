/// The static policy of the CPU manager (KEP-3570): which CPUs a container may have for itself.
package struct CPUPolicy: Sendable {
  /// The stable keys of `cpuManagerPolicyOptions`.
  package enum Option: String, CaseIterable, Sendable {
    case wholeCores = "full-pcpus-only"
    case strictReservation = "strict-cpu-reservation"
    case oneCache = "prefer-align-cpus-by-uncorecache"
  }

  let machine: MachineTopology
  let options: Set<Option>
  /// The CPUs that are not reserved for the system.
  package let allocatable: Set<Int>

  package init(_ machine: MachineTopology, reserved: Set<Int>, options: Set<Option> = []) {
    self.machine = machine
    self.options = options
    allocatable = machine.ids.subtracting(reserved)
  }

  /// Reserves the CPUs that a first container would get.
  package init(_ machine: MachineTopology, reservedCount count: Int, options: Set<Option> = []) {
    let packing = CPUPacking(
      count, among: machine.ids, of: machine, prefersOneCache: options.contains(.oneCache))
    self.init(machine, reserved: packing.chosen, options: options)
  }

  /// The CPUs of the containers that have none of their own. Where a strict reservation would leave none, they get the
  /// reserved ones, because the runtime takes an empty set for all CPUs.
  func sharedPool(besides held: Set<Int>) -> Set<Int> {
    let unreserved = allocatable.subtracting(held)
    return options.contains(.strictReservation) && !unreserved.isEmpty
      ? unreserved : machine.ids.subtracting(held)
  }

  /// Why a container cannot have that many of these CPUs. The messages are upstream's, and so is the rule that
  /// the `reusable` CPUs of init containers do not count as whole cores.
  func obstacle(to count: Int, among free: Set<Int>, reusable: Int) -> PodRejection? {
    guard options.contains(.wholeCores) else {
      let available = free.count + reusable
      return count <= available
        ? nil
        : .unexpected(
          "not enough cpus available to satisfy request: requested=\(count), available=\(available)")
    }
    let threads = machine.threadsPerCore
    guard count.isMultiple(of: threads) else {
      return .partialCores("requested \(count) cpus not multiple cpus per core = \(threads)")
    }
    let reservedCores = Set(machine.cpus.filter { !allocatable.contains($0.id) }.map(\.core))
    let usable = machine.cpus.count { free.contains($0.id) && !reservedCores.contains($0.core) }
    guard count > usable else { return nil }
    return .partialCores(
      "not enough free physical CPUs: available physical CPUs = \(usable), requested CPUs = \(count), "
        + "CPUs per core = \(threads)")
  }

  /// Takes as many as possible from these NUMA nodes, and the rest from any.
  func choose(_ count: Int, among free: Set<Int>, on nodes: NUMANodes) -> Set<Int> {
    func pack(_ count: Int, among ids: Set<Int>) -> Set<Int> {
      CPUPacking(count, among: ids, of: machine, prefersOneCache: options.contains(.oneCache)).chosen
    }
    let near = machine.cpus.filter { !nodes.isDisjoint(with: NUMANodes(ids: [$0.node])) }.map(\.id)
    let aligned = pack(count, among: free.intersection(near))
    return aligned.union(pack(count - aligned.count, among: free.subtracting(aligned)))
  }
}
