import Foundation
import Logging
import Raft
import Synchronization
import TestSupport
import Testing
import WriteAheadLog

@testable import Member

@Suite struct LogWriterTests {
  @Test("A write that found no disk space is retried even if no other write follows")
  func retriesWithoutNewJobs() async throws {
    let folder = NSTemporaryDirectory() + "tern-test-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let storage = BrieflyFullStorage(try FileStorage(path: folder))
    let options = LogOptions(segmentBytes: 4 * 4096, spareSegments: 0)
    let (log, _) = try WriteAheadLog.open(storage: storage, options: options)
    let platform = ProcessPlatform()
    let durable = Mutex<PersistTicket?>(nil)
    let writer = LogWriter(
      log: log, hardState: HardState(), timing: DiskTiming(),
      logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }, platform: platform,
      onDurable: { ticket in durable.withLock { $0 = ticket } }, onFailure: { _ = Issue.record($0) })
    // No two of these fit in one segment, so the write has to create another.
    let payload = [UInt8](repeating: 1, count: 6000)
    let entries = [1, 2].map { (index: LogIndex) in
      Entry(index: index, term: 1, kind: .command, payload: payload)
    }

    storage.isFull.store(true, ordering: .relaxed)
    writer.submit(.persist(Persist(ticket: 1, hardState: HardState(term: 1), entries: entries, commit: 0)))

    do {
      try await eventually { durable.withLock { $0 } == 1 }
    } catch {
      Issue.record(error)
    }
    let hasFailedOnce = !storage.isFull.load(ordering: .relaxed)
    #expect(hasFailedOnce)
    writer.stop()
    await platform.shutDown()
  }
}

/// Once `isFull` is set, creating a file fails once for lack of space.
private final class BrieflyFullStorage: LogStorage {
  let isFull = Atomic(false)
  private let files: FileStorage

  init(_ files: FileStorage) { self.files = files }

  func create(_ name: String) throws(LogError) -> any LogFile {
    if isFull.exchange(false, ordering: .relaxed) { throw .io(operation: "open", path: name, code: ENOSPC) }
    return try files.create(name)
  }

  var path: String { files.path }
  func list() throws(LogError) -> [String] { try files.list() }
  func open(_ name: String) throws(LogError) -> any LogFile { try files.open(name) }
  func rename(_ name: String, to newName: String) throws(LogError) { try files.rename(name, to: newName) }
  func remove(_ name: String) throws(LogError) { try files.remove(name) }
  func syncDirectory() throws(LogError) { try files.syncDirectory() }
  func close() { files.close() }
}
