import Glibc
import Raft
import Testing

@testable import WriteAheadLog

@Suite struct FileStorageTests {
  private let calls = [
    "mkdir ./log", "open ./log/..", "fsync .", "open ./log/lock", "flock ./log/lock", "open ./log/a",
    "pwrite ./log/a", "pread ./log/a", "pread ./log/a", "pread ./log/a", "fallocate ./log/a",
    "fdatasync ./log/a",
    "rename ./log/a", "unlink ./log/b", "open ./log", "fsync ./log",
  ]

  /// Uses each operation once. The first read meets the end of the file.
  private func use(failing place: Int, with code: Int32) throws -> (calls: [String], result: String) {
    let directory = try TracedDirectory()
    let (calls, outcome) = directory.trace(fault: failing(call: place, with: code)) {
      // A stale errno must not be taken for that of a call that succeeds.
      errno = EINTR
      let storage = try FileStorage(path: directory.path + "/log")
      let file = try storage.create("a")
      try [UInt8]([1, 2, 3]).withUnsafeBytes { try file.write($0, at: 1) }
      let result = try
        "\(file.bytes(at: 1, 9)) \(file.bytes(at: 0, 2)) \(file.allocate(upTo: 9)) \(file.count)"
      try DirectFile(cached: file, direct: file).sync()
      try storage.rename("a", to: "b")
      try storage.remove("b")
      try storage.syncDirectory()
      return result
    }
    #expect(directory.openCount == 0)
    do { return (calls, "\(try outcome.get())") } catch LogError.io(let operation, _, let code) {
      return (calls, "\(operation) \(code)")
    }
  }

  @Test func `each failed call ends its operation, and is reported with its errno`() throws {
    #expect(try use(failing: -1, with: 0) == (calls, "[1, 2, 3] [0, 1] true 9"))
    for (place, call) in calls.enumerated() {
      let expected = (Array(calls[...place]), "\(call.prefix { $0 != " " }) \(EROFS)")

      #expect(try use(failing: place, with: EROFS) == expected)
    }
  }

  @Test(arguments: [6, 7, 9], [EINTR, TracedDirectory.short])
  func `an interrupted or short transfer is continued`(place: Int, code: Int32) throws {
    let (made, result) = try use(failing: place, with: code)

    #expect(made.count == calls.count + 1 && result == "[1, 2, 3] [0, 1] true 9")
  }

  @Test(arguments: [EINVAL, EOPNOTSUPP, EINTR])
  func `an allocation may be declined, but a sync is never repeated`(code: Int32) throws {
    #expect(try use(failing: 10, with: code).result == "[1, 2, 3] [0, 1] false 4")
    #expect(try use(failing: 11, with: code).result == "fdatasync \(code)")
  }

  @Test func `a log is read past the page cache, and closes its segments`() throws {
    let directory = try TracedDirectory()
    let (log, _) = try WriteAheadLog.open(
      directory: directory.path, options: LogOptions(segmentBytes: 16_384))
    try log.append(hardState: HardState(term: 1), entries: [], commit: 0)

    try log.close()
    let calls = directory.trace { try WriteAheadLog.inspect(directory: directory.path) as Any }.calls

    #expect(calls.suffix(4).map { $0.prefix { $0 != " " } } == ["fadvise", "pread", "pread", "flock"])
    // Only the lock file is left.
    withExtendedLifetime(log) { #expect(directory.openCount == 1) }
  }
}
