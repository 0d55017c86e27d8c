import KubeStorage
import Synchronization

@testable import WatchCache

/// Objects of the tests: "label|node|anything", below /things/NAMESPACE/NAME. What has no "|" can't be
/// decoded.
enum Things {
  static let prefix = Array("/things/".utf8)

  static func attributes(_ object: StoredObject) -> ObjectAttributes? {
    let parts = String(decoding: object.value.prefix(16), as: UTF8.self).split(
      separator: "|", omittingEmptySubsequences: false)
    let path = String(decoding: object.key, as: UTF8.self).split(separator: "/").map(String.init)
    guard parts.count > 1, path.count == 3 else { return nil }
    return ObjectAttributes(
      namespace: path[1], name: path[2], labels: ["l": String(parts[0])], fields: ["node": String(parts[1])])
  }

  static func reader(hasIndex: Bool = true) -> AttributeReader {
    AttributeReader(indexedPath: hasIndex ? "node" : nil, memory: DerivedMemory(), attributes: attributes)
  }

  private static let sharedReader = reader()

  /// The object at /things/`name`. Its value is padded to `size` bytes.
  static func object(
    _ name: String = "a/1", _ text: String = "x||", at revision: Int64 = 1, size: Int = 0,
    reader: AttributeReader = sharedReader
  ) -> CachedObject {
    let value = Array((text + String(repeating: "-", count: max(size - text.utf8.count, 0))).utf8)
    return CachedObject(
      StoredObject(key: prefix + name.utf8, value: value, modRevision: revision, createRevision: 1), reader)
  }

  static func creation(_ name: String = "a/1", _ text: String = "x||", at revision: Int64, size: Int = 0)
    -> Change
  {
    Change(revision: revision, object: object(name, text, at: revision, size: size), previous: nil)
  }

  static func selection(_ scope: CacheScope = scope()) -> Selection { Selection(scope, indexedPath: "node") }

  static func scope(
    _ path: String = "/things/", isSingleKey: Bool = false, label: String? = nil, node: String? = nil
  ) -> CacheScope {
    var scope = CacheScope(prefix: Array(path.utf8), isSingleKey: isSingleKey)
    if let node { scope.indexedField = ("node", node) }
    if label != nil || node != nil {
      scope.matches = { attributes in
        (label == nil || attributes.labels["l"] == label)
          && (node == nil || attributes.fields["node"] == node)
      }
    }
    return scope
  }

  /// Of all kinds that dispatch treats differently.
  static let scopes = [
    scope(), scope("/things/a/"), scope("/things/a/1", isSingleKey: true), scope(label: "x"),
    scope(node: "n1"),
    scope("/things/b/", node: "n2"), scope("/things/b/", label: "y", node: "n1"), scope("/things/nothing/"),
  ]
}

/// What a store has seen, and what follows from it for a watcher: the slow and simple way.
struct Model {
  private(set) var changes: [(old: StoredObject?, new: StoredObject?, revision: Int64)] = []

  init(_ log: [StoredChange]) {
    var objects: [[UInt8]: StoredObject] = [:]
    for change in log {
      let key = change.object.key
      let new = change.kind == .put ? change.object : nil
      changes.append((objects[key], new, change.object.modRevision))
      objects[key] = new
    }
  }

  static func sees(_ scope: CacheScope, _ object: StoredObject?) -> Bool {
    guard let object else { return false }
    guard scope.isSingleKey ? object.key == scope.prefix : object.key.starts(with: scope.prefix) else {
      return false
    }
    guard let attributes = Things.attributes(object) else { return true }
    return scope.matches?(attributes) ?? true
  }

  func events(_ scope: CacheScope, after revision: Int64) -> [String] {
    changes.filter { $0.revision > revision }.compactMap { change in
      switch (Self.sees(scope, change.old), Self.sees(scope, change.new)) {
      case (false, false): nil
      case (false, true): Self.text("+", change.new, change.revision)
      case (true, true): Self.text("~", change.new, change.revision)
      case (true, false): Self.text("-", change.old, change.revision)
      }
    }
  }

  func state(_ scope: CacheScope, at revision: Int64) -> [String] {
    var objects: [[UInt8]: StoredObject] = [:]
    for change in changes where change.revision <= revision {
      if let key = (change.new ?? change.old)?.key { objects[key] = change.new }
    }
    return objects.values.filter { Self.sees(scope, $0) }
      .sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { Self.text("+", $0, $0.modRevision) }
  }

  static func text(_ sign: String, _ object: StoredObject?, _ revision: Int64) -> String {
    guard let object else { return "nothing" }
    let key = String(decoding: object.key, as: UTF8.self)
    return "\(sign)\(key)=\(String(decoding: object.value, as: UTF8.self))@\(revision)"
  }
}

extension CacheEvent {
  /// As the model writes it; nil for a bookmark.
  var text: String? {
    switch self {
    case .added(let object): Model.text("+", object.stored, object.modRevision)
    case .modified(let object), .replaced(_, let object): Model.text("~", object.stored, object.modRevision)
    case .deleted(let object, let revision): Model.text("-", object.stored, revision)
    case .bookmark: nil
    }
  }

  var revision: Int64 {
    switch self {
    case .added(let object), .modified(let object), .replaced(_, let object): object.modRevision
    case .deleted(_, let revision), .bookmark(let revision, _): revision
    }
  }
}

/// What a client sees that goes on at any of the replicas whenever it is cut off, until it has come to `end`.
/// It needs bookmarks, as the last writes may not concern it.
func history(
  _ scope: CacheScope, after start: Int64, from caches: [StoreCache], seed: UInt64,
  until end: @Sendable () -> Int64
) async -> [String] {
  var random = SeededRandom(seed)
  var revision = start
  var seen: [String] = []
  while revision < end() {
    let cache = caches[Int.random(in: caches.indices, using: &random)]
    let request = WatchRequest(scope: scope, start: .after(revision), bookmarks: true)
    guard let watcher = try? await cache.watch(request) else {
      try? await Task.sleep(for: .milliseconds(10))
      continue
    }
    for _ in 0..<Int.random(in: 1...30, using: &random) where revision < end() {
      guard let events = try? await watcher.next() else { break }
      seen += events.compactMap(\.text)
      revision = max(revision, events.last?.revision ?? 0)
    }
    watcher.cancel()
  }
  return seen
}
