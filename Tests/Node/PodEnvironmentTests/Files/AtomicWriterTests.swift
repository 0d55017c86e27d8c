import Glibc
import Testing

@testable import PodEnvironment

struct AtomicWriterTests {
  private let scratch = Scratch()

  private func write(_ files: [String: String], mode: Int = 0o644, group: UInt32? = nil) throws {
    try AtomicWriter(volume: scratch.directory(), mounter: FakeMounter())
      .write(makePayload(files, mode: mode, group: group))
  }

  private var current: String { get throws { try #require(scratch.directory().linkTarget(of: "..data")) } }

  @Test func anUpdateSwitchesOneLinkAndRemovesWhatIsOld() throws {
    try write(["a": "1", "old": "2"])
    let first = try current

    try write(["a": "3", "deep/er/b": "4"], mode: 0o400)

    #expect(try current != first)
    #expect(try scratch.directory().names() == [current, "..data", "a", "deep"])
    #expect(try scratch.directory().linkTarget(of: "deep") == "..data/deep")
    #expect(scratch.text("a") == "3" && scratch.text("deep/er/b") == "4")
    #expect(scratch.status("a")?.permissions == 0o400 && scratch.status("deep")?.permissions == 0o755)
  }

  @Test func equalFilesStayAndAnInterruptedWriteIsCompleted() throws {
    try write(["a": "1"])
    let first = try current
    unlink(scratch.path + "/a")
    try scratch.write("half", to: "..abandoned/a")
    _ = try scratch.directory("mount-point")

    try write(["a": "1"])

    #expect(try scratch.directory().names() == [first, "..data", "a", "mount-point"])
  }

  @Test func aFailedWriteKeepsTheOldFiles() throws {
    try write(["a": "1"])
    #expect(throws: PodEnvironmentError.self) { try write(["a": "file", "a/b": "below a file"]) }
    #expect(try scratch.directory().names() == [current, "..data", "a"])
    #expect(scratch.text("a") == "1")
  }

  @Test func theGroupCanRead() throws {
    try write(["d/a": "1"], mode: 0o600, group: getegid())
    #expect(scratch.status("d/a")?.permissions == 0o640 && scratch.status("d")?.permissions == 0o2755)
  }

  @Test(arguments: [
    "", ".", "/a", "../a", "a/../b", "..data", "./..data/a", "..\u{301}", "../\u{301}a", "a\0b",
  ])
  func badPathsAreRefused(path: String) {
    #expect(throws: PodEnvironmentError.self) { try makePayload([path: ""]) }
  }
}
