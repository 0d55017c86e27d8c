package import Bytes

// The stored forms of this module's values. Equal values give equal bytes on every member. The containers (a log
// command, the keyspace's system record) carry the format version.

extension Caller {
  package func encode(to writer: inout ByteWriter) {
    switch self {
    case .anonymous:
      writer.varint(0)
    case .system:
      writer.varint(1)
    case .user(let name, let revision):
      writer.tagged(2, name)
      writer.varint(revision)
    case .certificate(let name):
      writer.tagged(3, name)
    }
  }

  package init(from reader: inout ByteReader) throws(ByteReaderError) {
    switch try reader.varint() {
    case 0: self = .anonymous
    case 1: self = .system
    case 2: self = .user(try reader.name(), revision: try reader.varint())
    case 3: self = .certificate(try reader.name())
    case let kind: throw .invalid("unknown kind of caller \(kind)")
    }
  }
}

extension AuthCommand {
  package func encode(to writer: inout ByteWriter) {
    switch self {
    case .enable:
      writer.tagged(1)
    case .disable:
      writer.tagged(2)
    case .addUser(let name, let password):
      writer.tagged(3, name)
      writer.password(password)
    case .deleteUser(let name):
      writer.tagged(4, name)
    case .changePassword(let name, let password):
      writer.tagged(5, name)
      writer.prefixed(password.bytes)
    case .grantRole(let user, let role):
      writer.tagged(6, user, role)
    case .revokeRole(let user, let role):
      writer.tagged(7, user, role)
    case .addRole(let role):
      writer.tagged(8, role)
    case .deleteRole(let role):
      writer.tagged(9, role)
    case .grantPermission(let role, let permission):
      writer.tagged(10, role)
      writer.permission(permission)
    case .revokePermission(let role, let key, let end):
      writer.tagged(11, role)
      writer.prefixed(key)
      writer.prefixed(end)
    case .addTokenKey(let key):
      writer.tagged(12)
      writer.tokenKey(key)
    }
  }

  package init(from reader: inout ByteReader) throws(ByteReaderError) {
    switch try reader.varint() {
    case 1: self = .enable
    case 2: self = .disable
    case 3: self = .addUser(try reader.name(), password: try reader.password())
    case 4: self = .deleteUser(try reader.name())
    case 5: self = .changePassword(try reader.name(), password: Secret(try reader.prefixed()))
    case 6: self = .grantRole(user: try reader.name(), role: try reader.name())
    case 7: self = .revokeRole(user: try reader.name(), role: try reader.name())
    case 8: self = .addRole(try reader.name())
    case 9: self = .deleteRole(try reader.name())
    case 10: self = .grantPermission(role: try reader.name(), try reader.permission())
    case 11:
      self = .revokePermission(
        role: try reader.name(), key: try reader.prefixed(), end: try reader.prefixed())
    case 12: self = .addTokenKey(try reader.tokenKey())
    case let kind: throw .invalid("unknown kind of auth command \(kind)")
    }
  }
}

extension AuthState {
  package var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.flag(isEnabled)
    writer.varint(revision)
    writer.varint(enabledRevision)
    writer.varint(lastTokenKeyNumber)
    writer.list(tokenKeys) { $0.tokenKey($1) }
    writer.list(users.sorted { $0.key < $1.key }) { writer, user in
      writer.prefixed(user.key.bytes)
      writer.password(user.value.password)
      writer.list(user.value.roles) { $0.prefixed($1.bytes) }
      writer.varint(user.value.passwordRevision)
    }
    writer.list(roles.sorted { $0.key < $1.key }) { writer, role in
      writer.prefixed(role.key.bytes)
      writer.list(role.value) { $0.permission($1) }
    }
    return writer.bytes
  }

  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    let (isEnabled, revision) = (try reader.flag(), try reader.varint())
    let (enabledRevision, lastTokenKeyNumber) = (try reader.varint(), try reader.varint())
    var tokenKeys: [TokenKey] = []
    for _ in 0..<(try reader.count(limit: 2)) { tokenKeys.append(try reader.tokenKey()) }
    var users: [AuthName: User] = [:]
    for _ in 0..<(try reader.count()) {
      let name = try reader.name()
      var user = User(password: try reader.password())
      for _ in 0..<(try reader.count()) { user.roles.append(try reader.name()) }
      user.passwordRevision = try reader.varint()
      users[name] = user
    }
    var roles: [AuthName: [Permission]] = [:]
    for _ in 0..<(try reader.count()) {
      let name = try reader.name()
      var permissions: [Permission] = []
      for _ in 0..<(try reader.count()) { permissions.append(try reader.permission()) }
      roles[name] = permissions
    }
    try reader.finish()
    self.init(isEnabled: isEnabled, revision: revision, users: users, roles: roles)
    self.enabledRevision = enabledRevision
    self.lastTokenKeyNumber = lastTokenKeyNumber
    self.tokenKeys = tokenKeys
  }
}

extension ByteWriter {
  fileprivate mutating func tagged(_ tag: UInt64, _ names: AuthName...) {
    varint(tag)
    for name in names { prefixed(name.bytes) }
  }

  fileprivate mutating func list<Element>(_ elements: [Element], _ write: (inout Self, Element) -> Void) {
    varint(UInt64(elements.count))
    for element in elements { write(&self, element) }
  }

  fileprivate mutating func password(_ password: Secret?) {
    flag(password != nil)
    if let password { prefixed(password.bytes) }
  }

  fileprivate mutating func permission(_ permission: Permission) {
    fixed(permission.kind.rawValue)
    prefixed(permission.key)
    prefixed(permission.end)
  }

  fileprivate mutating func tokenKey(_ key: TokenKey) {
    varint(key.number)
    signedVarint(key.createdAt)
    prefixed(key.secret.bytes)
  }
}

extension ByteReader {
  fileprivate mutating func name() throws(ByteReaderError) -> AuthName {
    AuthName(bytes: try prefixed())
  }

  fileprivate mutating func password() throws(ByteReaderError) -> Secret? {
    try flag() ? Secret(try prefixed()) : nil
  }

  fileprivate mutating func permission() throws(ByteReaderError) -> Permission {
    Permission(Permission.Kind(rawValue: try fixed()), key: try prefixed(), end: try prefixed())
  }

  fileprivate mutating func tokenKey() throws(ByteReaderError) -> TokenKey {
    TokenKey(number: try varint(), createdAt: try signedVarint(), secret: Secret(try prefixed()))
  }
}
