internal import KubeObject
package import Netlink

/// A table in the kernel, as far as it is changed without the program nft: a change of elements then
/// starts no process. The numbers are those of `linux/netfilter/nf_tables.h`.
package struct KernelTable {
  private enum Request: UInt16 {
    case getTable = 1
    case deleteTable = 2
    case deleteChain = 5
    case getRule = 7
    case deleteRule = 8
    case getSet = 10
    case deleteSet = 11
    case newElement = 12
    case getElement = 13
    case deleteElement = 14
    case getGeneration = 16
  }

  private enum Attribute {
    /// Every kind of object has its table's name here.
    static let table: UInt16 = 1
    static let tableFlags: UInt16 = 2
    static let expressions: UInt16 = 4
    static let setFlags: UInt16 = 3
    static let setOfElements: UInt16 = 2
    static let elements: UInt16 = 3
    static let chainOfRule: UInt16 = 2
    static let chainName: UInt16 = 3
    static let setName: UInt16 = 2
    static let listItem: UInt16 = 1
    static let key: UInt16 = 1
    static let data: UInt16 = 2
    static let expiration: UInt16 = 5
    static let value: UInt16 = 1
    static let verdict: UInt16 = 2
    static let verdictCode: UInt16 = 1
    static let verdictChain: UInt16 = 2
    static let generation: UInt16 = 1
  }

  package static let notificationGroup = 7
  private static let subsystem: UInt16 = 10
  /// A list of elements is one attribute, which has less than 64 KiB.
  private static let elementsPerMessage = 256

  package let name: TableName
  package let socket: NetlinkSocket

  package init(_ name: TableName, socket: NetlinkSocket) {
    self.name = name
    self.socket = socket
  }

  /// Whether the notification says that something in the table was deleted.
  package static func isDeletion(_ message: NetlinkMessage, in table: TableName) -> Bool {
    let deletions: [Request] = [.deleteTable, .deleteChain, .deleteRule, .deleteSet, .deleteElement]
    return deletions.contains { message.type == subsystem << 8 | $0.rawValue }
      && message.payload.first == table.family.rawValue
      && message.netfilterAttributes.text(Attribute.table) == table.name
  }

  /// Makes all changes or none.
  package func change(removing removed: [SetElement], adding added: [SetElement]) throws(NetlinkError) {
    try commit(messages(.deleteElement, removed) + messages(.newElement, added))
  }

  /// Deletes all or none. Only these chains may refer to the sets.
  package func delete(chains: [String], sets: [String] = []) throws(NetlinkError) {
    func deletion(_ request: Request, _ attribute: UInt16, _ name: String) -> NetlinkMessage {
      var deletion = message(request)
      deletion.add(attribute, text: name)
      return deletion
    }
    try commit(
      chains.map { deletion(.deleteChain, Attribute.chainName, $0) }
        + sets.map { deletion(.deleteSet, Attribute.setName, $0) })
  }

  /// It is no error if there is no table.
  package func delete() throws(NetlinkError) {
    do {
      try commit([message(.deleteTable)])
    } catch {
      if !error.isNotFound { throw error }
    }
  }

  /// False if the table is missing or was flushed.
  package func hasRules(in chain: String) throws(NetlinkError) -> Bool {
    var request = message(.getRule)
    request.add(Attribute.chainOfRule, text: chain)
    var found = false
    try socket.dump(request) { _ in found = true }
    return found
  }

  /// Whether the table has been switched off with `flags dormant`.
  package func isDormant() throws(NetlinkError) -> Bool {
    var flags: UInt32 = 0
    try socket.dump(message(.getTable)) { table in
      guard table.netfilterAttributes.text(Attribute.table) == name.name else { return }
      flags = table.netfilterAttributes.bigEndian(Attribute.tableFlags) ?? 0
    }
    return flags & 1 != 0
  }

  /// The number of rules of each chain that has any, and their hash for a `TableDigest`.
  package func rules() throws(NetlinkError) -> [String: (count: Int, hash: Int)] {
    var chains: [String: (count: Int, hash: Int)] = [:]
    try socket.dump(message(.getRule)) { rule in
      guard let chain = rule.netfilterAttributes.text(Attribute.chainOfRule) else { return }
      var (summary, hasher) = (chains[chain] ?? (count: 0, hash: 0), Hasher())
      hasher.combine(summary.hash)
      rule.netfilterAttributes[Attribute.expressions]?.withUnsafeBytes { hasher.combine(bytes: $0) }
      summary = (summary.count + 1, hasher.finalize())
      chains[chain] = summary
    }
    return chains
  }

  /// Reads the whole table, but for the sets that are part of a rule, and those that packets fill.
  package func digest() throws(NetlinkError) -> TableDigest {
    var (digest, sets) = (TableDigest(), [String]())
    digest.chains = try rules().mapValues(\.hash)
    let (anonymous, dynamic): (UInt32, UInt32) = (0x1, 0x20)
    try socket.dump(message(.getSet)) { set in
      let flags: UInt32 = set.netfilterAttributes.bigEndian(Attribute.setFlags) ?? 0
      guard flags & (anonymous | dynamic) == 0, let name = set.netfilterAttributes.text(Attribute.setName)
      else { return }
      sets.append(name)
    }
    for set in sets {
      // The kernel may repeat elements while it resizes a set.
      var hashes: Set<Int> = []
      try forEachItem(of: set) { key, element in
        let chain = element.nested(Attribute.data).nested(Attribute.verdict).text(Attribute.verdictChain)
        hashes.insert(TableDigest.hash(key: key, chain: chain))
      }
      digest.add(hashes.reduce(0, &+), to: set)
    }
    return digest
  }

  /// The number of commits to all tables of this network namespace, or nil if the kernel does not tell.
  package func generation() -> UInt32? {
    let request = NetlinkMessage(
      subsystem: Self.subsystem, request: Request.getGeneration.rawValue, family: name.family.rawValue)
    var generation: UInt32?
    try? socket.dump(request) { generation = $0.netfilterAttributes.bigEndian(Attribute.generation) }
    return generation
  }

  /// False if one of these chains has lost a rule, or one of these elements is missing. It reads the whole table,
  /// but compares only counts of rules and keys of elements.
  package func contains(chains: [Chain], elements: [SetElement]) throws(NetlinkError) -> Bool {
    var ruleCounts: [String?: Int] = [:]
    try socket.dump(message(.getRule)) { rule in
      ruleCounts[rule.netfilterAttributes.text(Attribute.chainOfRule), default: 0] += 1
    }
    guard chains.allSatisfy({ ruleCounts[$0.name, default: 0] >= $0.rules.count }) else { return false }
    for (set, elements) in Dictionary(grouping: elements, by: \.set) {
      var missing = Set(elements.map { Self.bytes($0.key)[...] })
      try forEachElement(of: set) { key, _ in missing.remove(key) }
      guard missing.isEmpty else { return false }
    }
    return true
  }

  /// A set that does not exist has no elements.
  package func forEachElement(
    of set: String, _ body: (_ key: ArraySlice<UInt8>, _ millisecondsLeft: UInt64?) -> Void
  ) throws(NetlinkError) {
    try forEachItem(of: set) { key, element in body(key, element.bigEndian(Attribute.expiration)) }
  }

  private func forEachItem(
    of set: String, _ body: (_ key: ArraySlice<UInt8>, _ element: NetlinkAttributes) -> Void
  ) throws(NetlinkError) {
    var request = message(.getElement)
    request.add(Attribute.setOfElements, text: set)
    do {
      try socket.dump(request) { message in
        for item in message.netfilterAttributes.nested(Attribute.elements) {
          let element = NetlinkAttributes(item.value)
          guard let key = element.nested(Attribute.key)[Attribute.value] else { continue }
          body(key, element)
        }
      }
    } catch {
      if !error.isNotFound { throw error }
    }
  }

  private func commit(_ messages: [NetlinkMessage]) throws(NetlinkError) {
    guard !messages.isEmpty else { return }
    let header = [0, 0] + Self.subsystem.bigEndian.hostBytes
    let (begin, end) = (NetlinkMessage(type: 16, header: header), NetlinkMessage(type: 17, header: header))
    try socket.perform(batch: [begin] + messages + [end])
  }

  private func message(_ request: Request) -> NetlinkMessage {
    var message = NetlinkMessage(
      subsystem: Self.subsystem, request: request.rawValue, family: name.family.rawValue,
      flags: request == .newElement ? .create : [])
    message.add(Attribute.table, text: name.name)
    return message
  }

  private func messages(_ request: Request, _ elements: [SetElement]) -> [NetlinkMessage] {
    Dictionary(grouping: elements, by: \.set).sorted { $0.key < $1.key }.flatMap { set, elements in
      stride(from: 0, to: elements.count, by: Self.elementsPerMessage).map { start in
        var message = message(request)
        message.add(Attribute.setOfElements, text: set)
        message.nest(Attribute.elements) { list in
          for element in elements[start...].prefix(Self.elementsPerMessage) {
            list.nest(Attribute.listItem) { item in
              item.nest(Attribute.key) { $0.add(Attribute.value, Self.bytes(element.key)) }
              if request == .newElement { Self.add(element.value, to: &item) }
            }
          }
        }
        return message
      }
    }
  }

  private static func add(_ value: SetElement.Value, to item: inout NetlinkMessage) {
    func addVerdict(_ code: Int32, _ chain: String?) {
      item.nest(Attribute.data) { data in
        data.nest(Attribute.verdict) { verdict in
          verdict.add(Attribute.verdictCode, code.bigEndian.hostBytes)
          if let chain { verdict.add(Attribute.verdictChain, text: chain) }
        }
      }
    }
    switch value {
    case .none: break
    case .data(let fields): item.nest(Attribute.data) { $0.add(Attribute.value, bytes(fields)) }
    case .drop: addVerdict(0, nil)
    case .jump(let chain): addVerdict(-3, chain)
    case .goto(let chain): addVerdict(-4, chain)
    }
  }

  /// Each part of a concatenation fills whole registers of four bytes.
  static func bytes(_ fields: [SetElement.Field]) -> [UInt8] {
    fields.flatMap { field -> [UInt8] in
      switch field {
      case .address(let address): address.bytes
      case .transport(let transport): [transport.rawValue, 0, 0, 0]
      case .port(let port): port.bigEndian.hostBytes + [0, 0]
      case .number(let number): number.hostBytes
      case .interface(let name): Array((Array(name.utf8) + repeatElement(0, count: 16)).prefix(16))
      }
    }
  }
}
