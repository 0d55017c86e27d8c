internal import Keyspace
package import StoreAuthorization

/// The database of etcd 3.4 to 3.7: a snapshot without its checksum, or a member's `member/snap/db`.
///
/// Members and alarms are not read, because a restored cluster has its own. Invalid content throws
/// `EtcdSnapshotError`, and never traps.
package struct EtcdDatabase {
  /// How many bytes from the start of a file `matches` needs.
  package static let signatureSize = BoltMeta.size
  /// Each user's permissions are merged in memory, so the product of the two needs a limit.
  private static let maxGrants = 1 << 22

  /// The cluster's version, such as "3.6", if the file records it.
  package private(set) var version: String?
  /// -1 if the history was never compacted.
  package private(set) var compactRevision: Int64 = -1
  package private(set) var auth = AuthState()
  private let file: BoltFile

  /// Returns whether a file that starts with these bytes is meant to be a bbolt file.
  package static func matches(_ start: [UInt8]) -> Bool { BoltMeta.hasMagic(start) }

  /// `read` returns exactly `count` bytes from `offset`. It is asked only for the first `size` bytes.
  package init(size: Int, read: @escaping (_ offset: Int, _ count: Int) throws -> [UInt8]) throws {
    file = try BoltFile(size: size, read: read)
    try readMeta()
    try readAuth()
  }

  /// Visits the history in the order of its revisions, and returns the keyspace's revision. Versions that an
  /// unfinished compaction has not removed yet are included.
  func forEachVersion(_ visit: (VersionInfo, _ value: [UInt8]) throws -> Void) throws -> Int64 {
    var last = Revision(main: 0)
    try require("key") { key, message in
      let (revision, isDeletion) = try EtcdRecords.revision(key)
      guard last < revision else { throw EtcdSnapshotError("revision \(revision.main) is out of order") }
      last = revision
      // `etcdutl snapshot restore --bump-revision` leaves an empty record, which only holds the revision.
      if message.isEmpty, !isDeletion, revision.main <= compactRevision { return }
      let (info, value) = try EtcdRecords.version(message, at: revision, isDeletion: isDeletion)
      try visit(info, value)
    }
    // A compaction may have removed the newest revisions, if they were deletions.
    return max(last.main, compactRevision, 1)
  }

  func forEachLease(_ visit: (StoredLease) throws -> Void) throws {
    try require("lease") { key, message in try visit(EtcdRecords.lease(message, key: key)) }
  }

  /// For the buckets that every etcd creates when it starts. To miss one silently could disable authentication.
  private func require(_ bucket: String, _ visit: BoltFile.Visitor) throws {
    guard try file.forEach(in: bucket, visit) else {
      throw EtcdSnapshotError("it has no bucket \(bucket), so it is corrupt or was not written by etcd 3")
    }
  }

  private mutating func readMeta() throws {
    var (compacted, version): (Int64, String?) = (-1, nil)
    try file.forEach(in: "cluster") { key, value in
      if key.elementsEqual("clusterVersion".utf8) { version = try Self.supportedVersion(value) }
    }
    try require("meta") { key, value in
      switch String(decoding: key, as: UTF8.self) {
      // Reads are refused from the moment that a compaction is scheduled.
      case "scheduledCompactRev", "finishedCompactRev":
        compacted = max(compacted, try EtcdRecords.revision(value).revision.main)
      case "storageVersion": version = try Self.supportedVersion(value)
      default: break
      }
    }
    compactRevision = compacted
    self.version = version
  }

  private static func supportedVersion(_ bytes: ArraySlice<UInt8>) throws -> String {
    let numbers = String(decoding: bytes.prefix(32), as: UTF8.self).split(separator: ".").prefix(2).map {
      UInt8($0)
    }
    guard numbers.count == 2, let major = numbers[0], let minor = numbers[1] else {
      throw EtcdSnapshotError("its version of etcd is malformed")
    }
    guard (major, minor) <= (3, 7) else {
      throw EtcdSnapshotError(
        "it was written by etcd \(major).\(minor), and Tern reads the formats up to 3.7")
    }
    return "\(major).\(minor)"
  }

  private mutating func readAuth() throws {
    var (isEnabled, revision) = (false, UInt64(1))
    try require("auth") { key, value in
      switch (String(decoding: key, as: UTF8.self), value.count) {
      case ("authEnabled", 1) where value.allSatisfy({ $0 <= 1 }): isEnabled = value.first == 1
      case ("authRevision", 8): revision = EtcdRecords.bigEndian(value)
      default: throw EtcdSnapshotError("the state of authentication is malformed")
      }
    }
    let tooLarge = EtcdSnapshotError("it has more users and permissions than Tern can hold")
    var bytes = 0
    var users: [AuthName: AuthState.User] = [:]
    var roles: [AuthName: [Permission]] = [:]
    try require("authUsers") { name, message in
      bytes += message.count
      guard bytes <= AuthState.maxEncodedBytes else { throw tooLarge }
      users[AuthName(bytes: Array(name))] = try EtcdRecords.user(message, key: name)
    }
    try require("authRoles") { name, message in
      bytes += message.count
      guard bytes <= AuthState.maxEncodedBytes else { throw tooLarge }
      roles[AuthName(bytes: Array(name))] = try EtcdRecords.role(message, key: name)
    }
    let grants = users.values.lazy.flatMap(\.roles).reduce(0) { $0 + (roles[$1]?.count ?? 0) }
    guard grants <= Self.maxGrants else { throw tooLarge }
    auth = AuthState(isEnabled: isEnabled, revision: revision, users: users, roles: roles)
  }
}
