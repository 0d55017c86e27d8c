package import MemberTable
package import StoreAuthorization

/// The replicated state beside keys and leases. Only apply changes it, and each checkpoint includes it.
///
/// Invariants: `alarms` is sorted, with at most one of a kind for each member. At level `.v1`, `auth`, `alarms`
/// and `members` have their initial values, because members of the previous release would not have them.
package struct SystemState: Hashable, Sendable {
  /// What can keep the level from being lowered.
  package enum Part: Hashable, Sendable {
    case auth, alarms, members
  }

  package var level = FeatureLevel.v1
  /// Whether the level was lowered on purpose. Only raising it again clears this.
  package var isDowngrading = false
  package var auth = AuthState()
  package var alarms: [Alarm] = []
  package var members = MemberTable()

  package init() {}

  /// The part that level `.v1` could not hold, if there is one.
  package var partNeedingV2: Part? {
    if !auth.isEmpty { return .auth }
    if !alarms.isEmpty { return .alarms }
    return members.isInitial ? nil : .members
  }

  /// The state with which a cluster that is restored from a snapshot starts. It keeps the level, users and
  /// roles. Members, alarms and tokens belong to the old cluster.
  package var restored: SystemState {
    var state = SystemState()
    state.level = level
    state.auth = auth
    state.auth.removeTokenKeys()
    return state
  }

  /// Returns whether an alarm of this kind restricts writes.
  package func isRestricted(by kind: Alarm.Kind) -> Bool {
    alarms.contains { $0.kind == kind && !$0.isFenced }
  }

  var isValid: Bool {
    guard level > .v1 else { return auth == AuthState() && alarms.isEmpty && members == MemberTable() }
    return !isDowngrading && zip(alarms, alarms.dropFirst()).allSatisfy { $0.precedes($1) }
  }

  // MARK: Changes

  mutating func apply(_ command: AuthCommand, by caller: Caller) throws(KeyspaceError) {
    do { try auth.apply(command, by: caller) } catch { throw .auth(error) }
  }

  mutating func apply(_ change: MemberTableChange) throws(KeyspaceError) {
    do { try members.apply(change) } catch { throw .members(error) }
  }

  mutating func apply(_ action: Alarm.Action, to alarm: Alarm) throws(KeyspaceError) {
    alarms.removeAll { $0.member == alarm.member && $0.kind == alarm.kind }
    guard action == .activate else { return }
    guard alarms.count < Alarm.maxCount else { throw .tooManyAlarms }
    alarms.insert(alarm, at: alarms.firstIndex { alarm.precedes($0) } ?? alarms.count)
  }

  mutating func setLevel(_ new: FeatureLevel) throws(KeyspaceError) {
    if new == .v1 {
      if let part = partNeedingV2 { throw .levelInUse(part) }
      self = SystemState()
    }
    level = new
    isDowngrading = new < .latest
  }
}
