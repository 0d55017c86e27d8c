internal import PlantedBugs
package import StoreAuthorization

/// The permission checks of whole requests, for apply and for the read path. All of them pass while
/// authentication is disabled.
///
/// A txn needs the permissions of both branches at every depth, so that a refusal reveals nothing about its
/// compares. A lease is as private as its keys: whoever could revoke it could delete them.
package struct Permissions: Sendable {
  private let auth: AuthState
  private let caller: Caller

  package init(_ auth: AuthState, caller: Caller) {
    self.auth = auth
    self.caller = caller
  }

  package func check(_ query: RangeQuery) throws(KeyspaceError) {
    try check(.read, query.range)
  }

  package func check(_ access: KeyAccess, _ range: KeyRange) throws(KeyspaceError) {
    let end: [UInt8] =
      switch range.end {
      case .single: []
      case .before(let outside): outside
      case .unbounded: [0]
      }
    try check(access, key: range.start, end: end)
  }

  /// `reader` is asked only for the keys of the leases that puts name.
  package func check(_ txn: TxnRequest, in reader: some VersionReading) throws(KeyspaceError) {
    if auth.permitsEverything(caller) { return }
    // An empty txn has no key to be refused for, but its response has the revision.
    try checkAuthenticated()
    var checkedLeases: Set<LeaseID> = []
    try check(txn, in: reader, &checkedLeases)
  }

  /// Throws unless the caller may access every key of the lease. Revoking, renewing and attaching a key need
  /// `.write`; listing needs `.read`. A lease that does not exist has no keys.
  package func check(
    _ access: KeyAccess, lease: LeaseID, in reader: some VersionReading
  ) throws(KeyspaceError) {
    // Every key is at least one zero byte, so a grant from there on spares reading the lease's keys.
    if (try? auth.check(caller, access, key: [0], end: [0])) != nil { return }
    try checkAuthenticated()
    for key in try reader.keys(of: lease) { try check(access, key: key) }
  }

  /// Checks the command for this caller, whichever caller it is wrapped with.
  package func check(_ command: Command, in reader: some VersionReading) throws(KeyspaceError) {
    switch command {
    case .put(let put):
      try check(put, checksLease: put.lease != 0, in: reader)
    case .delete(let delete):
      try check(delete)
    case .txn(let txn):
      try check(txn, in: reader)
    case .leaseGrant:
      try checkAuthenticated()
    case .leaseRevoke(let id):
      try check(.write, lease: id, in: reader)
    case .compact, .leaseCheckpoint, .auth, .alarm, .members, .setLevel:
      do { try auth.checkAdmin(caller) } catch { throw .auth(error) }
    case .asUser(_, let command):
      try check(command, in: reader)
    }
  }

  private func check(
    _ txn: TxnRequest, in reader: some VersionReading, _ checkedLeases: inout Set<LeaseID>
  ) throws(KeyspaceError) {
    for compare in txn.compares { try check(.read, compare.range) }
    for operation in txn.success { try check(operation, in: reader, &checkedLeases) }
    for operation in txn.failure { try check(operation, in: reader, &checkedLeases) }
  }

  private func check(
    _ operation: TxnRequest.Operation, in reader: some VersionReading, _ checkedLeases: inout Set<LeaseID>
  ) throws(KeyspaceError) {
    switch operation {
    case .range(let query):
      try check(query)
    case .put(let put):
      try check(put, checksLease: put.lease != 0 && checkedLeases.insert(put.lease).inserted, in: reader)
    case .delete(let delete):
      try check(delete)
    case .txn(let nested):
      if !Planted.has(.nestedTxnSkipsPermission) { try check(nested, in: reader, &checkedLeases) }
    }
  }

  /// `ignore_value` and `ignore_lease` need nothing more, since they return nothing and attach nothing new.
  private func check(_ put: PutRequest, checksLease: Bool, in reader: some VersionReading)
    throws(KeyspaceError)
  {
    try check(.write, key: put.key)
    if put.wantsPrevious, !Planted.has(.previousSkipsPermission) { try check(.read, key: put.key) }
    if checksLease { try check(.write, lease: put.lease, in: reader) }
  }

  private func check(_ delete: DeleteRequest) throws(KeyspaceError) {
    try check(.write, delete.range)
    if delete.wantsPrevious, !Planted.has(.previousSkipsPermission) { try check(.read, delete.range) }
  }

  private func check(_ access: KeyAccess, key: [UInt8], end: [UInt8] = []) throws(KeyspaceError) {
    do { try auth.check(caller, access, key: key, end: end) } catch { throw .auth(error) }
  }

  private func checkAuthenticated() throws(KeyspaceError) {
    do { try auth.checkAuthenticated(caller) } catch { throw .auth(error) }
  }
}
