import KubeHelpers

/// A way to group nodes.
enum TopologyKey: Hashable, Sendable {
  /// Nodes with the same value of this label are a domain.
  case label(String)
  /// Each node with a host name is a domain, even if another has the same.
  case node
}

/// The nodes whose pods a spread constraint counts (KEP-3094).
struct NodeScope: Hashable, Sendable {
  var requiredLabels: [String] = []
  var nodes = NodeMatcher.everything
  /// If present, nodes whose taints these do not tolerate are left out.
  var tolerations: TaintMatcher?

  func includes(_ node: NodeInfo) -> Bool {
    if let tolerations, node.repels(tolerations) { return false }
    return requiredLabels.allSatisfy { node.labels[$0] != nil } && node.matches(nodes)
  }
}

/// The domain of each node, as a small number. Zero stands for a node without the label.
struct Domains: Sendable {
  private(set) var ofNode: [Int32]
  /// The same, but zero also for the nodes outside the scope.
  private(set) var ofCountedNode: [Int32]
  /// One more than the highest number.
  private(set) var limit: Int
  /// The number of domains with a node in the scope.
  private(set) var countedDomains: Int

  init(_ key: TopologyKey, of nodes: NodeTable) {
    var numbers: [String: Int32] = [:]
    ofNode = nodes.infos.map { node in
      let value =
        switch key {
        case .label(let label): node?.labels[label]
        case .node: node?.labels[Label.hostname] == nil ? nil : node?.name
        }
      guard let value else { return 0 }
      if let number = numbers[value] { return number }
      numbers[value] = Int32(numbers.count + 1)
      return Int32(numbers.count)
    }
    ofCountedNode = ofNode
    countedDomains = numbers.count
    limit = numbers.count + 1
  }

  func limited(to scope: NodeScope, of nodes: NodeTable) -> Domains {
    var limited = self
    var isCounted = [Bool](repeating: false, count: limit)
    for slot in ofNode.indices where ofNode[slot] != 0 {
      if nodes.infos[slot].map(scope.includes) == true {
        isCounted[Int(ofNode[slot])] = true
      } else {
        limited.ofCountedNode[slot] = 0
      }
    }
    limited.countedDomains = isCounted.count { $0 }
    return limited
  }
}

/// A number of pods for each domain, and the smallest of these numbers.
struct DomainCounts: Sendable {
  let domains: Domains
  /// Indexed by domain. The entry for domain zero stays zero.
  private(set) var counts: [Int32]
  private(set) var total = 0
  /// The smallest count among the counted domains.
  private(set) var minimum = 0
  /// How many of the counted domains have each count.
  private var histogram: [Int32]

  init(_ domains: Domains) {
    self.domains = domains
    counts = [Int32](repeating: 0, count: domains.limit)
    histogram = [Int32(domains.countedDomains)]
  }

  mutating func add(_ change: Int, on slot: NodeSlot) {
    // A slot that is newer than the domains belongs to pods whose node is not known.
    guard slot < domains.ofCountedNode.count, domains.ofCountedNode[slot] != 0 else { return }
    let domain = Int(domains.ofCountedNode[slot])
    let (old, new) = (Int(counts[domain]), Int(counts[domain]) + change)
    counts[domain] = Int32(new)
    total += change
    while histogram.count <= new { histogram.append(0) }
    histogram[old] -= 1
    histogram[new] += 1
    minimum = min(minimum, new)
    while histogram[minimum] == 0 { minimum += 1 }
  }

  /// Returns the count of a node's domain, or nil if it is in none.
  @inline(__always)
  func count(around slot: NodeSlot) -> Int? {
    let domain = Int(domains.ofNode[slot])
    return domain == 0 ? nil : Int(counts[domain])
  }
}
