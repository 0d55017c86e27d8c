internal import KubeObject
internal import KubeStorage
internal import LeaseFencing

/// A key that names the latest term of a Lease, in a store that does not hold the Lease itself.
///
/// No transaction spans two stores, so a write compares this key instead. The first write of each term replaces
/// it, which voids the writes of earlier terms that are still in flight. That is how a storage service checks a
/// fencing token (Burrows, "The Chubby lock service", 2006, section 2.4).
///
/// An old term never replaces a newer one, because of the order of three steps: read the record, confirm the term
/// in the Lease's store, and write the record if it is unchanged. Suppose that A has confirmed its term and then
/// stalls, while B is elected and writes the record. A has read the record before that, so its write fails, and
/// its next attempt finds B in the Lease.
struct FenceRecord {
  /// Anyone who may create Leases can leave records, so they expire. A leader then writes its record again.
  private static let ttl: Int64 = 24 * 3600

  let key: String
  private let value: [UInt8]

  /// - prefix: that of the keys of all Leases. The records lie beside it, where no list or watch includes them.
  init(_ fence: LeaseFence, leaseKey: String, prefix: String) {
    key =
      prefix + "-tern-fences" + String(decoding: leaseKey.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    value = Array(fence.headerValue.utf8)
  }

  /// Returns a revision at which the record names the term, or nil if another write of it came between.
  /// - confirmTerm: throws unless a linearizable read shows the Lease in the term.
  func establish(
    in storage: any Storage, confirmTerm: () async throws(APIStatus) -> Void
  ) async throws(APIStatus) -> Int64? {
    let stored = try await storage.get(key)
    try await confirmTerm()
    let outcome: WriteOutcome
    if let stored {
      if stored.value == value { return stored.modRevision }
      outcome = try await storage.update(key, value, at: stored.modRevision, ttl: Self.ttl)
    } else {
      outcome = try await storage.create(key, value, ttl: Self.ttl)
    }
    guard case .done(let revision) = outcome else { return nil }
    return revision
  }
}
