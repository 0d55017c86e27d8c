/// One write of one key, which applies only if the key is at `modRevision`.
package struct StoreWrite: Sendable {
  package var key: [UInt8]
  /// Nil deletes the key.
  package var value: [UInt8]?
  /// 0 requires that the key does not exist.
  package var modRevision: Int64
  /// The seconds after which the store deletes the key, or nil to keep it.
  package var ttl: Int64?

  package init(key: [UInt8], value: [UInt8]?, modRevision: Int64, ttl: Int64? = nil) {
    self.key = key
    self.value = value
    self.modRevision = modRevision
    self.ttl = ttl
  }

  var isCreation: Bool { value != nil && modRevision == 0 }

  package func appliesTo(_ current: StoredObject?) -> Bool { (current?.modRevision ?? 0) == modRevision }
}

/// A comparison in a transaction: the key is at `modRevision`, or does not exist if that is 0.
package struct WriteCondition: Sendable {
  package var key: [UInt8]
  package var modRevision: Int64

  package init(key: [UInt8], modRevision: Int64) {
    self.key = key
    self.modRevision = modRevision
  }
}
