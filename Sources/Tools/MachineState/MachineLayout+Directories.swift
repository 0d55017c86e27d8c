internal import FoundationEssentials

extension MachineLayout {
  /// A member's data directory has at least one of these from its first start, or from the start of a restore.
  private static let memberFiles: Set = ["identity", "keyspace", "members", "restoring", "tern.pid"]

  /// Returns the names in order. They are none for anything but a directory.
  package static func entries(of directory: String) -> [String] {
    ((try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []).sorted()
  }

  /// Returns the names of the directories that the machine's owner has filled in `stateDirectory`, as by pointing
  /// snapshots or volumes there. They are no part of a cluster. `member` is the machine's name, if it has one.
  package func foreignDirectories(member: String?) -> [String] {
    let own = [storeCertificates, credentials, snapshotDirectory, volumeDirectory]
    return Self.entries(of: stateDirectory).filter { name in
      let path = stateDirectory + "/" + name
      guard name != member, name != "lost+found", !own.contains(path) else { return false }
      let content = Self.entries(of: path)
      return !content.isEmpty && Self.memberFiles.isDisjoint(with: content)
    }
  }
}
