import Foundation
import Keyspace
import Member
import Raft
import Testing
import WriteAheadLog

@testable import Snapshots

/// The copy of the keyspace is verified by a child process, so the integration tests cover the whole export.
@Suite final class MemberExportTests {
  private let root = FileManager.default.temporaryDirectory.appending(path: "export-\(UUID())").path
  private let store: VersionStore
  private let log: WriteAheadLog

  /// A log of three puts, of which only the first is known to be committed.
  init() throws {
    try FileManager.default.createDirectory(atPath: root, withIntermediateDirectories: true)
    store = try VersionStore.open(directory: root + "/keyspace")
    log = try WriteAheadLog.open(directory: root + "/log", options: LogOptions(segmentBytes: 1 << 16)).log
    let puts = try (2...4).map { (index: UInt8) in
      let command = try CommandCodec.encode(.put(PutRequest(key: [index], value: [])))
      let envelope = [UInt8](repeating: 1, count: CommandEnvelope.headerLength)
      return Entry(index: UInt64(index), term: 1, kind: .command, payload: envelope + command)
    }
    try log.append(
      hardState: HardState(term: 1), entries: [Entry(index: 1, term: 1, kind: .empty, payload: [])] + puts,
      commit: 2)
    try log.sync()
  }

  deinit { try? FileManager.default.removeItem(atPath: root) }

  @Test func `entries are applied also beyond the known commit index, and only once`() throws {
    try log.close()

    for _ in 0..<2 { #expect(try MemberExport.replay(logIn: root + "/log", into: store) == nil) }

    #expect(store.position.appliedIndex == 4)
    #expect(store.position.revision == 4)
  }

  @Test func `a gap between the keyspace and the log is named, and nothing is applied`() throws {
    try log.reset(to: LogPosition(index: 9, term: 2), hardState: HardState(term: 2))
    try log.close()

    #expect(try MemberExport.replay(logIn: root + "/log", into: store)?.contains("after index 9") == true)
    #expect(store.position.appliedIndex == 0)
  }
}
