extension AuthState {
  /// Carries out a command. If it throws, nothing has changed.
  package mutating func apply(_ command: AuthCommand, by caller: Caller) throws(AuthError) {
    try checkAdmin(caller)
    var next = self
    try next.change(command)
    switch command {
    case .addUser, .changePassword, .grantRole, .addRole, .grantPermission:
      guard next.encoded.count <= Self.maxEncodedBytes else { throw .tooLarge }
    case .enable, .disable, .deleteUser, .revokeRole, .deleteRole, .revokePermission, .addTokenKey:
      break
    }
    self = next
  }

  private mutating func change(_ command: AuthCommand) throws(AuthError) {
    switch command {
    case .enable:
      guard !isEnabled else { return }
      guard let root = users[.root] else { throw .rootUserMissing }
      guard root.roles.contains(.root) else { throw .rootRoleMissing }
      isEnabled = true
      enabledRevision = revision
    case .disable:
      guard isEnabled else { return }
      isEnabled = false
      tokenKeys = []
      revision &+= 1
    case .addUser(let name, let password):
      guard !name.bytes.isEmpty else { throw .userEmpty }
      guard users[name] == nil else { throw .userExists }
      setUser(name, to: User(password: password, passwordRevision: revision &+ 1))
    case .deleteUser(let name):
      guard !isEnabled || name != .root else { throw .invalidManagement }
      _ = try user(name)
      setUser(name, to: nil)
    case .changePassword(let name, let password):
      var user = try user(name)
      if user.password != nil { user.password = password }
      user.passwordRevision = revision &+ 1
      setUser(name, to: user)
    case .grantRole(let name, let role):
      var user = try user(name)
      // The root role can be granted without having been added.
      if role != .root { _ = try permissions(of: role) }
      guard !user.roles.contains(role) else { return }
      user.roles = (user.roles + [role]).sorted()
      setUser(name, to: user)
    case .revokeRole(let name, let role):
      guard !isEnabled || name != .root || role != .root else { throw .invalidManagement }
      var user = try user(name)
      guard let index = user.roles.firstIndex(of: role) else { throw .roleNotGranted }
      user.roles.remove(at: index)
      setUser(name, to: user)
    case .addRole(let role):
      guard !role.bytes.isEmpty else { throw .roleEmpty }
      guard roles[role] == nil else { throw .roleExists }
      setRole(role, to: [])
    case .deleteRole(let role):
      guard !isEnabled || role != .root else { throw .invalidManagement }
      _ = try permissions(of: role)
      setRole(role, to: nil)
    case .grantPermission(let role, let permission):
      try grant(permission, to: role)
    case .revokePermission(let role, let key, let end):
      let granted = try permissions(of: role)
      let remaining = granted.filter { $0.key != key || $0.end != end }
      guard remaining.count < granted.count else { throw .permissionNotGranted }
      setRole(role, to: remaining)
    case .addTokenKey(let key):
      guard isEnabled else { throw .notEnabled }
      guard key.number == lastTokenKeyNumber &+ 1 else { return }
      tokenKeys = tokenKeys.suffix(1) + [key]
      lastTokenKeyNumber = key.number
    }
  }

  /// A grant for a range that the role already has replaces the earlier one.
  private mutating func grant(_ permission: Permission, to role: AuthName) throws(AuthError) {
    guard permission.isValid else { throw .invalidManagement }
    var granted = try permissions(of: role)
    let isSameRange = { (other: Permission) in other.key == permission.key && other.end == permission.end }
    let index =
      granted.firstIndex { isSameRange($0) || permission.key.lexicographicallyPrecedes($0.key) }
      ?? granted.count
    granted.removeAll(where: isSameRange)
    granted.insert(permission, at: index)
    setRole(role, to: granted)
  }

  private func user(_ name: AuthName) throws(AuthError) -> User {
    guard let user = users[name] else { throw .userNotFound }
    return user
  }

  private func permissions(of role: AuthName) throws(AuthError) -> [Permission] {
    guard let permissions = roles[role] else { throw .roleNotFound }
    return permissions
  }

  private mutating func setUser(_ name: AuthName, to user: User?) {
    users[name] = user
    revision &+= 1
    deriveGrants(of: name)
  }

  private mutating func setRole(_ role: AuthName, to permissions: [Permission]?) {
    roles[role] = permissions
    revision &+= 1
    for (name, user) in users where user.roles.contains(role) {
      if permissions == nil { users[name]?.roles.removeAll { $0 == role } }
      deriveGrants(of: name)
    }
  }
}
