internal import StoreAuthorization

extension SystemState {
  /// Throws unless the level, the alarms and the caller's permissions allow the command, in etcd's order.
  ///
  /// It depends only on replicated state. A member's own free space, clock or configuration must have no say
  /// here, or members would disagree, and so would a replay.
  func admit(_ command: Command, in reader: some VersionReading) throws(KeyspaceError) {
    guard command.requiredLevel <= level else { throw .levelTooLow }
    if !alarms.isEmpty { try checkAlarms(command) }
    if auth.isEnabled { try Permissions(auth, caller: command.caller).check(command, in: reader) }
  }

  /// Whether `admit` lets every put pass.
  var admitsAllPuts: Bool { alarms.isEmpty && !auth.isEnabled }

  /// Throws if an active alarm refuses the command. Under NOSPACE, whatever frees space still passes.
  package func checkAlarms(_ command: Command) throws(KeyspaceError) {
    let addsData: Bool
    switch command {
    case .put, .leaseGrant: addsData = true
    case .txn(let txn): addsData = txn.hasPut
    case .delete, .compact, .leaseRevoke: addsData = false
    case .leaseCheckpoint, .auth, .alarm, .members, .setLevel: return
    case .asUser(_, let command): return try checkAlarms(command)
    }
    if isRestricted(by: .corrupt) { throw .corruptAlarm }
    if addsData, isRestricted(by: .noSpace) { throw .noSpace }
  }
}

extension Command {
  /// Who apply takes the command to come from. Only members propose lease checkpoints and level changes.
  fileprivate var caller: Caller {
    switch self {
    case .asUser(let caller, _): caller
    case .leaseCheckpoint, .setLevel: .system
    case .put, .delete, .txn, .compact, .leaseGrant, .leaseRevoke, .auth, .alarm, .members: .anonymous
    }
  }
}

extension TxnRequest {
  /// Whether any branch, at any depth, has a put.
  fileprivate var hasPut: Bool {
    (success + failure).contains { operation in
      switch operation {
      case .put: true
      case .txn(let nested): nested.hasPut
      case .range, .delete: false
      }
    }
  }
}
