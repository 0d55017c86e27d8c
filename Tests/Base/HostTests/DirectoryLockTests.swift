import Foundation
import Host
import Testing

@Suite("Directory lock")
struct DirectoryLockTests {
  @Test("given a locked directory, then a second lock is refused as busy until the first is released")
  func exclusion() throws {
    let parent = NSTemporaryDirectory() + "tern-lock-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: parent) }
    let directory = parent + "/member"

    do {
      let lock = try DirectoryLock(directory)
      defer { withExtendedLifetime(lock) {} }

      #expect(DirectoryLock.holder(of: directory) == getpid())
      let failure = #expect(throws: CommandFailure.self) { try DirectoryLock(directory) }
      #expect(failure?.status == .busy)
    }

    #expect(DirectoryLock.holder(of: directory) == nil)
  }

  @Test("given a probe that has the lock for a moment, then a starting server waits for it")
  func probeInProgress() throws {
    let directory = NSTemporaryDirectory() + "tern-lock-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let probe = try lockFile(in: directory, LOCK_SH)
    Thread.detachNewThread {
      // This is how long the probe is descheduled; the test passes with any short delay.
      usleep(50_000)
      close(probe)
    }

    let lock = try DirectoryLock(directory)

    #expect(DirectoryLock.holder(of: directory) == getpid())
    withExtendedLifetime(lock) {}
  }

  @Test("given the plain flock of an earlier release, then its holder is found and the directory is busy")
  func earlierRelease() throws {
    let directory = NSTemporaryDirectory() + "tern-lock-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let server = try lockFile(in: directory, LOCK_EX)
    defer { close(server) }

    let failure = #expect(throws: CommandFailure.self) { try DirectoryLock(directory) }

    #expect(failure?.status == .busy)
    #expect(DirectoryLock.holder(of: directory) == 4711)
  }

  /// Returns a locked descriptor of a new `tern.pid` that names process 4711.
  private func lockFile(in directory: String, _ operation: Int32) throws -> Int32 {
    try Directories.create(directory)
    try Data("4711\n".utf8).write(to: URL(fileURLWithPath: directory + "/tern.pid"))
    let descriptor = open(directory + "/tern.pid", O_RDONLY | O_CLOEXEC)
    try #require(flock(descriptor, operation | LOCK_NB) == 0)
    return descriptor
  }

  @Test("given a path below a file, then locking fails, and not as busy")
  func unusableDirectory() {
    let failure = #expect(throws: CommandFailure.self) { try DirectoryLock("/dev/null/member") }

    #expect(failure?.status == .failure)
  }
}
