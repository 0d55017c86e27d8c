package import KubeObject
package import WatchCache

/// What one list or watch shows of objects that a webhook converts. A selectable field (KEP-4358) belongs to a
/// version, so its selector is applied here, after conversion, and not by the watch cache.
package struct ConvertedView: Sendable {
  package typealias Filter = @Sendable (JSONValue) -> Bool

  /// An object in the served version; nil if it can't be decoded.
  package typealias Item = (cached: CachedObject, object: JSONValue?)

  /// A list with more stored bytes than this takes several ConversionReviews.
  private static let maxReviewBytes = 8 << 20

  private let converted: ConvertedObjects
  private let filter: Filter?

  package init(_ converted: ConvertedObjects, filter: Filter?) {
    self.converted = converted
    self.filter = filter
  }

  /// Whether a watch needs `CacheScope.includesPrevious`, and a list can't count what remains.
  package var isFiltered: Bool { filter != nil }

  /// Whether the objects can't be sent as they are stored.
  package func isNeeded(for items: [CachedObject]) -> Bool {
    isFiltered || items.contains(where: converted.isOther)
  }

  package func isNeeded(for batch: [CacheEvent]) -> Bool { isNeeded(for: batch.flatMap(Self.objects)) }

  /// Calls `body` with each item that is selected.
  package func forEach(_ items: [CachedObject], _ body: (Item) throws(APIStatus) -> Void)
    async throws(APIStatus)
  {
    var rest = items[...]
    while !rest.isEmpty {
      var size = 0
      let part = rest.prefix { item in
        defer { size += item.value.count }
        return size < Self.maxReviewBytes
      }
      rest = rest.dropFirst(part.count)
      for (item, object) in zip(part, try await converted.objects(Array(part))) where selects(object) {
        try body((item, object))
      }
    }
  }

  /// Returns the events as the watcher sees them, each with its object. One that comes into the selection is
  /// added, and one that leaves it is deleted.
  package func events(_ batch: [CacheEvent]) async throws(APIStatus) -> [(CacheEvent, JSONValue?)] {
    var objects = try await converted.objects(batch.flatMap(Self.objects))[...]
    var result: [(CacheEvent, JSONValue?)] = []
    for event in batch {
      switch event {
      case .bookmark: result.append((event, nil))
      case .added, .modified, .deleted:
        let object = objects.removeFirst()
        if selects(object) { result.append((event, object)) }
      case .replaced(let old, let new):
        let (before, after) = (objects.removeFirst(), objects.removeFirst())
        if selects(after) {
          result.append((selects(before) ? .modified(new) : .added(new), after))
        } else if selects(before) {
          result.append((.deleted(old, revision: new.modRevision), before))
        }
      }
    }
    return result
  }

  /// As in the watch cache, an object that can't be decoded belongs to every selection.
  private func selects(_ object: JSONValue?) -> Bool { object.flatMap { filter?($0) } ?? true }

  private static func objects(of event: CacheEvent) -> [CachedObject] {
    switch event {
    case .added(let object), .modified(let object), .deleted(let object, _): [object]
    case .replaced(let old, let new): [old, new]
    case .bookmark: []
    }
  }
}
