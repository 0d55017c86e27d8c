internal import KubeObject
internal import NFTables

/// A change of the two tables. Ports lose their addresses first and get them last, so that none is ever open under
/// the profile of an address's former holder.
struct PolicyUpdate: Sendable {
  struct Elements: Sendable {
    var removed: [SetElement] = []
    var added: [SetElement] = []

    var isEmpty: Bool { removed.isEmpty && added.isEmpty }
  }

  /// Set if the tables are replaced. The rest is then the change from empty ones.
  var tables: PolicyTables?
  /// Declarations of sets, and chains. They have no effect until an element refers to them.
  var newSets: [String] = []
  var newChains: [Chain] = []
  var filter = Elements()
  var guardian = Elements()
  var unusedChains: [String] = []
  var unusedSets: [String] = []

  var isEmpty: Bool {
    tables == nil && filter.isEmpty && guardian.isEmpty && newSets.isEmpty && newChains.isEmpty
      && unusedChains.isEmpty && unusedSets.isEmpty
  }

  /// The input for nft, or nil if netlink is enough.
  var script: String? {
    guard let tables else {
      guard !newSets.isEmpty || !newChains.isEmpty else { return nil }
      return PolicyTables.filter.additionScript(declarations: newSets, chains: newChains)
    }
    return PolicyTables.filter.replacementScript(
      declarations: tables.filterDeclarations + newSets, chains: tables.filterChains + newChains,
      elements: filter.added.map { ($0.set, $0.text) })
      + PolicyTables.guardian.replacementScript(
        declarations: tables.guardianDeclarations, chains: tables.guardianChains,
        elements: guardian.added.map { ($0.set, $0.text) })
  }
}

/// A connection that a profile has dropped.
struct DroppedConnection: Hashable, Sendable {
  var direction: Direction
  var pod: IPAddress
  var peer: IPAddress
  var transport: TransportProtocol
  var port: UInt16
}

extension DroppedConnection {
  /// Parses the key of an element of a set of drops. The protocol and the port are padded to four bytes each.
  init?(key: [UInt8], _ direction: Direction, _ family: IPAddress.Family) {
    let size = family.bits / 8
    guard key.count == 2 * size + 8, let pod = IPAddress(bytes: Array(key[..<size])),
      let peer = IPAddress(bytes: Array(key[size..<2 * size])),
      let transport = TransportProtocol(rawValue: key[2 * size])
    else { return nil }
    let port = UInt16(key[2 * size + 4]) << 8 | UInt16(key[2 * size + 5])
    self.init(direction: direction, pod: pod, peer: peer, transport: transport, port: port)
  }
}
