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

  @Test("given a path below a file, then locking fails, and not as busy")
  func unusableDirectory() {
    let failure = #expect(throws: CommandFailure.self) { try DirectoryLock("/dev/null/member") }

    #expect(failure?.status == .failure)
  }
}
