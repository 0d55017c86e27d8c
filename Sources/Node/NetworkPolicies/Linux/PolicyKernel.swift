internal import KubeObject
internal import NFTables
internal import Netlink
internal import Programs

/// The two tables in the kernel. The program nft loads them and adds chains, and everything else goes by netlink.
actor PolicyKernel {
  private static let nft = Program("nft")

  private var socket: NetlinkSocket?
  /// False while the tables are being replaced.
  private var isLoaded = false
  /// Before Linux 6.2 a chain stays in use for a moment after its last element is gone.
  private var unused: [(chains: [String], sets: [String])] = []
  /// Addresses that have left their port, and whose flows the next holder must not inherit.
  private var released: Set<IPAddress> = []
  private var reportedDrops: Set<DroppedConnection> = []

  private func table(_ name: TableName) throws(NetlinkError) -> KernelTable {
    if let socket { return KernelTable(name, socket: socket) }
    socket = try NetlinkSocket(.netfilter)
    return try table(name)
  }

  private func hasRules(_ name: TableName) -> Bool {
    (try? table(name).hasRules(in: PolicyTables.entryChain)) ?? false
  }

  var hasLostRules: Bool { isLoaded && !(hasRules(PolicyTables.filter) && hasRules(PolicyTables.guardian)) }

  /// Cuts off all pods, unless an earlier process has left its tables.
  func closeUnlessLoaded() async throws {
    guard !hasRules(PolicyTables.filter) else { return }
    try await Self.nft.run(["-f", "-"], input: Array(PolicyTables.closureScript.utf8))
  }

  func removeTables() throws {
    isLoaded = false
    // A kernel without netfilter has no table.
    guard let filter = try? table(PolicyTables.filter) else { return }
    try filter.delete()
    try table(PolicyTables.guardian).delete()
  }

  func apply(_ update: PolicyUpdate) async throws {
    let (filter, guardian) = (try table(PolicyTables.filter), try table(PolicyTables.guardian))
    let bound = Self.bindings(among: update.guardian.added)
    if update.tables != nil {
      (isLoaded, unused) = (false, [])
      // Addresses may have changed hands while no process ran.
      for (address, port) in try Self.bindings(in: guardian) where bound[address] != port {
        released.insert(address)
      }
      try deleteInheritedFlows(of: Set(bound.keys))
    }
    if let script = update.script {
      try await Self.nft.run(["-f", "-"], input: Array(script.utf8), timeout: .seconds(120))
    }
    guard update.tables == nil else { return isLoaded = true }
    try guardian.change(removing: update.guardian.removed, adding: [])
    released.formUnion(Self.bindings(among: update.guardian.removed).keys)
    try filter.change(removing: update.filter.removed, adding: update.filter.added)
    try deleteInheritedFlows(of: Set(bound.keys))
    try guardian.change(removing: [], adding: update.guardian.added)
    unused = (unused + [(update.unusedChains, update.unusedSets)]).filter {
      (try? filter.delete(chains: $0.chains, sets: $0.sets)) == nil
    }
  }

  /// Finding flows reads the kernel's whole table, so an update does it only for an address that is reused at once.
  private func deleteInheritedFlows(of addresses: Set<IPAddress>) throws {
    guard !released.isDisjoint(with: addresses) else { return }
    try Conntrack(socket: table(PolicyTables.filter).socket).deleteFlows(of: released)
    released = []
  }

  /// Updates go on meanwhile.
  func deleteReleasedFlows() async {
    guard !released.isEmpty else { return }
    let addresses = released
    let deletion = Task.detached {
      try Conntrack(socket: NetlinkSocket(.netfilter)).deleteFlows(of: addresses)
    }
    if (try? await deletion.value) != nil { released.subtract(addresses) }
  }

  /// The drops that the kernel has recorded since the last call. It records each again after 10 s.
  func takeDrops() -> [DroppedConnection] {
    guard isLoaded, let filter = try? table(PolicyTables.filter) else { return [] }
    var drops: Set<DroppedConnection> = []
    for direction in Direction.allCases {
      for family in IPAddress.Family.all {
        try? filter.forEachElement(of: family.drops(direction)) { key, _ in
          if let drop = DroppedConnection(key: Array(key), direction, family) { drops.insert(drop) }
        }
      }
    }
    let known = exchange(&reportedDrops, with: drops)
    return Array(drops.subtracting(known))
  }

  /// The port of each address.
  private static func bindings(among elements: [SetElement]) -> [IPAddress: String] {
    var ports: [IPAddress: String] = [:]
    for element in elements {
      if case .interface(let port)? = element.key.first, case .address(let address)? = element.key.last {
        ports[address] = port
      }
    }
    return ports
  }

  private static func bindings(in guardian: KernelTable) throws(NetlinkError) -> [IPAddress: String] {
    var ports: [IPAddress: String] = [:]
    for family in IPAddress.Family.all {
      try guardian.forEachElement(of: family.bindings) { key, _ in
        guard let address = IPAddress(bytes: Array(key.dropFirst(16))) else { return }
        ports[address] = String(decoding: key.prefix(16).prefix { $0 != 0 }, as: UTF8.self)
      }
    }
    return ports
  }
}
