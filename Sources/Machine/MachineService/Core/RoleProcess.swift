internal import MachineState

/// A process that the service supervises. Each role has one, but the balancer two while the floating address changes.
struct RoleProcess: RawRepresentable, Hashable, Sendable {
  static let secondBalancer = RoleProcess(role: .balance, rawValue: "balance-2")
  static let all = Role.allCases.map { RoleProcess($0) } + [secondBalancer]

  let role: Role
  /// Its name in the log, and that of its PID file.
  let rawValue: String

  init(_ role: Role) { self.init(role: role, rawValue: role.rawValue) }

  init?(rawValue: String) {
    guard let process = Self.all.first(where: { $0.rawValue == rawValue }) else { return nil }
    self = process
  }

  private init(role: Role, rawValue: String) { (self.role, self.rawValue) = (role, rawValue) }
}
