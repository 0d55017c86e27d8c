import Glibc
import Testing

@testable import PodEnvironment

struct TreeUsageTests {
  private let scratch = Scratch()

  @Test func hardLinksCountOnce() throws {
    try scratch.write("inside", to: "real/file")
    let before = TreeUsage(of: scratch.path)

    #expect(link(scratch.path + "/real/file", scratch.path + "/again") == 0)

    #expect(TreeUsage(of: scratch.path) == before && before?.inodes == 3)
  }

  @Test func noDepthHidesAFileAndNoLinkIsFollowed() throws {
    var directory = try scratch.directory("volume")
    scratch.link("volume/link", to: "..")
    for _ in 0..<300 {
      for name in ["a", "b", "c"] { try directory.makeDirectory(name, mode: 0o755) }
      directory = try directory.open("b")
    }
    _ = try directory.open("file", flags: O_WRONLY | O_CREAT)

    #expect(TreeUsage(of: scratch.path + "/volume")?.inodes == 903)
  }
}
