/// One write of one key, with the object before and after it.
package struct Change: Sendable {
  package var revision: Int64
  /// nil: deleted.
  package var object: CachedObject?
  /// nil: there was none.
  package var previous: CachedObject?

  package init(revision: Int64, object: CachedObject?, previous: CachedObject?) {
    self.revision = revision
    self.object = object
    self.previous = previous
  }

  var key: [UInt8] { object?.key ?? previous?.key ?? [] }

  /// The event for a watcher without a selector. It is nil if the object existed neither before nor after.
  var event: CacheEvent? {
    guard let object else { return previous.map { .deleted($0, revision: revision) } }
    return previous == nil ? .added(object) : .modified(object)
  }
}

extension CacheEvent {
  static let largeBytes = 64 << 10

  /// Whether encoding it would take too long for an event loop.
  package var isLarge: Bool { size > Self.largeBytes }

  /// The stored bytes that it is about.
  package var size: Int {
    switch self {
    case .added(let object), .modified(let object), .deleted(let object, _): object.valueCount
    case .replaced(let old, let new): old.valueCount + new.valueCount
    case .bookmark: 0
    }
  }
}
