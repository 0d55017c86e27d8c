/// The users and roles of a cluster, and the checks that they imply. It is part of the replicated state.
///
/// Invariants: the roles of a user are sorted and distinct. The permissions of a role are sorted by key. `grants` has
/// an entry for exactly the users, derived from their roles. There are token keys only while authentication is enabled.
package struct AuthState: Hashable, Sendable {
  package struct User: Hashable, Sendable {
    /// A bcrypt hash, or nil for a user who cannot have a password.
    package var password: Secret?
    package var roles: [AuthName]
    /// The auth revision at which the user was added or the password last changed. Older tokens are void.
    package var passwordRevision: UInt64

    package init(password: Secret?, roles: [AuthName] = [], passwordRevision: UInt64 = 0) {
      self.password = password
      self.roles = roles
      self.passwordRevision = passwordRevision
    }
  }

  /// What the roles of one user add up to.
  struct Grants: Hashable, Sendable {
    let passwordRevision: UInt64
    let isAdmin: Bool
    let readable: KeyIntervals
    let writable: KeyIntervals
  }

  /// The whole state is rewritten whenever it changes, so its size is limited.
  package static let maxEncodedBytes = 8 << 20

  package internal(set) var isEnabled = false
  /// Counts the changes of users and roles as etcd does: from 1, and without `enable`.
  package internal(set) var revision: UInt64 = 1
  package internal(set) var users: [AuthName: User] = [:]
  package internal(set) var roles: [AuthName: [Permission]] = [:]
  /// The key that signs new tokens comes last, after its predecessor.
  package internal(set) var tokenKeys: [TokenKey] = []
  /// The number of the newest token key that there has ever been.
  package internal(set) var lastTokenKeyNumber: UInt64 = 0
  /// The revision at which authentication was last enabled. Older tokens are void.
  var enabledRevision: UInt64 = 0
  var grants: [AuthName: Grants] = [:]

  package init() {}

  /// The state that a snapshot of etcd holds. Roles and permissions may come in any order.
  package init(isEnabled: Bool, revision: UInt64, users: [AuthName: User], roles: [AuthName: [Permission]]) {
    self.isEnabled = isEnabled
    self.revision = max(revision, 1)
    self.users = users.mapValues {
      User(password: $0.password, roles: Set($0.roles).sorted(), passwordRevision: $0.passwordRevision)
    }
    self.roles = roles.mapValues { $0.sorted { $0.key.lexicographicallyPrecedes($1.key) } }
    for name in users.keys { deriveGrants(of: name) }
  }

  /// Whether nothing would be lost by replacing this with a new state, apart from its counters.
  package var isEmpty: Bool { !isEnabled && users.isEmpty && roles.isEmpty }

  /// Voids all simple tokens. A restore calls it, so that the new cluster does not accept the old one's tokens.
  package mutating func removeTokenKeys() {
    tokenKeys = []
  }

  // MARK: Checks. All of them pass while authentication is disabled.

  /// Throws unless the caller may access every key of the range. `end` is a request's `range_end`.
  package func check(_ caller: Caller, _ access: KeyAccess, key: [UInt8], end: [UInt8] = []) throws(AuthError)
  {
    guard let grants = try grants(of: caller, ifUnknown: .permissionDenied), !grants.isAdmin else { return }
    let intervals = access == .read ? grants.readable : grants.writable
    guard intervals.contains(key: key, end: end) else { throw .permissionDenied }
  }

  /// Throws unless the caller has the root role.
  package func checkAdmin(_ caller: Caller) throws(AuthError) {
    guard try grants(of: caller, ifUnknown: .userNotFound)?.isAdmin ?? true else { throw .permissionDenied }
  }

  /// Throws unless the caller has valid credentials. As in etcd, a certificate need not name a user for this.
  package func checkAuthenticated(_ caller: Caller) throws(AuthError) {
    if case .certificate = caller { return }
    _ = try grants(of: caller, ifUnknown: .permissionDenied)
  }

  /// Whether every check passes for the caller, so that the keys of a request need not be looked at.
  package func permitsEverything(_ caller: Caller) -> Bool {
    (try? checkAdmin(caller)) != nil
  }

  /// Returns nil if the caller is not subject to checks.
  private func grants(of caller: Caller, ifUnknown unknown: AuthError) throws(AuthError) -> Grants? {
    guard isEnabled else { return nil }
    switch caller {
    case .system:
      return nil
    case .anonymous:
      throw .userEmpty
    case .user(let name, let issued):
      guard let found = grants[name], issued >= max(found.passwordRevision, enabledRevision) else {
        throw .invalidToken
      }
      return found
    case .certificate(let name):
      guard let found = grants[name] else { throw unknown }
      return found
    }
  }

  mutating func deriveGrants(of name: AuthName) {
    grants[name] = users[name].map { user in
      let permissions = user.roles.flatMap { roles[$0] ?? [] }
      return Grants(
        passwordRevision: user.passwordRevision, isAdmin: user.roles.contains(.root),
        readable: KeyIntervals(permissions.filter { $0.permits(.read) }),
        writable: KeyIntervals(permissions.filter { $0.permits(.write) }))
    }
  }
}
