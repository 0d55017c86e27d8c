import KubeObject

/// Counts pods by topology domain, for affinity and spreading.
///
/// A counter is built from an index when a pod first needs it, and is then updated as pods come and go. Counters
/// are only a cache: all are dropped when there are too many, or when the labels of nodes or namespaces change.
struct TopologyIndex: Sendable {
  /// Valid until nodes or namespaces change or `trim` is called, so for one scheduling cycle.
  typealias CounterID = Int

  /// The pods that a counter counts.
  enum Subject: Hashable, Sendable {
    /// Those that match all of the selectors.
    case matching([PodSelector], includesTerminating: Bool)
    /// Those that have this term.
    case carrying(Interned<AffinityTerm>)
  }

  private struct DomainsKey: Hashable {
    var key: TopologyKey
    var scope: NodeScope?
  }

  private struct CounterKey: Hashable {
    var subject: Subject
    var domains: DomainsKey
  }

  /// The pods that have one affinity term.
  private struct Carriers {
    /// Also counts nominated pods, which are on no node yet.
    var references = 0
    var placements: [NodeSlot: Int] = [:]
    var counters: [CounterID] = []
  }

  private static let counterLimit = 256
  private static let domainsLimit = 64

  private(set) var counters: [DomainCounts] = []
  private(set) var namespaceLabels: [String: Labels] = [:]

  private var groups = PodGroups()
  private var carriers: [Interned<AffinityTerm>: Carriers] = [:]
  private var termIndex = SelectorIndex<Interned<AffinityTerm>>()
  private var domains: [DomainsKey: Domains] = [:]
  private var subjects: [Subject] = []
  private var counterIDs: [CounterKey: CounterID] = [:]
  private var counterIndex = SelectorIndex<CounterID>()

  // MARK: Changes

  mutating func nodesChanged() {
    domains = [:]
    dropCounters()
  }

  /// Returns whether the labels changed.
  mutating func setNamespace(_ name: String, labels: Labels?) -> Bool {
    guard namespaceLabels[name] != labels else { return false }
    namespaceLabels[name] = labels
    dropCounters()
    return true
  }

  /// Makes terms known to `terms(selecting:)`. A pod's terms must be retained while it is counted.
  mutating func retain(_ terms: [Interned<AffinityTerm>]) {
    for term in terms {
      if carriers[term] == nil {
        let selector = term.value.selector
        termIndex.insert(term, selector: selector.labels, namespace: selector.onlyNamespace)
      }
      carriers[term, default: Carriers()].references += 1
    }
  }

  mutating func release(_ terms: [Interned<AffinityTerm>]) {
    for term in terms {
      carriers[term]?.references -= 1
      guard carriers[term]?.references == 0 else { continue }
      if carriers.removeValue(forKey: term)?.counters.isEmpty == false { dropCounters() }
      termIndex.remove(term)
    }
  }

  mutating func count(_ pod: PodInfo, on slot: NodeSlot, sign: Int) {
    groups.count(pod.labels, on: slot, sign: sign)
    for id in counterIndex.candidates(for: pod.labels.value) where matches(subjects[id], pod.labels.value) {
      counters[id].add(sign, on: slot)
    }
    for term in pod.terms {
      carriers[term]?.placements.adjust(slot, by: sign)
      for id in carriers[term]?.counters ?? [] { counters[id].add(sign, on: slot) }
    }
  }

  /// Keeps the caches within their limits.
  mutating func trim() {
    if domains.count > Self.domainsLimit { domains = [:] }
    if counters.count > Self.counterLimit { dropCounters() }
  }

  private mutating func dropCounters() {
    guard !counters.isEmpty else { return }
    for case .carrying(let term) in subjects { carriers[term]?.counters = [] }
    (counters, subjects, counterIDs, counterIndex) = ([], [], [:], SelectorIndex())
  }

  // MARK: Queries

  /// Returns the terms of placed and nominated pods that select this pod, in no particular order.
  func terms(selecting pod: PodLabels) -> [Interned<AffinityTerm>] {
    termIndex.candidates(for: pod).filter { $0.value.selector.matches(pod, namespaceLabels: namespaceLabels) }
  }

  func matches(_ subject: Subject, _ pod: PodLabels) -> Bool {
    guard case .matching(let selectors, let includesTerminating) = subject else { return false }
    return (includesTerminating || !pod.isTerminating)
      && selectors.allSatisfy { $0.matches(pod, namespaceLabels: namespaceLabels) }
  }

  mutating func counter(
    of subject: Subject, by topology: TopologyKey, in scope: NodeScope? = nil, nodes: NodeTable
  ) -> CounterID {
    let key = CounterKey(subject: subject, domains: DomainsKey(key: topology, scope: scope))
    if let id = counterIDs[key] { return id }
    let id = counters.count
    var counts = DomainCounts(domains(key.domains, nodes: nodes))
    switch subject {
    case .matching(let selectors, _):
      guard let first = selectors.first else { preconditionFailure("a counter needs a selector") }
      for group in groups.candidates(for: first.labels) where matches(subject, group.value) {
        for (slot, count) in groups.placements[group] ?? [:] { counts.add(count, on: slot) }
      }
      counterIndex.insert(id, selector: first.labels, namespace: first.onlyNamespace)
    case .carrying(let term):
      for (slot, count) in carriers[term]?.placements ?? [:] { counts.add(count, on: slot) }
      carriers[term]?.counters.append(id)
    }
    counters.append(counts)
    subjects.append(subject)
    counterIDs[key] = id
    return id
  }

  private mutating func domains(_ key: DomainsKey, nodes: NodeTable) -> Domains {
    if let known = domains[key] { return known }
    let built =
      if let scope = key.scope {
        domains(DomainsKey(key: key.key), nodes: nodes).limited(to: scope, of: nodes)
      } else {
        Domains(key.key, of: nodes)
      }
    domains[key] = built
    return built
  }
}
