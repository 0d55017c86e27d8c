/// A scope as one cache applies it: to objects, and to changes as one watcher sees them.
package struct Selection: Sendable {
  let prefix: [UInt8]
  let isSingleKey: Bool
  /// The value that the cache's indexed field must have; nil: any, or the cache has no index on the scope's
  /// field.
  let field: [UInt8]?
  private let matches: (@Sendable (ObjectAttributes) -> Bool)?
  private let preselects: (@Sendable (CachedObject) -> Bool)?
  private let hidesUpdate: (@Sendable ([UInt8], [UInt8]) -> Bool)?
  private let includesPrevious: Bool

  package init(_ scope: CacheScope, indexedPath: String? = nil) {
    prefix = scope.prefix
    isSingleKey = scope.isSingleKey
    matches = scope.matches
    preselects = scope.preselects
    hidesUpdate = scope.hidesUpdate
    includesPrevious = scope.includesPrevious
    field = scope.indexedField.flatMap { $0.path == indexedPath ? Array($0.value.utf8) : nil }
  }

  /// Whether the key alone decides.
  var isByKey: Bool { field == nil && !hasSelector && hidesUpdate == nil && !includesPrevious }

  /// Whether a selector must be evaluated for each object.
  var hasSelector: Bool { matches != nil || preselects != nil }

  /// Whether deciding on a change decodes its objects.
  var readsValues: Bool { hasSelector || hidesUpdate != nil }

  func contains(_ key: [UInt8]) -> Bool {
    isSingleKey ? key == prefix : ByteOrder.begins(key, with: prefix)
  }

  /// `isShared`: others will look at this object too, so that its attributes are kept for them.
  func admits(_ object: CachedObject, isShared: Bool = false) -> Bool {
    guard contains(object.key), isOfField(object), preselects?(object) != false else { return false }
    guard let matches, let attributes = isShared ? object.sharedAttributes : object.attributes else {
      return true
    }
    return matches(attributes)
  }

  /// False where the change surely doesn't concern the selection; costs no decoding.
  func mayConcern(_ change: Change) -> Bool {
    guard contains(change.key) else { return false }
    return change.object.map(isOfField) ?? false || change.previous.map(isOfField) ?? false
  }

  /// Returns the event that a watcher with this selection sees. An object that begins to match is added. One
  /// that stops matching is deleted, with the last version that matched.
  func event(of change: Change) -> CacheEvent? {
    if isByKey { return contains(change.key) ? change.event : nil }
    let isSeen = change.object.map { admits($0, isShared: true) } ?? false
    let wasSeen = change.previous.map { admits($0, isShared: true) } ?? false
    if isSeen, wasSeen, let old = change.previous, let new = change.object {
      if hidesUpdate?(old.value, new.value) == true { return nil }
      if includesPrevious { return .replaced(old, by: new) }
    }
    return Change(
      revision: change.revision, object: isSeen ? change.object : nil,
      previous: wasSeen ? change.previous : nil
    ).event
  }

  private func isOfField(_ object: CachedObject) -> Bool {
    guard let field, let value = object.fieldValue else { return true }
    return value == field
  }
}
