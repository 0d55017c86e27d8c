import Foundation
import Host
import Testing

@Suite final class FileStampTests {
  private let directory = NSTemporaryDirectory() + "file-stamp-" + UUID().uuidString
  private var file: String { directory + "/file" }

  init() throws {
    try Directories.create(directory)
    try SmallFile.replace(file, with: [1, 2, 3])
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  @Test func `a stamp outlasts a read, but not a replacement of the same size`() throws {
    let stamp = try #require(FileStamp(path: file))

    _ = try SmallFile.read(file, limit: 3)
    #expect(FileStamp(path: file) == stamp)

    try SmallFile.replace(file, with: [3, 2, 1])
    #expect(FileStamp(path: file) != stamp)
  }

  @Test func `only a regular file has a stamp, also through a link`() {
    #expect(symlink(file, directory + "/link") == 0)

    #expect(FileStamp(path: directory + "/link")?.size == 3)
    #expect(FileStamp(path: directory) == nil)
    #expect(FileStamp(path: directory + "/missing") == nil)
  }

  @Test func `the stored text is that of earlier releases' records of imported images`() {
    var status = stat()
    _ = stat(file, &status)
    let text = "\(status.st_ino)-3-\(status.st_ctim.tv_sec).\(status.st_ctim.tv_nsec)"

    #expect(FileStamp(path: file)?.storedText == text)
  }
}
