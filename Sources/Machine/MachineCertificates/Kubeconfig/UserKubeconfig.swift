internal import Glibc
internal import Host
internal import KubeClient
package import MachineState

/// Gives whoever has run the command, through sudo or not, an administrator's `~/.kube/config`.
package enum UserKubeconfig {
  /// Never replaces a file. Returns its path if it is the cluster's, and otherwise what the user can do.
  package static func install(on machine: Machine, owner: ServiceUser) -> (path: String?, note: String) {
    let source = machine.layout.adminKubeconfig
    do {
      let id = KubeConfig.processEnvironment("SUDO_UID").flatMap { UInt32($0) }
      let (user, directory) = try account(id)
      let path = directory + "/.kube/config"
      var config = try owner.accessingFiles { try KubeConfig.load(path: source) }
      // Root can read the files that the master renews, so its kubeconfig never expires.
      if user.user == 0 {
        let files = machine.layout.credentials
        config.trust = .caBundle(.file(files + "/ca.crt"))
        config.identity = .init(certificate: .file(files + "/admin.crt"), key: .file(files + "/admin.key"))
      }
      let contents = try config.fileContents(user: "admin")
      try user.accessingFiles {
        if let present = try SmallFile.readIfPresent(path) {
          guard present == contents else { throw CommandFailure("\(path) exists") }
        } else {
          try DurableFile.createDirectory(directory + "/.kube")
          try SmallFile.replace(path, with: contents, mode: 0o600)
        }
      }
      if user.user != 0 { try SmallFile.replace(record(machine.layout), with: Array("\(user.user)\n".utf8)) }
      return (path, "kubectl uses \(path).")
    } catch {
      return (
        nil,
        """
        No kubeconfig was written: \(error). To use kubectl:

          (umask 077 && sudo cat \(source) >~/tern.conf) && export KUBECONFIG=~/tern.conf
        """
      )
    }
  }

  /// Brings the copy that `install` has written up to date with admin.conf. A copy that is gone stays away.
  static func renew(_ layout: MachineLayout, owner: ServiceUser) throws {
    guard let stored = try SmallFile.readIfPresent(record(layout)),
      let id = UInt32(String(decoding: stored.prefix { $0 != 0x0A }, as: UTF8.self)),
      let (user, directory) = try? account(id)
    else { return }
    let source = try owner.accessingFiles { try SmallFile.read(layout.adminKubeconfig) }
    let path = directory + "/.kube/config"
    try user.accessingFiles {
      // A link that the user has put there must not be replaced by a file.
      guard FileStatus.kind(of: path, followingLink: false) == .regular,
        let renewed = KubeconfigCopy.renewing(try SmallFile.read(path, limit: 1 << 20), from: source)
      else { return }
      try SmallFile.replace(path, with: renewed, mode: 0o600)
    }
  }

  /// It has the ID of the user whose copy is renewed.
  static func record(_ layout: MachineLayout) -> String { layout.nodeDirectory + "/kubeconfig-user" }

  /// Returns the user's file if it is for this master's cluster, and nothing has been added to it.
  package static func installed(from layout: MachineLayout) -> (path: String, user: ServiceUser)? {
    let id = KubeConfig.processEnvironment("SUDO_UID").flatMap { UInt32($0) }
    guard let (user, directory) = try? account(id) else { return nil }
    let path = directory + "/.kube/config"
    let own = try? ServiceUser.find().accessingFiles { try KubeConfig.load(path: layout.adminKubeconfig) }
    let isOurs = try? user.accessingFiles {
      let config = try KubeConfig.load(path: path)
      return try [own?.trust, .caBundle(.file(layout.credentials + "/ca.crt"))].contains(config.trust)
        && SmallFile.read(path) == config.fileContents(user: "admin")
    }
    return isOurs == true ? (path, user) : nil
  }

  static func account(_ id: UInt32?) throws -> (user: ServiceUser, home: String) {
    if id == nil, let home = KubeConfig.processEnvironment("HOME"), home.hasPrefix("/") {
      return (.current, home)
    }
    var (entry, found) = (passwd(), UnsafeMutablePointer<passwd>?.none)
    return try withUnsafeTemporaryAllocation(of: CChar.self, capacity: 16_384) { strings in
      guard getpwuid_r(id ?? 0, &entry, strings.baseAddress!, strings.count, &found) == 0, found != nil else {
        throw CommandFailure("the user \(id ?? 0) is unknown")
      }
      return (ServiceUser(user: entry.pw_uid, group: entry.pw_gid), String(cString: entry.pw_dir))
    }
  }
}
