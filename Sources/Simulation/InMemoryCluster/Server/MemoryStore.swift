internal import Catalog
internal import KubeObject
internal import KubeStorage
internal import Registry

/// The store of an in-memory cluster. Every operation is atomic and takes no time. One thread uses it at a time.
final class MemoryStore: @unchecked Sendable {
  /// One write. `old` is nil for a creation and `new` for a deletion.
  struct Change {
    let served: ServedResource
    let revision: Int64
    let old: ObjectVersion?
    let new: ObjectVersion?
  }

  private(set) var revision: Int64 = 1
  /// By storage prefix, and then by key.
  private var objects: [String: [String: ObjectVersion]] = [:]
  /// What is no API object: the service allocator's bitmaps, and the Leases of elections.
  private var records: [String: StoredObject] = [:]
  private var changes: [Change] = []

  /// Returns the writes since the last call, in order.
  func takeChanges() -> [Change] { exchange(&changes, with: []) }

  func object(_ scope: ObjectScope) -> ObjectVersion? { objects[scope.served.storagePrefix]?[scope.key] }

  /// Returns the objects of a namespace, or of all if the scope names none, in the order of their keys.
  func objects(in scope: ObjectScope) -> [ObjectVersion] { objects(of: scope.served, under: scope.keyPrefix) }

  private func objects(of served: ServedResource, under prefix: String) -> [ObjectVersion] {
    guard let all = objects[served.storagePrefix] else { return [] }
    return all.values.filter { $0.key.hasPrefix(prefix) }.sorted { $0.key < $1.key }
  }

  /// Replaces an object without encoding it.
  func replace(_ old: ObjectVersion, with json: JSONValue) -> ObjectVersion {
    revision += 1
    let new = ObjectVersion(
      old.served, key: old.key, revision: revision, createRevision: old.createRevision, bytes: nil, json: json
    )
    objects[old.served.storagePrefix]?[old.key] = new
    changes.append(Change(served: old.served, revision: revision, old: old, new: new))
    return new
  }

  /// Each election counts its own revisions, from 1.
  func electionRevision(_ key: String) -> Int64 { records[key]?.modRevision ?? 0 }

  func putElection(_ key: String, _ bytes: [UInt8]) {
    let next = electionRevision(key) + 1
    records[key] = StoredObject(key: Array(key.utf8), value: bytes, modRevision: next, createRevision: 1)
  }

  private func read(_ key: String) -> StoredObject? {
    guard let served = BuiltInResources.resource(ofKey: key) else { return records[key] }
    return objects[served.storagePrefix]?[key]?.stored
  }

  /// Nil for `bytes` deletes, and nil for `expected` creates.
  private func write(_ key: String, _ bytes: [UInt8]?, at expected: Int64?) -> WriteOutcome {
    guard let served = BuiltInResources.resource(ofKey: key) else {
      guard records[key]?.modRevision == expected else { return .conflict(current: records[key]) }
      revision += 1
      let created = records[key]?.createRevision ?? revision
      records[key] = bytes.map {
        StoredObject(key: Array(key.utf8), value: $0, modRevision: revision, createRevision: created)
      }
      return .done(revision: revision)
    }
    let old = objects[served.storagePrefix]?[key]
    guard old?.revision == expected else { return .conflict(current: old?.stored) }
    revision += 1
    let new = bytes.map {
      ObjectVersion(
        served, key: key, revision: revision, createRevision: old?.createRevision ?? revision, bytes: $0,
        json: nil)
    }
    objects[served.storagePrefix, default: [:]][key] = new
    changes.append(Change(served: served, revision: revision, old: old, new: new))
    return .done(revision: revision)
  }
}

extension MemoryStore: Storage {
  func get(_ key: String) -> StoredObject? { read(key) }
  /// No cache shows a takeover, so the transaction has to find it.
  func cached(_ key: String) -> StoredObject? { records[key] == nil ? read(key) : nil }
  func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) -> WriteOutcome { write(key, bytes, at: nil) }

  func update(_ key: String, _ bytes: [UInt8], at revision: Int64, ttl: Int64?) -> WriteOutcome {
    write(key, bytes, at: revision)
  }

  func delete(_ key: String, at revision: Int64) -> WriteOutcome { write(key, nil, at: revision) }

  func commit(_ change: StoreWrite, if condition: WriteCondition) -> WriteOutcome? {
    guard (read(Self.text(condition.key))?.modRevision ?? 0) == condition.modRevision else { return nil }
    return write(Self.text(change.key), change.value, at: change.modRevision == 0 ? nil : change.modRevision)
  }
}

/// What the service allocator uses. It reads whole prefixes and never watches.
extension MemoryStore: ObjectStore {
  private static func text(_ key: [UInt8]) -> String { String(decoding: key, as: UTF8.self) }

  func get(_ key: [UInt8]) -> (object: StoredObject?, revision: Int64) { (read(Self.text(key)), revision) }

  func page(prefix: [UInt8], from startKey: [UInt8]?, limit: Int, revision: Int64) -> StoredPage {
    precondition(
      startKey == nil && limit == 0 && revision == 0, "the memory store has no pages and no history")
    let prefix = Self.text(prefix)
    let found = BuiltInResources.resource(ofKey: prefix).map { objects(of: $0, under: prefix) } ?? []
    return StoredPage(objects: found.map(\.stored), revision: self.revision, nextKey: nil, remaining: 0)
  }

  func create(_ key: [UInt8], value: [UInt8], ttl: Int64?) -> WriteOutcome {
    write(Self.text(key), value, at: nil)
  }

  func update(_ key: [UInt8], value: [UInt8], at modRevision: Int64, ttl: Int64?) -> WriteOutcome {
    write(Self.text(key), value, at: modRevision)
  }

  func delete(_ key: [UInt8], at modRevision: Int64) -> WriteOutcome {
    write(Self.text(key), nil, at: modRevision)
  }

  func watch(prefix: [UInt8], after revision: Int64) throws(StoreFailure) -> any StoreWatch {
    throw .refused("the memory store reports its changes through takeChanges()")
  }

  func currentRevision() -> Int64 { revision }
}
