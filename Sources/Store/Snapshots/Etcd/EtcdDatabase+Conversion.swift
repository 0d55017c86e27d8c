internal import Bytes
package import Keyspace

extension EtcdDatabase {
  /// Verifies every record that `convert` reads. It keeps the names of the live keys in memory to count them.
  package func summary() throws -> SnapshotSummary {
    var keys: Set<[UInt8]> = []
    let revision = try forEachVersion { info, _ in
      if info.isDeletion { keys.remove(info.key) } else { keys.insert(info.key) }
    }
    var leases: Int64 = 0
    try forEachLease { _ in leases += 1 }
    return SnapshotSummary(
      revision: revision, compactRevision: compactRevision, keys: Int64(keys.count), leases: leases)
  }

  /// Writes the history, leases, users and roles into an empty store, and makes them durable. If it throws, the
  /// store must be discarded.
  package func convert(into store: VersionStore) throws {
    precondition(store.position == StorePosition(), "cannot convert into a store that has been used")
    func write(_ body: (inout StoreWriter) throws(KeyspaceError) -> Void) throws {
      try store.write(body)
      if store.wantsCheckpoint { _ = try store.checkpoint() }
    }
    try forEachLease { lease in
      try write { (writer) throws(KeyspaceError) in try writer.setLease(lease) }
    }
    // The position stays behind until the end, so a checkpoint may fall between the changes of one revision.
    let revision = try forEachVersion { info, value in
      try write { (writer) throws(KeyspaceError) in
        try writer.append(
          info, value: SharedBytes(value), replacing: writer.version(of: info.key, at: info.revision.main))
      }
    }
    var system = SystemState()
    system.level = .v2
    system.auth = auth
    try store.write { writer in
      writer.setPosition(StorePosition(revision: revision, compactRevision: compactRevision))
      writer.setSystem(system)
    }
    _ = try store.checkpoint()
  }
}
