internal import ControllerRuntime
internal import KubeTypes

/// A watch of other nodes' pods. The API server filters it, so a node hears only of pods that its policies name.
struct PeerFeed: Hashable, Comparable, Sendable {
  /// The most watches of pods that a node has. Beyond that, they become fewer and wider.
  static let maxCount = 128
  private static let maxSelectorBytes = 1024

  /// Empty for all.
  let namespace: String
  let labelSelector: String

  init(namespace: String = "", labelSelector: String = "") {
    self.namespace = namespace
    self.labelSelector = labelSelector.utf8.count > Self.maxSelectorBytes ? "" : labelSelector
  }

  var subscription: Subscription {
    var subscription = Subscription(Pod.resource, namespace: namespace, labelSelector: labelSelector)
    subscription.onlyAddresses = true
    return subscription
  }

  static func < (one: Self, other: Self) -> Bool {
    (one.namespace, one.labelSelector) < (other.namespace, other.labelSelector)
  }

  /// Returns for each of these the feed that serves it. The namespaces with the most selectors are watched whole first.
  static func covering(_ wanted: Set<PeerFeed>) -> (PeerFeed) -> PeerFeed {
    let counts = Dictionary(grouping: wanted, by: \.namespace).map {
      (count: $0.value.count, namespace: $0.key)
    }
    var (whole, total) = (Set<String>(), wanted.count)
    for (count, namespace) in counts.sorted(by: >) where total > maxCount {
      whole.insert(namespace)
      total -= count - 1
    }
    if total > maxCount { return { _ in PeerFeed() } }
    return { [whole] in whole.contains($0.namespace) ? PeerFeed(namespace: $0.namespace) : $0 }
  }
}

/// Gives out the IDs of subscriptions, which are never used twice.
struct SubscriptionCounter: Sendable {
  private var count = 0

  mutating func next() -> SubscriptionID {
    count += 1
    return SubscriptionID(count)
  }
}
