internal import KubeObject
internal import NFTables

/// Turns changes of routes into changes of the table. It keeps only what routes share, and the names of chains.
struct Ruleset: Sendable {
  /// What several routes can need.
  private enum Shared: Hashable {
    case clusterIP(IPAddress)
    case hairpin(IPAddress)
    case affinityTag(UInt32)
    case rangeChain(SourceRanges)
  }

  /// All ports of a load balancer's address share one chain.
  private struct SourceRanges: Hashable {
    var address: IPAddress
    var ranges: [CIDR]

    /// The list can be long, and an address rarely has two.
    func hash(into hasher: inout Hasher) { hasher.combine(address) }
  }

  /// The chains of one frontend with session affinity.
  private typealias OwnChains = [Traffic: String]

  let layout: NetworkLayout
  /// Invariant: no count is 0.
  private var references: [Shared: Int] = [:]
  private var ownChains: [Frontend: OwnChains] = [:]
  private var rangeChains: [SourceRanges: String] = [:]
  /// These stay when they fall out of use, because counts of endpoints come back.
  private var pickChains: Set<String> = []
  private var chainsMade = 0

  init(_ layout: NetworkLayout) { self.layout = layout }

  func uses(affinityTag tag: UInt32) -> Bool { references[.affinityTag(tag)] != nil }

  /// The old route of each change must be the one that the table has.
  mutating func apply(_ changes: [RouteChange]) -> TableTransaction {
    var transaction = TableTransaction()
    for change in changes {
      let frontend = change.frontend
      let oldChains = ownChains[frontend] ?? [:]
      let newChains = makeChains(for: change, into: &transaction)
      ownChains[frontend] = newChains.isEmpty ? nil : newChains
      transaction.unusedChains += oldChains.values.sorted()

      let old = change.old.map { elements(frontend, $0, oldChains) } ?? []
      let new = change.new.map { elements(frontend, $0, newChains) } ?? []
      let kept = old.isEmpty ? [] : Set(old).intersection(new)
      transaction.removed += old.filter { !kept.contains($0) }
      transaction.added += new.filter { !kept.contains($0) }
    }
    // Counting up first keeps what only moves from one route to another.
    for change in changes {
      for shared in Self.shared(change.frontend, change.new) { retain(shared, in: &transaction) }
    }
    for change in changes {
      for shared in Self.shared(change.frontend, change.old) { release(shared, in: &transaction) }
    }
    return transaction
  }

  // MARK: Chains

  private mutating func makeChains(
    for change: RouteChange, into transaction: inout TableTransaction
  ) -> OwnChains {
    guard let route = change.new else { return OwnChains() }
    let frontend = change.frontend
    var chains = OwnChains()
    let ranges = SourceRanges(address: frontend.address, ranges: route.sourceRanges)
    if !route.sourceRanges.isEmpty, rangeChains[ranges] == nil {
      let ip = TableSchema(frontend.address.family).ip
      let rules = route.sourceRanges.map { "\(ip) saddr \($0.text) return" } + ["drop"]
      rangeChains[ranges] = addChain("source-ranges", rules, to: &transaction)
    }
    for (traffic, endpoints) in route.targets where !endpoints.isEmpty {
      if let affinity = route.affinity {
        let rules = layout.affinityRules(for: frontend, traffic, endpoints: endpoints, affinity: affinity)
        chains[traffic] = addChain("affinity", rules, to: &transaction)
      } else {
        let name = Self.pickChain(frontend, traffic, count: endpoints.count)
        guard pickChains.insert(name).inserted else { continue }
        let rules = layout.pickRules(for: frontend, traffic, count: endpoints.count)
        transaction.newChains.append(Chain(name: name, rules: rules))
      }
    }
    return chains
  }

  private mutating func addChain(_ prefix: String, _ rules: [String], to transaction: inout TableTransaction)
    -> String
  {
    chainsMade += 1
    let chain = Chain(name: "\(prefix)-\(chainsMade)", rules: rules)
    transaction.newChains.append(chain)
    return chain.name
  }

  private static func pickChain(_ frontend: Frontend, _ traffic: Traffic, count: Int) -> String {
    let family = TableSchema(frontend.address.family).name
    return
      "\(traffic.rawValue)\(frontend.isNodePort ? "-node-port" : "")-\(frontend.transport.name)-\(family)-\(count)"
  }

  // MARK: Elements

  private func elements(_ frontend: Frontend, _ route: Route, _ chains: OwnChains) -> [SetElement] {
    let schema = TableSchema(frontend.address.family)
    let address: [SetElement.Field] = frontend.isNodePort ? [] : [.address(frontend.address)]
    let key = address + [.transport(frontend.transport), .port(frontend.port)]
    var elements: [SetElement] = []
    if route.yieldsToPrograms { elements.append(SetElement(set: schema.sharedPorts, key: key)) }
    if let chain = rangeChains[SourceRanges(address: frontend.address, ranges: route.sourceRanges)] {
      elements.append(SetElement(set: schema.sourceRanges, key: key, value: .jump(chain)))
    }
    for (traffic, endpoints) in route.targets {
      let verdict: SetElement.Value
      if endpoints.isEmpty {
        verdict = route.hasEndpointsAnywhere ? .drop : .goto(TableSchema.refuseChain)
      } else if let chain = chains[traffic] {
        verdict = .goto(chain)
      } else {
        verdict = .goto(Self.pickChain(frontend, traffic, count: endpoints.count))
        let map = schema.endpoints(frontend.transport, nodePorts: frontend.isNodePort)
        for (index, endpoint) in zip(traffic.firstIndex..., endpoints) {
          let value = SetElement.Value.data([.address(endpoint.address), .port(endpoint.port)])
          elements.append(
            SetElement(set: map, key: address + [.port(frontend.port), .number(index)], value: value))
        }
      }
      let map = schema.verdicts(nodePorts: frontend.isNodePort, inside: traffic == .inside)
      elements.append(SetElement(set: map, key: key, value: verdict))
    }
    return elements
  }

  private static func shared(_ frontend: Frontend, _ route: Route?) -> [Shared] {
    guard let route else { return [] }
    var shared = route.hairpinAddresses.map(Shared.hairpin)
    if route.kind == .clusterIP { shared.append(.clusterIP(frontend.address)) }
    if !route.sourceRanges.isEmpty {
      shared.append(.rangeChain(SourceRanges(address: frontend.address, ranges: route.sourceRanges)))
    }
    if let affinity = route.affinity {
      shared += route.targets.flatMap(\.endpoints).map { .affinityTag(affinity.tag(of: $0)) }
    }
    return shared
  }

  private mutating func retain(_ shared: Shared, in transaction: inout TableTransaction) {
    references[shared, default: 0] += 1
    if references[shared] == 1, let element = Self.element(shared) { transaction.added.append(element) }
  }

  private mutating func release(_ shared: Shared, in transaction: inout TableTransaction) {
    guard let count = references[shared] else {
      preconditionFailure("a change's old route was never applied")
    }
    references[shared] = count > 1 ? count - 1 : nil
    guard count == 1 else { return }
    if let element = Self.element(shared) { transaction.removed.append(element) }
    if case .affinityTag(let tag) = shared { transaction.unusedAffinityTags.insert(tag) }
    if case .rangeChain(let ranges) = shared, let name = rangeChains.removeValue(forKey: ranges) {
      transaction.unusedChains.append(name)
    }
  }

  private static func element(_ shared: Shared) -> SetElement? {
    switch shared {
    case .clusterIP(let ip): SetElement(set: TableSchema(ip.family).clusterIPs, key: [.address(ip)])
    case .hairpin(let ip):
      SetElement(set: TableSchema(ip.family).hairpins, key: [.address(ip), .address(ip)])
    case .affinityTag, .rangeChain: nil
    }
  }
}

extension Route {
  fileprivate var targets: [(traffic: Traffic, endpoints: [Destination])] {
    switch kind {
    case .clusterIP: [(.clusterIP, endpoints)]
    case .external: [(.external, endpoints)]
    case .externalLocal(let inside): [(.local, endpoints), (.inside, inside)]
    }
  }
}
