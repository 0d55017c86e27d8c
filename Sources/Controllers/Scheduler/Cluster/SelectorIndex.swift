import KubeObject

/// Finds the few selectors that may match a pod among many, by one label that each of them requires.
struct SelectorIndex<ID: Hashable & Sendable>: Sendable {
  private struct Anchor: Hashable {
    /// Nil for selectors that reach several namespaces.
    var namespace: String?
    /// Nil for selectors that require no particular label.
    var label: Label?
  }

  private var buckets: [Anchor: Set<ID>] = [:]
  private var anchors: [ID: [Anchor]] = [:]
  private var spanningCount = 0

  mutating func insert(_ id: ID, selector: LabelSelector, namespace: String?) {
    remove(id)
    guard !selector.isNothing else { return }
    let choices = selector.anchors.map { requirement in
      requirement.values.map {
        Anchor(namespace: namespace, label: Label(key: requirement.key, value: $0.text))
      }
    }
    func load(_ choice: [Anchor]) -> Int { choice.reduce(0) { $0 + (buckets[$1]?.count ?? 0) } }
    let chosen = choices.min { load($0) < load($1) } ?? [Anchor(namespace: namespace)]
    for anchor in chosen { buckets[anchor, default: []].insert(id) }
    anchors[id] = chosen
    spanningCount += chosen.count { $0.namespace == nil }
  }

  mutating func remove(_ id: ID) {
    for anchor in anchors.removeValue(forKey: id) ?? [] {
      buckets[anchor]?.remove(id)
      if buckets[anchor]?.isEmpty == true { buckets[anchor] = nil }
      if anchor.namespace == nil { spanningCount -= 1 }
    }
  }

  /// Returns each selector that may match, once, in no particular order.
  func candidates(for pod: PodLabels) -> [ID] {
    guard !buckets.isEmpty else { return [] }
    var found: [ID] = []
    func collect(namespace: String?) {
      if let ids = buckets[Anchor(namespace: namespace)] { found += ids }
      for label in pod.labels.all {
        if let ids = buckets[Anchor(namespace: namespace, label: label)] { found += ids }
      }
    }
    collect(namespace: pod.namespace)
    if spanningCount > 0 { collect(namespace: nil) }
    return found
  }
}
