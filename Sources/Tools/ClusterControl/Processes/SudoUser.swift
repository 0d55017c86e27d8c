import Glibc
import Host
import Primitives

/// The user who has started this process as root through sudo.
struct SudoUser {
  let id: uid_t
  let group: gid_t
  /// Nil for a user without an entry in the password database.
  private let account: (name: String, home: String)?

  /// Nil unless this process is root's and acts for another user.
  static var current: SudoUser? {
    func number(_ variable: String) -> UInt32? { getenv(variable).flatMap { UInt32(String(cString: $0)) } }
    guard geteuid() == 0, let id = number("SUDO_UID"), id != 0 else { return nil }
    let entry = getpwuid(id)?.pointee
    return SudoUser(
      id: id, group: number("SUDO_GID") ?? entry?.pw_gid ?? id,
      account: entry.map { (String(cString: $0.pw_name), String(cString: $0.pw_dir)) })
  }

  var name: String { account?.name ?? "\(id)" }

  /// Whether this user has the access `mode` of access(2) to the path.
  func canAccess(_ path: String, _ mode: Int32) -> Bool {
    // access(2) judges by the real IDs, which root can lend out and take back.
    let (ownUser, ownGroup) = (getuid(), getgid())
    var ownGroups = [gid_t](repeating: 0, count: Int(max(getgroups(0, nil), 0)))
    _ = getgroups(Int32(ownGroups.count), &ownGroups)
    defer {
      _ = setreuid(ownUser, .max)
      _ = setregid(ownGroup, .max)
      _ = setgroups(ownGroups.count, ownGroups)
    }
    return joinGroups() && setregid(group, .max) == 0 && setreuid(id, .max) == 0 && access(path, mode) == 0
  }

  /// Gives up root for good, in all threads, and says so.
  func become() throws(CommandFailure) {
    guard joinGroups(), setgid(group) == 0, setuid(id) == 0 else {
      throw CommandFailure(
        "cannot switch to user \(name): \(errnoText(errno)). Run the command without sudo.")
    }
    if let account {
      for (variable, value) in ["HOME": account.home, "USER": account.name, "LOGNAME": account.name] {
        setenv(variable, value, 1)
      }
    }
    StandardError.print("running as user \(name), since this needs no root")
  }

  private func joinGroups() -> Bool {
    account.map { initgroups($0.name, group) == 0 } ?? (setgroups(0, nil) == 0)
  }
}
