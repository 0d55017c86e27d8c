import Foundation
import Host
import StoreConfiguration
import Testing

@testable import Snapshots

/// `etcd.snapshot` is what `etcdctl snapshot save` wrote after `put a 1`, `put b 2` and `put a 3`. Tern's own
/// snapshots are verified by a child process, so the integration tests cover those.
@Suite final class SnapshotRestoreTests {
  private let root = FileManager.default.temporaryDirectory.appending(path: "backup-\(UUID())")
  private let intact: Data
  private var file: URL { root.appending(path: "snapshot") }

  init() throws {
    intact = try Data(
      contentsOf: URL(filePath: #filePath).deletingLastPathComponent().appending(path: "etcd.snapshot"))
    try FileManager.default.createDirectory(at: root, withIntermediateDirectories: true)
    try intact.write(to: file)
  }

  deinit { try? FileManager.default.removeItem(at: root) }

  /// Restores each member into a directory whose name is `prefix` and the member's name.
  private func restore(_ names: String..., prefix: String = "", bump: Int64 = 0, token: String = "") throws
    -> SnapshotRestore.Report
  {
    let configuration = try ClusterConfiguration.parse(ClusterConfiguration.exampleText, file: "cluster.conf")
    let members = configuration.members.filter { names.contains($0.name) }
    var restore = SnapshotRestore(path: file.path, configuration: configuration, members: members) {
      "\(root.path)/\(prefix)\($0.name)"
    }
    restore.revisionBump = bump
    restore.token = token
    return try restore.run()
  }

  private func files() throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: root.path).sorted()
  }

  @Test(
    "the status has the file's content, and says whether a checksum covered it", arguments: [true, false])
  func status(hasChecksum: Bool) throws {
    try intact.dropLast(hasChecksum ? 0 : 32).write(to: file)

    let status = try SnapshotStatus.verify(file.path)

    #expect(status.revision == 4)
    #expect(status.keys == 2)
    #expect(status.sha256 == intact.suffix(32).map { String(format: "%02x", $0) }.joined())
    #expect(status.text.contains("(verified)") == hasChecksum)
  }

  @Test func `members that are restored separately share a cluster ID only if their options agree`() throws {
    let first = try restore("a")
    let bumped = try restore("b", prefix: "bumped-", bump: 1000)

    #expect(try restore("b").clusterID == first.clusterID)
    #expect(try restore("c", token: "other").clusterID != first.clusterID)
    #expect(bumped.clusterID != first.clusterID)
    #expect(bumped.revision == 1004)
  }

  @Test func `a bad file or option is refused before anything is written`() throws {
    var altered = intact
    altered[intact.count / 2] ^= 1
    let cases: [(content: Data, bump: Int64, status: Int32, reason: String)] = [
      (altered, 0, 1, "checksum mismatch"),
      (intact.dropLast(), 0, 1, "may be truncated"),
      (intact, .max, 64, "--bump-revision"),
    ]
    for (content, bump, status, reason) in cases {
      try content.write(to: file)

      let failure = try #require(throws: CommandFailure.self) { try self.restore("a", bump: bump) }

      #expect(failure.status.rawValue == status)
      #expect(failure.description.contains(reason))
      #expect(try files() == ["snapshot"])
    }
  }

  @Test func `one directory with data stops the restore of all members`() throws {
    try FileManager.default.createDirectory(
      at: root.appending(path: "b/old"), withIntermediateDirectories: true)

    let failure = try #require(throws: CommandFailure.self) { try self.restore("a", "b") }

    #expect(failure.description.contains("is not empty"))
    #expect(try files() == ["b", "b/old", "snapshot"])
  }

  @Test func `the directory of a running member is busy`() throws {
    let lock = try DirectoryLock(root.path + "/a")
    defer { withExtendedLifetime(lock) {} }

    let failure = try #require(throws: CommandFailure.self) { try self.restore("a") }

    #expect(failure.status == .busy)
  }
}
