internal import Host
internal import Keyspace
internal import MemberTable
internal import Raft
package import StoreConfiguration
internal import WriteAheadLog

#if canImport(Glibc)
  internal import Glibc
#endif

/// The data directory of one member while a snapshot is restored into it. The caller holds the directory's
/// lock for everything but `checkVacant`.
///
/// A marker file is durable before anything else is written, and `commit` removes it. No member starts from a
/// directory that has it, and the next restore replaces what such a directory holds.
package struct RestoredData {
  /// What all members of the restored cluster must agree on.
  package struct Cluster: Sendable {
    package let configuration: ClusterConfiguration
    package let id: UInt64
    /// If positive, the revision is raised by this much and everything before it is compacted.
    package let revisionBump: Int64

    /// Equal `entropy` gives equal cluster IDs.
    package init(configuration: ClusterConfiguration, entropy: UInt64, revisionBump: Int64) {
      self.configuration = configuration
      id = ClusterID.replacing(configuration.clusterID, entropy: entropy)
      self.revisionBump = revisionBump
    }
  }

  private static let markerName = "restoring"
  /// These may be mount points, so they can exist before the data does.
  private static let subdirectories = ["keyspace", "log"]
  private static let ignoredNames = ["tern.pid", "lost+found"]

  package let directory: String

  package init(directory: String) {
    self.directory = directory
  }

  private var marker: String { "\(directory)/\(Self.markerName)" }

  /// Throws if a restore into the directory was interrupted.
  static func checkComplete(_ directory: String) throws {
    guard access(RestoredData(directory: directory).marker, F_OK) == 0 else { return }
    throw RecoveryError(
      "\(directory) contains an incomplete restore. Run \(ProgramName.quoting("snapshot restore")) again, with the same options."
    )
  }

  /// Throws if the directory holds anything but an incomplete restore. It writes nothing.
  package func checkVacant() throws {
    if access(directory, F_OK) != 0, errno == ENOENT { return }
    let names = try contents(of: directory)
    if names.contains(Self.markerName) { return }
    for name in names {
      if Self.subdirectories.contains(name), try contents(of: "\(directory)/\(name)").isEmpty { continue }
      throw RecoveryError(
        """
        \(directory) is not empty: it contains \(name). A restore never overwrites data. Move the directory \
        elsewhere, or choose another one with --data-dir.
        """)
    }
  }

  /// Marks the directory as incomplete, and returns the path to which the snapshot's keyspace is to be
  /// written.
  package func begin() throws -> String {
    try checkVacant()
    try DurableFile.write([], to: marker)
    try DurableFile.syncDirectory(of: marker)
    // The directory itself may be new.
    try DurableFile.syncDirectory(of: directory + "/../.")
    try removeData()
    try DurableFile.createDirectory(directory + "/keyspace")
    return directory + "/keyspace/data.mdb"
  }

  /// Makes the keyspace, which must be durable, the state of `member` in the new cluster. `incarnation` must
  /// differ each time, so that peers notice a member that is restored again after it has voted.
  /// `others` are the members that are restored together with this one, under the same incarnation: they know each
  /// other's directories from the start.
  package func initialize(
    _ member: MemberConfiguration, of cluster: Cluster, incarnation: UInt64,
    with others: [MemberConfiguration] = []
  ) throws {
    let configuration = cluster.configuration
    let voters = configuration.members.map { configuration.slot(of: $0).initialID }
    let position = try rewriteKeyspace(membership: Membership(voters: voters), bump: cluster.revisionBump)
    let (log, _) = try WriteAheadLog.open(
      directory: directory + "/log", options: LogOptions(segmentBytes: configuration.limits.logSegmentBytes))
    try log.reset(to: position, hardState: HardState(term: position.term))
    try log.close()
    // A --force-new-cluster that was left on would split this member from the other restored ones.
    try DurableFile.write([], to: "\(directory)/\(ForcedCluster.markerName)")
    if configuration.isOnlyInitial { try saveMembers(of: cluster) }
    try DataIdentity.createRestored(
      directory: directory, clusterID: cluster.id, slot: configuration.slot(of: member),
      incarnation: incarnation, initialVoters: voters,
      knownPeers: Dictionary(
        uniqueKeysWithValues: others.filter { $0.name != member.name }.map {
          (configuration.slot(of: $0).initialID, incarnation)
        }))
  }

  package func commit() throws {
    try DurableFile.remove(marker)
    try DurableFile.syncDirectory(of: marker)
  }

  /// Removes what this restore has written, unless it is committed.
  package func rollBack() throws {
    guard access(marker, F_OK) == 0 else { return }
    try removeData()
    try DurableFile.syncDirectory(of: marker)
    try commit()
  }

  /// etcd's `--initial-*` flags do not count once there is data, so the member may be started without them. The
  /// list stays out of the keyspace, which must be equal on members whose commands spell a URL differently.
  private func saveMembers(of cluster: Cluster) throws {
    let records = cluster.configuration.members.map {
      MemberRecord(
        id: cluster.configuration.memberID(of: $0), name: $0.name, peerURLs: $0.peerURLs.map(\.description),
        isInitial: true)
    }
    var table = MemberTable()
    do {
      try table.apply(.bootstrap(records))
    } catch {
      throw RecoveryError(
        "--initial-cluster is not a valid list of members (\(error)). Correct its names and URLs.")
    }
    try TableCopy(clusterID: cluster.id, table: table).save(in: directory)
  }

  private func rewriteKeyspace(membership: Membership, bump: Int64) throws -> LogPosition {
    let store = try VersionStore.open(directory: directory + "/keyspace")
    var position = store.position
    // The change counts as an entry that no log holds. So a member that joins later always gets it in a
    // snapshot, even if the keyspace was empty.
    position.appliedIndex += 1
    position.appliedTerm += 1
    if bump > 0 {
      position.revision += bump
      position.compactRevision = position.revision
    }
    try store.write {
      $0.setPosition(position)
      $0.setSystem($0.system.restored)
    }
    _ = try store.checkpoint { membership.blobs }
    return LogPosition(index: position.appliedIndex, term: position.appliedTerm)
  }

  private func removeData() throws {
    for name in Self.subdirectories {
      let path = "\(directory)/\(name)"
      guard access(path, F_OK) == 0 else { continue }
      for file in try contents(of: path) { try DurableFile.remove("\(path)/\(file)") }
      // A mount point stays.
      rmdir(path)
    }
    try DurableFile.remove("\(directory)/\(ForcedCluster.markerName)")
    for name in ["identity", TableCopy.fileName] {
      try DurableFile.remove("\(directory)/\(name)")
      try DurableFile.remove("\(directory)/\(name).new")
    }
  }

  private func contents(of path: String) throws -> [String] {
    try Directories.names(in: path).filter { !Self.ignoredNames.contains($0) }
  }
}

/// A restore or a forced new cluster cannot proceed. The description says what to do.
package struct RecoveryError: Error, CustomStringConvertible {
  package let description: String

  init(_ description: String) {
    self.description = description
  }
}
