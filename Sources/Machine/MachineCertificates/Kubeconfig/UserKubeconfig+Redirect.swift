internal import Glibc
internal import Host
internal import KubeClient
internal import MachineState

extension UserKubeconfig {
  /// Replaces the server in root's `~/.kube/config`, and in that of the user for whom `install` has written one.
  static func redirect(from old: ServerAddress, to new: ServerAddress, _ layout: MachineLayout) throws {
    let stored = try SmallFile.readIfPresent(record(layout)) ?? []
    let id = UInt32(String(decoding: stored.prefix { $0 != 0x0A }, as: UTF8.self))
    for (user, directory) in Set([nil, id]).compactMap({ try? account($0) }) {
      let path = directory + "/.kube/config"
      try user.accessingFiles {
        // A link that the user has put there must not be replaced by a file.
        guard FileStatus.kind(of: path, followingLink: false) == .regular else { return }
        let present = try SmallFile.read(path, limit: 1 << 20)
        // With the end of the line, port 8443 does not match port 84430.
        let changed = present.replacing("server: \(old)\n".utf8, with: "server: \(new)\n".utf8)
        if changed != present { try SmallFile.replace(path, with: changed, mode: 0o600) }
      }
    }
  }
}
