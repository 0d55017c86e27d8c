import Foundation
import Host
import Testing

@Suite final class FileStatusTests {
  private let directory = NSTemporaryDirectory() + "file-status-" + UUID().uuidString

  init() throws { try Directories.create(directory) }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  @Test func `a link stands for its target unless it is not followed`() throws {
    try SmallFile.replace(directory + "/file", with: [1, 2, 3], mode: 0o400)
    try #require(symlink("file", directory + "/link") == 0)

    let status = try FileStatus(directory + "/link")

    #expect(status.kind == .regular && status.size == 3)
    #expect(status.permissions == 0o400 && status.owner == geteuid())
    #expect(FileStatus.kind(of: directory + "/link", followingLink: false) == .symbolicLink)
  }

  @Test func `directories, pipes and devices are not regular files`() throws {
    try #require(mkfifo(directory + "/pipe", 0o600) == 0)

    let kinds = [directory, directory + "/pipe", "/dev/null"].map { FileStatus.kind(of: $0) }

    #expect(kinds == [.directory, .pipe, .other])
  }

  @Test func `a failure has its cause`() {
    let missing = #expect(throws: FileError.self) { try FileStatus(self.directory + "/missing") }
    let belowFile = #expect(throws: FileError.self) { try FileStatus("/dev/null/name") }

    #expect(missing?.code == ENOENT && belowFile?.code == ENOTDIR)
    #expect(FileStatus(descriptor: -1) == nil)
  }
}
