/// Who wants what. Each subscriber stands in one group, by the narrowest thing that its selection asks for,
/// so that a change costs nothing for those whom it can't concern, and reaches each of the others once.
///
/// Invariant: the groups have exactly the subscribers of `entries`, and no named group is empty.
struct Subscribers: Sendable {
  private struct Entry: Sendable {
    var subscriber: Subscriber
    /// Seconds of the cache's clock; nil: it wants no bookmarks.
    var nextBookmark: Int?
    var deadline: Int?
  }

  private typealias Groups = [[UInt8]: [Subscriber]]

  /// Bookmarks that are due so soon after others are sent with them.
  private static let slackSeconds = 5

  private let prefix: [UInt8]
  private let limits: CacheLimits
  private var entries: [ObjectIdentifier: Entry] = [:]
  private var everywhere: [Subscriber] = []
  /// By the prefix of a namespace, by whole key, and by the value of the indexed field.
  private var byNamespace: Groups = [:]
  private var byKey: Groups = [:]
  private var byField: Groups = [:]
  /// The second at which somebody is due for a bookmark.
  private(set) var nextBookmark: Int?

  init(prefix: [UInt8], _ limits: CacheLimits) {
    self.prefix = prefix
    self.limits = limits
  }

  var count: Int { entries.count }

  var all: [Subscriber] { entries.values.map(\.subscriber) }

  mutating func insert(_ subscriber: Subscriber, bookmarks: Bool, deadline: Int?, now: Int) {
    let next = bookmarks ? bookmarkSecond(after: now, deadline) : nil
    entries[ObjectIdentifier(subscriber)] = Entry(
      subscriber: subscriber, nextBookmark: next, deadline: deadline)
    if let next { nextBookmark = min(nextBookmark ?? next, next) }
    changeGroup(of: subscriber) { $0.append(subscriber) }
  }

  mutating func remove(_ subscriber: Subscriber) {
    guard entries.removeValue(forKey: ObjectIdentifier(subscriber)) != nil else { return }
    changeGroup(of: subscriber) { group in
      guard let index = group.firstIndex(where: { $0 === subscriber }) else {
        preconditionFailure("a subscriber is missing from its group")
      }
      group.swapAt(index, group.count - 1)
      group.removeLast()
    }
    assert(
      entries.isEmpty == (everywhere.isEmpty && byNamespace.isEmpty && byKey.isEmpty && byField.isEmpty),
      "a group has outlived its subscribers")
  }

  private mutating func changeGroup(of subscriber: Subscriber, _ body: (inout [Subscriber]) -> Void) {
    func change(_ groups: inout Groups, _ name: [UInt8]) {
      body(&groups[name, default: []])
      if groups[name]?.isEmpty == true { groups[name] = nil }
    }
    let selection = subscriber.selection
    if selection.isSingleKey {
      change(&byKey, selection.prefix)
    } else if let field = selection.field {
      change(&byField, field)
    } else if selection.prefix.count > prefix.count {
      change(&byNamespace, selection.prefix)
    } else {
      body(&everywhere)
    }
  }

  func deliveries(of changes: [Change], upTo revision: Int64) -> [Delivery] {
    guard !changes.isEmpty else { return [] }
    var deliveries: [Delivery] = []
    if !everywhere.isEmpty {
      deliveries.append(Delivery(subscribers: everywhere, changes: changes, revision: revision))
    }
    func gather(_ groups: Groups, _ names: (Change) -> [[UInt8]]) {
      guard !groups.isEmpty else { return }
      var places: [[UInt8]: Int] = [:]
      for change in changes {
        for name in names(change) {
          if let place = places[name] {
            deliveries[place].changes.append(change)
          } else if let subscribers = groups[name] {
            places[name] = deliveries.count
            deliveries.append(Delivery(subscribers: subscribers, changes: [change], revision: revision))
          }
        }
      }
    }
    gather(byNamespace) { namespaces(of: $0.key) }
    gather(byKey) { [$0.key] }
    gather(byField, fields)
    return deliveries
  }

  /// The key up to each slash after the resource's prefix.
  private func namespaces(of key: [UInt8]) -> [[UInt8]] {
    key.indices.dropFirst(prefix.count).compactMap { key[$0] == UInt8(ascii: "/") ? Array(key[...$0]) : nil }
  }

  /// Returns the values of the indexed field that the change concerns. An object that cannot be decoded
  /// concerns all.
  private func fields(of change: Change) -> [[UInt8]] {
    let versions = [change.object, change.previous].compactMap { $0 }
    let values = versions.compactMap(\.fieldValue)
    guard values.count == versions.count else { return Array(byField.keys) }
    return values.count == 2 && values[0] == values[1] ? [values[0]] : values
  }

  /// Those who are due for a bookmark.
  mutating func takeDue(now: Int) -> [Subscriber] {
    guard let next = nextBookmark, next <= now else { return [] }
    var due: [Subscriber] = []
    nextBookmark = nil
    for (id, entry) in entries {
      guard var second = entry.nextBookmark else { continue }
      if second <= now + Self.slackSeconds {
        due.append(entry.subscriber)
        second = bookmarkSecond(after: now, entry.deadline)
        entries[id]?.nextBookmark = second
      }
      nextBookmark = min(nextBookmark ?? second, second)
    }
    return due
  }

  private func bookmarkSecond(after now: Int, _ deadline: Int?) -> Int {
    let regular = now + limits.bookmarkSeconds
    guard let deadline, deadline - limits.lastBookmarkSeconds > now else { return regular }
    return min(regular, deadline - limits.lastBookmarkSeconds)
  }
}
