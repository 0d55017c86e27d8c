internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// Keeps the members of every selector that this node's profiles have. A change of a pod is matched only against the
/// selectors of the feed that it came by. Larger work is done in slices, the smallest groups first.
///
/// Invariant: a group that is not stale has the members of its feeds and of the local pods, as far as there is room.
struct PeerIndex: Sendable {
  /// The number of a group. It names its sets, and is never used twice.
  typealias GroupID = Int
  private typealias Pods = [String: [String: PodRecord]]

  struct Change: Sendable {
    var group: GroupID
    var member: PeerGroup.Member
    var isAdded: Bool
  }

  struct Limits: Sendable {
    /// The members of all groups of one namespace's policies.
    var namespaceMembers = 200_000
    /// The comparisons after which a step rebuilds no further group.
    var stepWork = 50_000
    var stepAdditions = 10_000
  }

  private struct Feed: Sendable {
    let id: SubscriptionID
    /// By namespace and name. Nil until it is listed.
    var pods: Pods?
    var groups: [GroupID] = []
  }

  private let nodeName: String
  private let limits: Limits
  private(set) var ids: [PeerSelector: GroupID] = [:]
  private(set) var namespaceLabels: [String: [String: String]] = [:]
  private var groups: [GroupID: PeerGroup] = [:]
  private var groupsMade = 0
  private var feeds: [PeerFeed: Feed] = [:]
  private var feedsByID: [SubscriptionID: PeerFeed] = [:]
  private var needsFeeds = false
  private var local: Pods = [:]
  /// The sum of the sizes of each owner's groups.
  private var usage: [String: Int] = [:]

  init(nodeName: String, limits: Limits) {
    self.nodeName = nodeName
    self.limits = limits
  }

  var subscriptions: [SubscriptionID] { feedsByID.keys.sorted() }
  var incompleteGroups: Set<GroupID> { Set(groups.filter { $0.value.isStale || $0.value.awaitsFeeds }.keys) }
  var canRebuild: Bool { groups.values.contains(where: \.isStale) }
  var hasChanges: Bool { groups.values.contains { !$0.pending.isEmpty } }

  func isTruncated(for owner: String) -> Bool {
    groups.values.contains { $0.isTruncated && $0.owners.contains(owner) }
  }

  func hasLoaded(_ selector: PeerSelector) -> Bool {
    ids[selector].flatMap { groups[$0] }?.hasBeenLoaded == true
  }

  // MARK: Inputs

  /// Takes each selector with the namespaces whose policies have it.
  mutating func setSelectors(_ wanted: [PeerSelector: Set<String>]) {
    var hasChanged = false
    for (selector, id) in ids where wanted[selector] == nil {
      (ids[selector], groups[id], hasChanged) = (nil, nil, true)
    }
    for (selector, owners) in wanted {
      if ids[selector] == nil {
        groupsMade += 1
        ids[selector] = groupsMade
        groups[groupsMade] = PeerGroup(selector, namespaceLabels: namespaceLabels)
      }
      guard let id = ids[selector], groups[id]?.owners != owners else { continue }
      groups[id]?.owners = owners
      hasChanged = true
    }
    guard hasChanged else { return }
    (needsFeeds, usage) = (true, [:])
    for (id, group) in groups {
      for owner in group.owners { usage[owner, default: 0] += group.counts.count }
      // There may be room now.
      if group.isTruncated { groups[id]?.isStale = true }
    }
  }

  /// The labels are nil for a namespace that is gone.
  mutating func setNamespace(_ name: String, labels: [String: String]?) {
    guard exchange(&namespaceLabels[name], with: labels) != labels else { return }
    for (selector, id) in ids {
      guard case .matching(let wanted) = selector.namespaces, !wanted.isEverything else { continue }
      let isMatched = labels.map { labels in wanted.matches { labels[$0] } } ?? false
      guard isMatched != groups[id]?.namespaces?.contains(name) else { continue }
      groups[id]?.namespaces?.formSymmetricDifference([name])
      groups[id]?.isStale = true
      needsFeeds = true
    }
  }

  /// Takes this node's pods by namespace and name, with the addresses of their attachments.
  mutating func setLocalPods(_ pods: [String: [String: PodRecord]]) {
    let (old, all) = (exchange(&local, with: pods), Array(groups.keys))
    for namespace in Set(old.keys).union(pods.keys) {
      for name in Set((old[namespace] ?? [:]).keys).union((pods[namespace] ?? [:]).keys) {
        change(from: old[namespace]?[name], to: pods[namespace]?[name], in: namespace, groups: all)
      }
    }
  }

  mutating func apply(_ update: WatchUpdate, of id: SubscriptionID) {
    guard let feed = feedsByID[id] else { return }
    let served = feeds[feed]?.groups ?? []
    switch update {
    case .replace(let objects, _):
      var pods = Pods()
      for pod in objects.map({ Pod($0) }) { pods[pod.namespace, default: [:]][pod.name] = remoteRecord(pod) }
      feeds[feed]?.pods = pods
      needsFeeds = true
      for id in served { groups[id]?.isStale = true }
    case .put(let object), .remove(let object):
      let key = Pod(object).key
      let old = feeds[feed]?.pods?[key.namespace]?[key.name]
      var new: PodRecord?
      if case .put = update { new = remoteRecord(Pod(object)) }
      feeds[feed]?.pods?[key.namespace, default: [:]][key.name] = new
      if feeds[feed]?.pods?[key.namespace]?.isEmpty == true { feeds[feed]?.pods?[key.namespace] = nil }
      change(from: old, to: new, in: key.namespace, groups: served)
    case .bookmark, .synchronized, .disconnected, .connected:
      break
    }
  }

  private func remoteRecord(_ pod: Pod) -> PodRecord? {
    guard pod.spec.nodeName != nodeName, let record = PodRecord(pod), !record.addresses.isEmpty else {
      return nil
    }
    return record
  }

  private mutating func change(
    from old: PodRecord?, to new: PodRecord?, in namespace: String, groups ids: [GroupID]
  ) {
    guard old != new else { return }
    for id in ids where groups[id]?.isStale == false {
      let before = groups[id]?.members(of: old, in: namespace) ?? []
      let after = groups[id]?.members(of: new, in: namespace) ?? []
      if before != after { resize(id) { $0.change(from: before, to: after, capacity: $1) } }
    }
  }

  /// A group may grow for as long as any of its owners has room, so that none can take a shared group from another.
  private mutating func resize(_ id: GroupID, _ body: (inout PeerGroup, _ capacity: Int) -> Void) {
    guard var group = groups.removeValue(forKey: id) else { return }
    let size = group.counts.count
    let leastUsage = group.owners.map { usage[$0] ?? 0 }.min() ?? 0
    body(&group, size + limits.namespaceMembers - leastUsage)
    for owner in group.owners { usage[owner, default: 0] += group.counts.count - size }
    groups[id] = group
  }

  // MARK: Steps

  /// Starts and ends watches, so that every group has the feeds that it needs.
  mutating func planFeeds(_ counter: inout SubscriptionCounter) -> [ComponentOutput] {
    guard exchange(&needsFeeds, with: false) else { return [] }
    let wanted = groups.mapValues(\.wantedFeeds)
    let cover = PeerFeed.covering(Set(wanted.values.joined()))
    var served: [PeerFeed: [GroupID]] = [:]
    for (id, wanted) in wanted {
      let covering = Set(wanted.map(cover))
      let isListed = covering.allSatisfy { feeds[$0]?.pods != nil }
      groups[id]?.awaitsFeeds = !isListed
      if isListed, groups[id]?.feeds != covering {
        groups[id]?.feeds = covering
        groups[id]?.isStale = true
      }
      for feed in covering where served[feed] == nil { served[feed] = [] }
      for feed in groups[id]?.feeds ?? [] { served[feed, default: []].append(id) }
    }
    var outputs: [ComponentOutput] = []
    for feed in feeds.keys.filter({ served[$0] == nil }).sorted() {
      guard let id = feeds.removeValue(forKey: feed)?.id else { continue }
      feedsByID[id] = nil
      outputs.append(.unsubscribe(id))
    }
    for (feed, groups) in served.sorted(by: { $0.key < $1.key }) {
      if feeds[feed] == nil {
        let id = counter.next()
        (feeds[feed], feedsByID[id]) = (Feed(id: id), feed)
        outputs.append(.subscribe(id, feed.subscription))
      }
      feeds[feed]?.groups = groups
    }
    return outputs
  }

  /// Computes some of the stale groups anew. `planFeeds` comes first.
  mutating func rebuild() {
    let stale = groups.filter(\.value.isStale).map { id, group in
      (
        work: candidates(of: group).reduce(0) { $0 + $1.value.count } * (1 + group.selector.pods.termCount),
        id: id
      )
    }
    var done = 0
    for (work, id) in stale.sorted(by: <) where done == 0 || done + work <= limits.stepWork {
      done += work
      let members = groups[id].map { group in
        candidates(of: group).flatMap { namespace, pods in
          pods.values.flatMap { group.members(of: $0, in: namespace) }
        }
      }
      resize(id) { $0.replace(with: members ?? [], capacity: $1) }
    }
  }

  private func candidates(of group: PeerGroup) -> [(key: String, value: [String: PodRecord])] {
    (group.feeds.compactMap { feeds[$0]?.pods } + [local]).flatMap { pods in
      pods.lazy.filter { group.namespaces?.contains($0.key) != false }
    }
  }

  /// Returns all removals, and a slice of the additions.
  mutating func takeChanges() -> [Change] {
    var (changes, room) = ([Change](), limits.stepAdditions)
    let waiting = groups.compactMap {
      $0.value.pending.isEmpty ? nil : (count: $0.value.pending.count, id: $0.key)
    }
    for (_, id) in waiting.sorted(by: <) {
      var left: [PeerGroup.Member: Bool] = [:]
      for (member, isAdded) in groups[id]?.pending ?? [:] {
        if isAdded, room == 0 {
          left[member] = true
        } else {
          room -= isAdded ? 1 : 0
          changes.append(Change(group: id, member: member, isAdded: isAdded))
        }
      }
      groups[id]?.pending = left
    }
    return changes
  }

  /// Follows `takeChanges` or `takeAll`, once the namespaces are known.
  mutating func noteLoadedGroups() {
    let loaded = groups.filter { _, group in
      !group.hasBeenLoaded && !group.isStale && !group.awaitsFeeds && group.pending.isEmpty
    }.map(\.key)
    for id in loaded { groups[id]?.hasBeenLoaded = true }
  }

  /// Returns every member, for sets that start empty.
  mutating func takeAll() -> [Change] {
    for id in ids.values { groups[id]?.pending = [:] }
    return groups.flatMap { id, group in
      group.counts.keys.map { Change(group: id, member: $0, isAdded: true) }
    }
  }
}
