import Bytes
import EtcdAPI
import HTTP2
import Keyspace
import NIOCore
import StoreAuthentication
import StoreAuthorization
import SwiftProtobuf

/// The Auth service. Changes go through the log, where apply checks the caller again, and reads are linearizable.
enum AuthService {
  static let routes: [Route] = [
    .unary(RPC.Auth.authenticate, .anyone, Login.authenticate),
    .unary(RPC.Auth.authStatus, .anyone, status),
    .unary(RPC.Auth.userGet, .user, userGet),
    .unary(RPC.Auth.roleGet, .user, roleGet),
    .unary(RPC.Auth.userList, .admin, userList),
    .unary(RPC.Auth.roleList, .admin, roleList),
    .unary(RPC.Auth.userAdd, .admin, userAdd),
    .unary(RPC.Auth.userChangePassword, .admin, userChangePassword),
    change(RPC.Auth.authEnable) { (_: Etcdserverpb_AuthEnableRequest) in .enable },
    change(RPC.Auth.authDisable) { (_: Etcdserverpb_AuthDisableRequest) in .disable },
    change(RPC.Auth.userDelete) { (request: Etcdserverpb_AuthUserDeleteRequest) in
      .deleteUser(AuthName(request.name))
    },
    change(RPC.Auth.userGrantRole) { (request: Etcdserverpb_AuthUserGrantRoleRequest) in
      .grantRole(user: AuthName(request.user), role: AuthName(request.role))
    },
    change(RPC.Auth.userRevokeRole) { (request: Etcdserverpb_AuthUserRevokeRoleRequest) in
      .revokeRole(user: AuthName(request.name), role: AuthName(request.role))
    },
    change(RPC.Auth.roleAdd) { (request: Etcdserverpb_AuthRoleAddRequest) in .addRole(AuthName(request.name))
    },
    change(RPC.Auth.roleDelete) { (request: Etcdserverpb_AuthRoleDeleteRequest) in
      .deleteRole(AuthName(request.role))
    },
    change(RPC.Auth.roleRevokePermission) { (request: Etcdserverpb_AuthRoleRevokePermissionRequest) in
      .revokePermission(role: AuthName(request.role), key: Array(request.key), end: Array(request.rangeEnd))
    },
    .unary(RPC.Auth.roleGrantPermission, .admin, roleGrantPermission),
  ]

  // MARK: Changes

  private static func change<Request: Message>(
    _ rpc: RPC, _ command: @escaping @Sendable (Request) -> AuthCommand
  ) -> Route {
    .unary(rpc, .admin) { call, message throws(GRPCStatus) in propose(command(try parse(message)), for: call)
    }
  }

  /// The responses to all changes consist of a header.
  private static func propose(_ command: AuthCommand, for call: UnaryCall) {
    call.propose(.auth(command)) { _, header in KVEncoding.header(header) }
  }

  private static let roleGrantPermission: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_AuthRoleGrantPermissionRequest = try parse(message)
    guard request.hasPerm else { throw GRPCStatus(AuthError.permissionNotGiven) }
    let kind = Permission.Kind(rawValue: Int32(truncatingIfNeeded: request.perm.permType.rawValue))
    let permission = Permission(kind, key: Array(request.perm.key), end: Array(request.perm.rangeEnd))
    propose(.grantPermission(role: AuthName(request.name), permission), for: call)
  }

  /// etcd ignores `hashedPassword` here and sets the empty password, with which anyone could then log in.
  private static let userAdd: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_AuthUserAddRequest = try parse(message)
    let name = AuthName(request.name)
    if request.options.noPassword { return propose(.addUser(name, password: nil), for: call) }
    if request.password.isEmpty && !request.hashedPassword.isEmpty {
      return propose(
        .addUser(name, password: try suppliedHash(request.hashedPassword, call.context)), for: call)
    }
    hash(request.password, for: call) { .addUser(name, password: $0) }
  }

  /// As in etcd, a request without a password and a hash leaves the user unable to log in.
  private static let userChangePassword: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_AuthUserChangePasswordRequest = try parse(message)
    let name = AuthName(request.name)
    guard request.password.isEmpty else {
      return hash(request.password, for: call) { .changePassword(name, password: $0) }
    }
    propose(
      .changePassword(name, password: try suppliedHash(request.hashedPassword, call.context)), for: call)
  }

  private static func hash(
    _ password: String, for call: UnaryCall, command: @escaping @Sendable (Secret) -> AuthCommand
  ) {
    let hasher = call.context.authenticator.options.passwords
    call.context.passwords.run(for: call) {
      Result { () throws(PasswordError) in try hasher.hash(Secret(Array(password.utf8))) }
    } then: { call, hash in
      switch hash {
      case .success(let hash): propose(command(hash), for: call)
      case .failure(let error): call.fail(GRPCStatus(error))
      }
    }
  }

  /// Anyone can make a member verify a password, so a hash must not be arbitrarily expensive.
  private static func suppliedHash(_ base64: String, _ context: ServiceContext) throws(GRPCStatus) -> Secret {
    guard let hash = Base64.decode(base64.utf8).map(Secret.init) else {
      throw GRPCStatus(AuthError.noPasswordUser)
    }
    let limit = context.authenticator.options.maxSuppliedCost
    if let cost = Bcrypt.cost(of: hash), cost > limit {
      throw GRPCStatus(.invalidArgument, "etcdserver: the hash has bcrypt cost \(cost); use at most \(limit)")
    }
    return hash
  }

  // MARK: Reads

  private static func read(
    for call: UnaryCall,
    _ response: @escaping @Sendable (AuthState, Caller, Header) throws(AuthError) -> any Message
  ) throws(GRPCStatus) {
    try call.confirmRead { call throws(GRPCStatus) in
      let message = Result { () throws(AuthError) in
        try response(call.context.keyspace.system.auth, call.caller, call.context.header())
      }
      call.respond(try serialize(message.mapError { GRPCStatus($0) }.get()))
    }
  }

  private static let status: UnaryBody = { call, message throws(GRPCStatus) in
    let _: Etcdserverpb_AuthStatusRequest = try parse(message)
    try read(for: call) { state, caller, header throws(AuthError) in
      if caller != .anonymous { try state.checkAuthenticated(caller) }
      return Etcdserverpb_AuthStatusResponse.with {
        $0.header = header.message
        $0.enabled = state.isEnabled
        $0.authRevision = state.revision
      }
    }
  }

  /// Users may look at themselves.
  private static let userGet: UnaryBody = { call, message throws(GRPCStatus) in
    let name = AuthName(try parse(message, as: Etcdserverpb_AuthUserGetRequest.self).name)
    try read(for: call) { state, caller, header throws(AuthError) in
      if caller.name != name { try state.checkAdmin(caller) }
      guard let user = state.users[name] else { throw .userNotFound }
      return Etcdserverpb_AuthUserGetResponse.with {
        $0.header = header.message
        $0.roles = user.roles.map(\.text)
      }
    }
  }

  /// Users may look at their own roles.
  private static let roleGet: UnaryBody = { call, message throws(GRPCStatus) in
    let role = AuthName(try parse(message, as: Etcdserverpb_AuthRoleGetRequest.self).role)
    try read(for: call) { state, caller, header throws(AuthError) in
      let ownRoles = caller.name.flatMap { state.users[$0]?.roles } ?? []
      if !ownRoles.contains(role) { try state.checkAdmin(caller) }
      guard let granted = state.roles[role] else { throw .roleNotFound }
      let permissions = role == .root ? [Permission(.readWrite, key: [], end: [0])] : granted
      return Etcdserverpb_AuthRoleGetResponse.with {
        $0.header = header.message
        $0.perm = permissions.map(describe)
      }
    }
  }

  /// Goes through the wire format, because filling a field of bytes directly would need Foundation.
  private static func describe(_ permission: Permission) -> Authpb_Permission {
    let kind = Int64(permission.kind.rawValue)
    let size = WireSize.field(kind) + WireSize.field(permission.key) + WireSize.field(permission.end)
    let message = WireWriter.buffer(size: size) { writer in
      writer.field(0x08, kind)
      writer.field(0x12, permission.key)
      writer.field(0x1A, permission.end)
    }
    do { return try parse(message) } catch {
      preconditionFailure("cannot decode an encoded permission: \(error)")
    }
  }

  private static let userList: UnaryBody = { call, message throws(GRPCStatus) in
    let _: Etcdserverpb_AuthUserListRequest = try parse(message)
    try read(for: call) { state, _, header in
      Etcdserverpb_AuthUserListResponse.with {
        $0.header = header.message
        $0.users = state.users.keys.sorted().map(\.text)
      }
    }
  }

  private static let roleList: UnaryBody = { call, message throws(GRPCStatus) in
    let _: Etcdserverpb_AuthRoleListRequest = try parse(message)
    try read(for: call) { state, _, header in
      Etcdserverpb_AuthRoleListResponse.with {
        $0.header = header.message
        $0.roles = state.roles.keys.sorted().map(\.text)
      }
    }
  }
}
