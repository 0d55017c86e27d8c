internal import CFileUser
internal import Glibc
package import Host

/// The unprivileged user that runs a master's servers and owns their files.
package struct ServiceUser: Sendable {
  package static let name = "tern"

  package let user: UInt32
  package let group: UInt32

  package init(user: UInt32, group: UInt32) {
    self.user = user
    self.group = group
  }

  /// Whoever runs this process.
  package static var current: ServiceUser { ServiceUser(user: geteuid(), group: getegid()) }

  package static func find() throws(CommandFailure) -> ServiceUser {
    var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
    var strings = [CChar](repeating: 0, count: 16_384)
    guard getpwnam_r(name, &entry, &strings, strings.count, &found) == 0, found != nil else {
      throw CommandFailure(
        "the user \(name) does not exist. Install the package, or run `systemd-sysusers` after unpacking the "
          + "tarball.", status: .configuration)
    }
    return ServiceUser(user: entry.pw_uid, group: entry.pw_gid)
  }

  /// Runs `body` with this user's access to files, on this thread only. New files then belong to the user, and a
  /// symbolic link that a compromised server has left cannot make root write elsewhere.
  package func accessingFiles<Value, Failure>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
    let before = tern_swap_file_user(tern_file_user(user: user, group: group))
    defer { tern_swap_file_user(before) }
    return try body()
  }
}
