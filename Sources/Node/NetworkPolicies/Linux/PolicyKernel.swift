internal import Host
internal import KubeObject
internal import NFTables
internal import Netlink
internal import Programs

/// The two tables in the kernel. The program nft loads them and adds chains, and everything else goes by netlink.
actor PolicyKernel {
  /// What the tables must hold.
  private enum Content {
    /// There are none, or they are being replaced.
    case unknown
    /// The closure has only one of them.
    case closed(TableDigest)
    case complete(filter: TableDigest, guardian: TableDigest)
  }

  private struct Interference: Error, CustomStringConvertible {
    let description = "another program has changed the tables while they were loaded"
  }

  private static let nft = Program("nft")
  /// After reading the tables, it waits this many times as long before it does so again.
  private static let restFactor = 50

  private var socket: NetlinkSocket?
  private var content = Content.unknown
  /// While nft runs, the tables may be ahead of `content`.
  private var isUpdating = false
  /// The kernel's count of commits when the tables were last found right.
  private var verifiedGeneration: UInt32?
  private var nextVerification = Duration.zero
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

  private func isInForce(_ name: TableName) -> Bool {
    (try? table(name).hasRules(in: PolicyTables.entryChain) && !table(name).isDormant()) ?? false
  }

  /// Whether another program has changed the tables. A flush shows at once. For smaller changes they are read
  /// whole, but only after a commit to any table, and in at most a fiftieth of the time.
  var hasLostRules: Bool {
    let expected: [(name: TableName, digest: TableDigest)] =
      switch content {
      case .unknown: []
      case .closed(let filter): [(PolicyTables.filter, filter)]
      case .complete(let filter, let guardian):
        [(PolicyTables.filter, filter), (PolicyTables.guardian, guardian)]
      }
    guard !expected.isEmpty else { return false }
    guard expected.allSatisfy({ isInForce($0.name) }) else { return true }
    let (start, generation) = (Clocks.uptime, try? table(PolicyTables.filter).generation())
    guard !isUpdating, start >= nextVerification, generation == nil || generation != verifiedGeneration
    else { return false }
    defer { nextVerification = start + (Clocks.uptime - start) * Self.restFactor }
    // A listing can miss elements while the kernel resizes their set, so a difference must show twice.
    let isIntact = expected.allSatisfy { name, digest in
      (1...2).contains { _ in (try? table(name).digest()) == digest }
    }
    if isIntact { verifiedGeneration = generation }
    return !isIntact
  }

  /// Takes the tables of an earlier process as they are. Returns false unless both are in force.
  func adoptTables() -> Bool {
    guard isInForce(PolicyTables.filter), isInForce(PolicyTables.guardian) else { return false }
    if let filter = try? table(PolicyTables.filter).digest(),
      let guardian = try? table(PolicyTables.guardian).digest()
    {
      content = .complete(filter: filter, guardian: guardian)
    }
    return true
  }

  /// Cuts off all pods. After a failure, `hasLostRules` is true.
  func close() async throws {
    content = .unknown
    var digest = TableDigest()
    defer { content = .closed(digest) }
    try await Self.nft.run(["-f", "-"], input: Array(PolicyTables.closureScript.utf8))
    digest = try table(PolicyTables.filter).digest()
  }

  func removeTables() throws {
    content = .unknown
    // A kernel without netfilter has no table.
    guard let filter = try? table(PolicyTables.filter) else { return }
    try filter.delete()
    try table(PolicyTables.guardian).delete()
  }

  func apply(_ update: PolicyUpdate) async throws {
    isUpdating = true
    defer { isUpdating = false }
    do {
      if let tables = update.tables {
        try await replace(tables, by: update)
      } else {
        try await change(by: update)
      }
    } catch {
      // A replacement follows.
      content = .unknown
      throw error
    }
  }

  private func replace(_ tables: PolicyTables, by update: PolicyUpdate) async throws {
    (content, unused) = (.unknown, [])
    let bound = Self.bindings(among: update.guardian.added)
    // Addresses may have changed hands while no process ran.
    for (address, port) in try Self.bindings(in: table(PolicyTables.guardian)) where bound[address] != port {
      released.insert(address)
    }
    try deleteInheritedFlows(of: Set(bound.keys))
    try await runScript(of: update)
    var (filter, guardian) = (TableDigest(), TableDigest())
    try record(tables.filterChains + update.newChains, of: PolicyTables.filter, in: &filter)
    try record(tables.guardianChains, of: PolicyTables.guardian, in: &guardian)
    filter.change(removing: [], adding: update.filter.added)
    guardian.change(removing: [], adding: update.guardian.added)
    content = .complete(filter: filter, guardian: guardian)
  }

  private func change(by update: PolicyUpdate) async throws {
    guard case .complete(var filterDigest, var guardianDigest) = content else {
      preconditionFailure("only tables that were loaded are changed")
    }
    try await runScript(of: update)
    try record(update.newChains, of: PolicyTables.filter, in: &filterDigest)
    let (filter, guardian) = (try table(PolicyTables.filter), try table(PolicyTables.guardian))
    try guardian.change(removing: update.guardian.removed, adding: [])
    released.formUnion(Self.bindings(among: update.guardian.removed).keys)
    try filter.change(removing: update.filter.removed, adding: update.filter.added)
    try deleteInheritedFlows(of: Set(Self.bindings(among: update.guardian.added).keys))
    try guardian.change(removing: [], adding: update.guardian.added)
    filterDigest.change(removing: update.filter.removed, adding: update.filter.added)
    guardianDigest.change(removing: update.guardian.removed, adding: update.guardian.added)
    unused = (unused + [(update.unusedChains, update.unusedSets)]).filter {
      guard (try? filter.delete(chains: $0.chains, sets: $0.sets)) != nil else { return true }
      filterDigest.delete(chains: $0.chains, sets: $0.sets)
      return false
    }
    content = .complete(filter: filterDigest, guardian: guardianDigest)
  }

  private func runScript(of update: PolicyUpdate) async throws {
    guard let script = update.script else { return }
    try await Self.nft.run(["-f", "-"], input: Array(script.utf8), timeout: .seconds(120))
  }

  /// Only the kernel knows what nft has made of the rules.
  private func record(_ chains: [Chain], of name: TableName, in digest: inout TableDigest) throws {
    guard !chains.isEmpty else { return }
    let found = try table(name).rules()
    for chain in chains {
      guard found[chain.name]?.count == chain.rules.count else { throw Interference() }
      digest.chains[chain.name] = found[chain.name]?.hash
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
    guard case .complete = content, let filter = try? table(PolicyTables.filter) else { return [] }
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
