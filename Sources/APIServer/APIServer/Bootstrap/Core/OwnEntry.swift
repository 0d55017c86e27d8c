/// Decides when an API server gives up the lease of its entry, to write the entry again once it may.
struct OwnEntry: Sendable {
  private var last: ServerEntry?
  private var isDeleted = false

  /// The key can go while its lease is still being renewed: another server has removed it, or shares its address and
  /// port. That can happen before any read has shown the entry.
  mutating func recordDeletion() { isDeleted = true }

  /// Takes what a read has found under the key, and returns whether to give up the lease.
  mutating func record(_ entry: ServerEntry?, isAside: Bool) -> Bool {
    defer { (last, isDeleted) = (entry, false) }
    return entry?.hasFailed == false ? isAside : entry != last || isDeleted
  }
}
