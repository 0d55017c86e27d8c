/// Keeps a pod near some pods and away from others, by its own terms and by those of the placed pods.
struct InterPodAffinity: Sendable {
  /// Each counts the pods that match all of the pod's required affinity terms.
  private var attractions: [TopologyIndex.CounterID] = []
  private var matchesOwnAffinity = false
  private var repulsions: [(counter: TopologyIndex.CounterID, reason: Rejection)] = []
  /// The terms of other pods that select this one.
  private let foreignTerms: [Interned<AffinityTerm>]

  var hasRequirements: Bool { !attractions.isEmpty || !repulsions.isEmpty }

  init(_ pod: PodInfo, profile: SchedulerProfile, in cluster: inout ClusterState) {
    foreignTerms = cluster.topology.terms(selecting: pod.labels.value)
    guard profile.filters.contains(.interPodAffinity) else { return }
    let required = pod.terms.map(\.value).filter { $0.role == .affinity }
    if !required.isEmpty {
      let subject = TopologyIndex.Subject.matching(required.map(\.selector), includesTerminating: true)
      // Each counter costs as much as all of the terms. A key that no node has already rejects every node.
      for key in Set(required.map(\.topologyKey)).sorted() {
        let counter = cluster.counter(of: subject, by: .label(key))
        attractions.append(counter)
        if cluster.topology.counters[counter].domains.countedDomains == 0 { break }
      }
      matchesOwnAffinity = cluster.topology.matches(subject, pod.labels.value)
    }
    for term in pod.terms where term.value.role == .antiAffinity {
      repulsions.append((cluster.counter(selectedBy: term), .podAntiAffinity))
    }
    for term in foreignTerms where term.value.role == .antiAffinity {
      repulsions.append((cluster.counter(carrying: term), .existingAntiAffinity))
    }
  }

  func filter(_ candidates: inout Candidates, in topology: TopologyIndex) {
    // The first pod of a group that attracts itself would otherwise wait for ever.
    let isFirst = matchesOwnAffinity && attractions.allSatisfy { topology.counters[$0].total == 0 }
    for counter in attractions {
      let counts = topology.counters[counter]
      candidates.filter { slot in
        guard let count = counts.count(around: slot), count > 0 || isFirst else { return .podAffinity }
        return Rejection()
      }
    }
    for (counter, reason) in repulsions {
      let counts = topology.counters[counter]
      guard counts.total > 0 else { continue }
      candidates.filter { counts.count(around: $0) ?? 0 > 0 ? reason : Rejection() }
    }
  }

  func score(
    _ scores: inout Scores, profile: SchedulerProfile, for pod: PodInfo, in cluster: inout ClusterState
  ) {
    var preferences: [(counter: TopologyIndex.CounterID, weight: Int)] = []
    for term in pod.terms {
      if case .preference(let weight) = term.value.role {
        preferences.append((cluster.counter(selectedBy: term), weight))
      }
    }
    if preferences.isEmpty, profile.ignoresPreferredTermsOfExistingPods { return }
    for term in foreignTerms {
      switch term.value.role {
      case .affinity: preferences.append((cluster.counter(carrying: term), profile.hardPodAffinityWeight))
      case .preference(let weight): preferences.append((cluster.counter(carrying: term), weight))
      case .antiAffinity: break
      }
    }
    guard !preferences.isEmpty else { return }

    let slots = scores.slots
    var sums = [Int](repeating: 0, count: slots.count)
    for (counter, weight) in preferences {
      let counts = cluster.topology.counters[counter]
      for position in slots.indices {
        sums[position] += weight * (counts.count(around: slots[position]) ?? 0)
      }
    }
    guard let lowest = sums.min(), let highest = sums.max(), lowest < highest else { return }
    let weight = profile.weights.interPodAffinity
    for position in slots.indices {
      scores.totals[position] +=
        weight * Int(100 * (Double(sums[position] - lowest) / Double(highest - lowest)))
    }
  }
}

extension ClusterState {
  fileprivate mutating func counter(selectedBy term: Interned<AffinityTerm>) -> TopologyIndex.CounterID {
    counter(
      of: .matching([term.value.selector], includesTerminating: true), by: .label(term.value.topologyKey))
  }

  fileprivate mutating func counter(carrying term: Interned<AffinityTerm>) -> TopologyIndex.CounterID {
    counter(of: .carrying(term), by: .label(term.value.topologyKey))
  }
}
