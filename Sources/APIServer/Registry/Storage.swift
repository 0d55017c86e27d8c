package import KubeObject
package import KubeStorage

/// The operations on one resource's objects that the verbs need. Each write is a single transaction, and may be
/// retried only when it is known to have had no effect.
package protocol Storage: Sendable {
  /// Tells the stores of one API server apart. A transaction can compare only keys of its own store.
  var storeIndex: Int { get }
  /// Returns the latest version of the object, by a linearizable read.
  func get(_ key: String) async throws(APIStatus) -> StoredObject?
  /// Returns the object from this server's cache. It may be stale; a write that starts from it finds that out
  /// in its transaction.
  func cached(_ key: String) async throws(APIStatus) -> StoredObject?
  /// - ttl: seconds after which the store deletes the object; nil keeps it.
  func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) async throws(APIStatus) -> WriteOutcome
  func update(_ key: String, _ bytes: [UInt8], at revision: Int64, ttl: Int64?) async throws(APIStatus)
    -> WriteOutcome
  func delete(_ key: String, at revision: Int64) async throws(APIStatus) -> WriteOutcome
  /// Applies the write only if `condition` holds too. Returns nil if that alone has failed.
  func commit(_ write: StoreWrite, if condition: WriteCondition) async throws(APIStatus) -> WriteOutcome?
  /// Whether the object is stored under another encryption key than new writes use.
  func isStale(_ key: String) async throws(APIStatus) -> Bool
}

extension Storage {
  package var storeIndex: Int { 0 }
  package func isStale(_ key: String) async throws(APIStatus) -> Bool { false }
}
