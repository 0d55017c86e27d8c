internal import Checkers
internal import StoreAuthorization

/// Users and roles at one point of the log, as plainly as they can be modelled.
struct AccessModel {
  struct User {
    var roles: Set<String> = []
    /// The number of the state in which the password was set.
    var since: Int
  }

  /// The log index and the keyspace's revision at which this state began.
  var index: UInt64 = 0
  var revision: Int64 = 0
  private(set) var isEnabled = false
  private(set) var users: [String: User] = [:]
  private(set) var roles: [String: [Permission]] = [:]

  /// Applies a command that the cluster has accepted. `number` is that of the resulting state.
  mutating func apply(_ command: AuthCommand, number: Int) {
    switch command {
    case .enable: isEnabled = true
    case .disable: isEnabled = false
    case .addUser(let name, _): users[name.text] = User(since: number)
    case .deleteUser(let name): users[name.text] = nil
    case .changePassword(let name, _): users[name.text]?.since = number
    case .grantRole(let user, let role): users[user.text]?.roles.insert(role.text)
    case .revokeRole(let user, let role): users[user.text]?.roles.remove(role.text)
    case .addRole(let name): roles[name.text] = []
    case .deleteRole(let name):
      roles[name.text] = nil
      for user in users.keys { users[user]?.roles.remove(name.text) }
    case .grantPermission(let role, let permission):
      roles[role.text]?.removeAll { $0.key == permission.key && $0.end == permission.end }
      roles[role.text]?.append(permission)
    case .revokePermission(let role, let key, let end):
      roles[role.text]?.removeAll { $0.key == key && $0.end == end }
    case .addTokenKey: break
    }
  }

  /// Whether the holder of a token that was issued in the state `issued` has all that is needed.
  func permits(_ needs: AccessNeeds, user name: String?, issued: Int) -> Bool {
    guard isEnabled else { return true }
    guard let name, let user = users[name], user.since <= issued else { return false }
    guard !user.roles.contains("root") else { return true }
    let granted = user.roles.flatMap { roles[$0] ?? [] }
    return !needs.isAdmin
      && needs.reads.allSatisfy { Self.covers(granted.filter { $0.kind != .write }, $0) }
      && needs.writes.allSatisfy { Self.covers(granted.filter { $0.kind != .read }, $0) }
  }

  /// The first key that is not covered would be the first of the range, or the one right after a permission.
  private static func covers(_ granted: [Permission], _ keys: History.Keys) -> Bool {
    let candidates = [keys.key] + granted.map { $0.end.isEmpty ? $0.key + [0] : $0.end }
    return candidates.allSatisfy { key in
      !keys.contains(key) || granted.contains { History.Keys($0.key, end: $0.end).contains(key) }
    }
  }
}

/// The permissions that etcd demands for a request. A txn needs those of both branches, at every depth.
struct AccessNeeds {
  var reads: [History.Keys] = []
  var writes: [History.Keys] = []
  var isAdmin = false
  /// Whether more may be needed: the keys of a lease, or whatever an empty range takes.
  private(set) var isIncomplete = false
  /// Whether a member may check it against its own state, without the leader.
  private(set) var isLocal = false

  init(reading keys: History.Keys) {
    reads = [keys]
  }

  init(_ request: History.Request) {
    switch request {
    case .put(let put): add(.put(put))
    case .deleteRange(let delete): add(.deleteRange(delete))
    case .range(let range):
      add(.range(range))
      isLocal = range.options.contains(.serializable)
    case .txn(let txn):
      add(.txn(txn))
      isLocal = txn.isSerializable
    case .compact: isAdmin = true
    case .leaseGrant: break
    case .leaseRevoke: isIncomplete = true
    case .leaseKeepAlive, .leaseTimeToLive: (isIncomplete, isLocal) = (true, true)
    }
    if (reads + writes).contains(where: { !$0.contains($0.key) }) { isIncomplete = true }
  }

  private mutating func add(_ step: History.Txn.Step) {
    switch step {
    case .range(let range): reads.append(range.keys)
    case .put(let put):
      writes.append(History.Keys(put.key))
      if put.options.contains(.previous) { reads.append(History.Keys(put.key)) }
      if put.lease != 0 { isIncomplete = true }
    case .deleteRange(let delete):
      writes.append(delete.keys)
      if delete.wantsPrevious { reads.append(delete.keys) }
    case .txn(let txn):
      reads += txn.compares.map(\.keys)
      for step in txn.success + txn.failure { add(step) }
    }
  }
}
