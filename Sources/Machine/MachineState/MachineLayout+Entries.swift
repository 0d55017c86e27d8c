internal import Host

extension MachineLayout {
  /// Returns the names in order. They are none for anything but a directory.
  package static func entries(of directory: String) -> [String] {
    (try? Directories.names(in: directory)) ?? []
  }

  /// Returns the names in `stateDirectory` that Tern does not create by default, such as an audit log or another
  /// directory of snapshots. They belong to the machine's owner. `member` is the machine's name, if it has one.
  package func foreignEntries(member: String?) -> [String] {
    // Those of a creation or a restore that was interrupted, and the file system's own.
    let own = MachineName.reserved.subtracting(["ca", "client"]).union([
      "creating_keys", "restored_snapshot.part", "lost+found",
    ])
    return Self.entries(of: stateDirectory).filter { name in
      guard name != member, !own.contains(where: { name == $0 || name == $0 + ".new" }) else { return false }
      // Beside a machine's own member, the data of another is a copy that the owner has made.
      guard member == nil else { return true }
      return !Self.entries(of: dataDirectory(ofMember: name)).contains {
        ["identity", "restoring"].contains($0)
      }
    }
  }
}
