internal import KubeObject

/// The addresses of the pods that one selector matches, and how they differ from its sets in the kernel.
struct PeerGroup: Sendable {
  struct Member: Hashable, Sendable {
    var address: IPAddress
    var port: UInt16?
  }

  /// A selector that matches more namespaces is served by one watch across all of them.
  private static let maxFeeds = 16

  let selector: PeerSelector
  /// The namespaces whose policies have the selector.
  var owners: Set<String> = []
  /// The namespaces that it matches, or nil for all.
  var namespaces: Set<String>?
  /// All are listed, and no two of them have the same pod.
  var feeds: Set<PeerFeed> = []
  /// It stays on `feeds` until those that are to replace them are listed, so that it never misses a removal.
  var awaitsFeeds = true
  /// The members are to be computed anew.
  var isStale = true
  /// All its members have been given to the kernel once.
  var hasBeenLoaded = false
  /// A member was left out for lack of room.
  var isTruncated = false
  /// For a moment, two pods can have the same address. Invariant: no count is 0.
  private(set) var counts: [Member: Int] = [:]
  /// True for a member that the kernel lacks, and false for one that it still has.
  var pending: [Member: Bool] = [:]

  init(_ selector: PeerSelector, namespaceLabels: [String: [String: String]]) {
    self.selector = selector
    switch selector.namespaces {
    case .named(let name): namespaces = [name]
    case .matching(let wanted) where wanted.isEverything: namespaces = nil
    case .matching(let wanted):
      namespaces = Set(namespaceLabels.filter { _, labels in wanted.matches { labels[$0] } }.keys)
    }
  }

  var wantedFeeds: [PeerFeed] {
    let labels = selector.pods.text
    guard let namespaces, namespaces.count <= Self.maxFeeds else { return [PeerFeed(labelSelector: labels)] }
    return namespaces.map { PeerFeed(namespace: $0, labelSelector: labels) }
  }

  /// What a pod adds to the group.
  func members(of pod: PodRecord?, in namespace: String) -> [Member] {
    guard let pod, namespaces?.contains(namespace) != false, pod.matches(selector.pods) else { return [] }
    guard let name = selector.port else { return pod.addresses.map { Member(address: $0) } }
    return pod.ports[name].map { port in pod.addresses.map { Member(address: $0, port: port) } } ?? []
  }

  /// `capacity` is the most members that the group may have afterwards.
  mutating func change(from old: [Member], to new: [Member], capacity: Int) {
    for member in old {
      guard let count = counts[member] else { continue }
      counts[member] = count > 1 ? count - 1 : nil
      if count == 1 { note(member, isAdded: false) }
    }
    for member in new {
      let count = counts[member] ?? 0
      guard count > 0 || counts.count < capacity else {
        isTruncated = true
        continue
      }
      counts[member] = count + 1
      if count == 0 { note(member, isAdded: true) }
    }
  }

  mutating func replace(with members: [Member], capacity: Int) {
    for member in exchange(&counts, with: [:]).keys { note(member, isAdded: false) }
    (isStale, isTruncated) = (false, false)
    change(from: [], to: members, capacity: capacity)
  }

  /// A change and its reversal cancel out.
  private mutating func note(_ member: Member, isAdded: Bool) {
    if pending.removeValue(forKey: member) == nil { pending[member] = isAdded }
  }
}
