internal import Bytes
internal import Checkers
internal import EtcdAPI
internal import HTTP2
internal import StoreAuthorization
internal import SwiftProtobuf

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Sets up users and roles, enables authentication, and keeps changing all of that while the clients work.
final class AuthAdministrator {
  private typealias Change = (rpc: RPC, request: any SwiftProtobuf.Message)

  /// Each user has the role of the same name, and may be given the other's.
  private static let users = ["ann", "bob"]
  private unowned let world: World
  private let console: Console
  private var random: SplitMix64
  private var isStopped = false

  init(_ world: World, random: SplitMix64) {
    self.world = world
    self.random = random
    console = Console(world, random: self.random.split())
  }

  /// Every third client is root, so that there are always writes.
  static func user(ofClient number: Int) -> String { (["root"] + users)[number % 3] }

  func start() {
    act()
  }

  func stop() {
    isStopped = true
  }

  private func act() {
    guard !isStopped else { return }
    let change = missing() ?? anyChange()
    console.call(change.rpc, change.request) { [self] status, _ in
      let isSettingUp = status.code == .ok && !world.access.model.isEnabled && random.chance(0.8)
      world.timeline.plan(after: isSettingUp ? 0 : random.next() % 1_000_000_000) { self.act() }
    }
  }

  /// The next step towards the complete setup, if something of it is missing.
  private func missing() -> Change? {
    let model = world.access.model
    for name in ["root"] + Self.users {
      guard let user = model.users[name] else {
        let request = Etcdserverpb_AuthUserAddRequest.with {
          ($0.name, $0.password) = (name, Session.password)
        }
        return (RPC.Auth.userAdd, request)
      }
      guard let granted = model.roles[name] else {
        return (RPC.Auth.roleAdd, Etcdserverpb_AuthRoleAddRequest.with { $0.name = name })
      }
      if granted.isEmpty, name != "root" { return grant(to: name) }
      if user.roles.isEmpty { return grant(role: name, to: name) }
    }
    return model.isEnabled ? nil : (RPC.Auth.authEnable, Etcdserverpb_AuthEnableRequest())
  }

  private func anyChange() -> Change {
    let (user, role) = (Self.users[random.below(2)], Self.users[random.below(2)])
    switch random.below(20) {
    case 0..<8: return grant(to: role)
    case 8..<13:
      guard let granted = world.access.model.roles[role], !granted.isEmpty else { return grant(to: role) }
      let revoked = granted[random.below(granted.count)]
      let request = Etcdserverpb_AuthRoleRevokePermissionRequest.with {
        ($0.role, $0.key, $0.rangeEnd) = (role, Data(revoked.key), Data(revoked.end))
      }
      return (RPC.Auth.roleRevokePermission, request)
    case 13: return grant(role: role, to: user)
    case 14, 15:
      let request = Etcdserverpb_AuthUserRevokeRoleRequest.with { ($0.name, $0.role) = (user, role) }
      return (RPC.Auth.userRevokeRole, request)
    case 16: return (RPC.Auth.roleDelete, Etcdserverpb_AuthRoleDeleteRequest.with { $0.role = role })
    case 17: return (RPC.Auth.userDelete, Etcdserverpb_AuthUserDeleteRequest.with { $0.name = user })
    case 18:
      let request = Etcdserverpb_AuthUserChangePasswordRequest.with {
        ($0.name, $0.password) = (user, Session.password)
      }
      return (RPC.Auth.userChangePassword, request)
    default: return (RPC.Auth.authDisable, Etcdserverpb_AuthDisableRequest())
    }
  }

  private func grant(role: String, to user: String) -> Change {
    (RPC.Auth.userGrantRole, Etcdserverpb_AuthUserGrantRoleRequest.with { ($0.user, $0.role) = (user, role) })
  }

  /// Grants all keys, one key, or one of two ranges that cover all keys only together.
  private func grant(to role: String) -> Change {
    let all = History.Keys.prefix(Array("k/".utf8))
    let middle = Array("k/2".utf8)
    let choices = [
      all, all, History.Keys(world.options.key(&random)),
      History.Keys(all.key, end: middle), History.Keys(middle, end: all.end),
    ]
    let keys = choices[random.below(choices.count)]
    var request = Etcdserverpb_AuthRoleGrantPermissionRequest()
    request.name = role
    request.perm.permType = [.read, .write, .readwrite, .readwrite][random.below(4)]
    (request.perm.key, request.perm.rangeEnd) = (Data(keys.key), Data(keys.end))
    return (RPC.Auth.roleGrantPermission, request)
  }
}
