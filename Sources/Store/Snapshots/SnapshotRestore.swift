import Bytes
package import Host
import Keyspace
import Member
import SnapshotFile
package import StoreConfiguration

/// `tern snapshot restore`: writes the data directories of a new cluster from a snapshot of Tern or etcd.
package struct SnapshotRestore {
  /// The property names are the keys of `--output json`.
  package struct Report: Encodable {
    struct RestoredMember: Encodable {
      var name: String
      var dataDirectory: String
    }

    var snapshot: SnapshotStatus
    var clusterID: String
    /// The new cluster's first revision.
    var revision: Int64
    var members: [RestoredMember]

    package var text: String {
      members.map { "restored member \($0.name) in \($0.dataDirectory)\n" }.joined()
        + "cluster ID \(clusterID), revision \(revision), \(snapshot.keys) keys"
    }
  }

  /// A higher revision would leave too few for the cluster's future.
  private static let maxRevision = Int64(1) << 62

  private let path: String
  private let configuration: ClusterConfiguration
  private let targets: [(member: MemberConfiguration, data: RestoredData)]
  /// If positive, the revision is raised by this much and everything before it is compacted.
  package var revisionBump: Int64 = 0
  /// Makes the cluster ID differ from that of another restore of the same file.
  package var token = ""
  /// The restored store lacks the keys with these prefixes, and then gets `addedKeys`.
  package var removedPrefixes: [String] = []
  package var addedKeys: [(key: String, value: [UInt8])] = []
  /// Each value under a prefix is replaced with the result of its `edit`, unless that is nil.
  package var editedPrefixes: [(prefix: String, edit: ([UInt8]) throws -> [UInt8]?)] = []

  /// Restores the members of a cluster.conf: the one named, or else all.
  package init(path: String, cluster selection: ClusterSelection, member name: String?) throws(CommandFailure)
  {
    let configuration = try selection.load()
    var members = configuration.members
    if let name { members = [try selection.member(named: name, in: configuration)] }
    self.init(path: path, configuration: configuration, members: members) {
      selection.dataDirectory(of: $0, in: configuration)
    }
  }

  package init(
    path: String, configuration: ClusterConfiguration, members: [MemberConfiguration],
    directory: (MemberConfiguration) -> String
  ) {
    self.path = path
    self.configuration = configuration
    targets = members.map { ($0, RestoredData(directory: directory($0))) }
  }

  /// Writes nothing unless the snapshot is valid and every directory is empty.
  package func run() throws(CommandFailure) -> Report {
    let reader: SnapshotReader
    let status: SnapshotStatus
    do {
      reader = try SnapshotReader(path: path)
      try checkVacant()
      status = try SnapshotStatus(verifying: reader)
      guard revisionBump <= Self.maxRevision - status.revision else {
        throw CommandFailure(
          "--bump-revision would raise the revision above \(Self.maxRevision)", status: .usage)
      }
    } catch {
      throw CommandFailure(reporting: error, advice: "\nNothing was written.")
    }
    if !reader.hasChecksum {
      StandardError.print(
        """
        warning: \(path) has no checksum, so an altered value would go unnoticed. Unless etcd stopped cleanly, \
        its database also lacks the last writes. Prefer a file from `etcdctl snapshot save`.
        """)
    }
    let cluster = RestoredData.Cluster(
      configuration: configuration, entropy: entropy(status), revisionBump: revisionBump)
    try write(cluster, from: reader, sha256: status.sha256)
    return Report(
      snapshot: status, clusterID: String(cluster.id, radix: 16), revision: status.revision + revisionBump,
      members: targets.map { Report.RestoredMember(name: $0.member.name, dataDirectory: $0.data.directory) })
  }

  private func checkVacant() throws {
    for (_, data) in targets {
      if let process = DirectoryLock.holder(of: data.directory) {
        throw CommandFailure(
          "\(data.directory) is in use by process \(process). Stop the member first.", status: .busy)
      }
      try data.checkVacant()
    }
  }

  /// Derived from everything that the members must agree on and from nothing else. Members that are restored
  /// on different machines get the same cluster ID, and one that got another file or other options is
  /// rejected.
  private func entropy(_ status: SnapshotStatus) -> UInt64 {
    var writer = ByteWriter()
    writer.fixed(revisionBump)
    for text in [status.sha256, token] + configuration.members.map(\.name).sorted() {
      writer.prefixed(Array(text.utf8))
    }
    let checksum = SnapshotChecksum()
    checksum.update(writer.bytes[...])
    return checksum.digest.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }

  private func write(
    _ cluster: RestoredData.Cluster, from reader: SnapshotReader, sha256: String
  ) throws(CommandFailure) {
    var locks: [DirectoryLock] = []
    defer { withExtendedLifetime(locks) {} }
    do {
      var keyspaces: [(member: String, path: String)] = []
      for (member, data) in targets {
        locks.append(try DirectoryLock(data.directory))
        keyspaces.append((member.name, try data.begin()))
      }
      if let source = try EtcdSource(reader) {
        try convertKeyspace(from: source, sha256: sha256, to: keyspaces.map(\.path))
      } else {
        for (member, path) in keyspaces {
          try copyKeyspace(from: reader, sha256: sha256, to: path, member: member)
        }
      }
      for (_, data) in targets { try editKeyspace(in: data.directory + "/keyspace") }
      let incarnation = UInt64.random(in: 0 ... .max)
      for (member, data) in targets {
        try data.initialize(member, of: cluster, incarnation: incarnation, with: targets.map(\.0))
      }
      // Only now, so that an interrupted restore can be repeated for all members.
      for (_, data) in targets { try data.commit() }
    } catch {
      // What cannot be removed stays marked as incomplete.
      for (_, data) in targets.prefix(locks.count) { try? data.rollBack() }
      throw CommandFailure(reporting: error, advice: "\nThe restore failed. Fix the cause and run it again.")
    }
  }

  private func copyKeyspace(from reader: SnapshotReader, sha256: String, to path: String, member: String)
    throws
  {
    let file = try PartialFile(path: path)
    defer { file.close() }
    var progress = ProgressMeter("restoring \(member)", total: reader.size)
    let digest = try reader.read { piece in
      try file.append(piece)
      progress.advance(by: piece.count)
    }
    try checkUnchanged(digest, sha256: sha256)
    try file.commit()
    progress.finish()
  }

  /// No client sees the keys as they were, because this precedes the member's first start.
  private func editKeyspace(in directory: String) throws {
    guard !removedPrefixes.isEmpty || !addedKeys.isEmpty || !editedPrefixes.isEmpty else { return }
    func range(_ prefix: String) -> KeyRange {
      // UTF-8 has no byte 0xFF.
      KeyRange(start: Array(prefix.utf8), end: .before(Array(prefix.utf8) + [0xFF]))
    }
    let store = try VersionStore.open(directory: directory)
    var commands: [Command] = []
    for (prefix, edit) in editedPrefixes {
      for stored in try Keyspace(store: store).range(RangeQuery(range: range(prefix))).result.keyValues {
        guard let value = try edit(stored.value.array) else { continue }
        var put = PutRequest(key: stored.key, value: value)
        put.lease = stored.lease
        commands.append(.put(put))
      }
    }
    commands += removedPrefixes.map { .delete(DeleteRequest(range: range($0))) }
    commands += addedKeys.map { .put(PutRequest(key: Array($0.key.utf8), value: $0.value)) }
    guard !commands.isEmpty else { return }
    let position = store.position
    let entries = try zip(1..., commands).map {
      CommittedEntry(
        index: position.appliedIndex + $0, term: position.appliedTerm, payload: try CommandCodec.encode($1))
    }
    // With the default system state, no alarm of the old cluster refuses the writes.
    _ = try store.write { writer throws(KeyspaceError) in
      try Apply.apply(entries, to: &writer, collectsPrevious: false)
    }
    _ = try store.checkpoint()
  }

  /// Converts once, and copies the result for the other members.
  private func convertKeyspace(from source: EtcdSource, sha256: String, to paths: [String]) throws {
    guard let first = paths.first, let slash = first.lastIndex(of: "/") else { return }
    let store = try VersionStore.open(directory: String(first[..<slash]))
    try source.read(label: "converting") { try $0.convert(into: store) }
    try checkUnchanged(source.digest(label: "verifying again"), sha256: sha256)
    for path in paths.dropFirst() { _ = try store.copySnapshot(to: path, compacting: true) }
  }

  private func checkUnchanged(_ digest: [UInt8], sha256: String) throws {
    guard SnapshotStatus.hexadecimal(digest) == sha256 else {
      throw SnapshotFileError.invalid(path: path, reason: "it changed during the restore")
    }
  }
}
