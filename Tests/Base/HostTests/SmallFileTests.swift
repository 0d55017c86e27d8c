import Foundation
import Testing

@testable import Host

@Suite final class SmallFileTests {
  private let directory = NSTemporaryDirectory() + "small-file-" + UUID().uuidString
  private var file: String { directory + "/file" }

  init() throws { try Directories.create(directory) }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  @Test func `a replaced file has the new content and mode, up to the limit`() throws {
    try SmallFile.replace(file, with: [1])
    try SmallFile.replace(file, with: [1, 2, 3], mode: 0o600)

    #expect(try SmallFile.read(file, limit: 3) == [1, 2, 3])
    #expect(try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? Int == 0o600)
    #expect(
      #expect(throws: FileError.self) { try SmallFile.read(file, limit: 2) }?.cause
        == "it is larger than 2 bytes")
  }

  @Test func `a failed sync of the directory is an error`() {
    let error = #expect(throws: FileError.self) { try replaceFile(failingDirectorySyncWith: EIO) }

    #expect(error?.description == "cannot sync directory \(directory): Input/output error (errno 5)")
  }

  @Test(arguments: [EINVAL, EOPNOTSUPP, EACCES])
  func `a directory that can never be synced is tolerated`(code: Int32) throws {
    try replaceFile(failingDirectorySyncWith: code)

    #expect(try SmallFile.read(file) == [1])
  }

  private func replaceFile(failingDirectorySyncWith code: Int32) throws {
    try SmallFile.replace(file, with: [1], mode: 0o600) { _ in
      errno = code
      return -1
    }
  }

  @Test func `only a file that does not exist is absent`() throws {
    #expect(try SmallFile.readIfPresent(file) == nil)

    symlink("nowhere", file)

    #expect(throws: FileError.self) { try SmallFile.readIfPresent(file) }
    let error = #expect(throws: FileError.self) { try SmallFile.readIfPresent(directory) }
    #expect(error?.description == "cannot read \(directory): Is a directory")
  }

  @Test(
    arguments: [
      [0xC3, 0xA9], [0xEF, 0xBB, 0xBF, 0xC3, 0xA9], [0xFF, 0xFE, 0xE9, 0], [0xFE, 0xFF, 0, 0xE9],
    ] as [[UInt8]])
  func `text is decoded by its byte order mark`(bytes: [UInt8]) {
    #expect(SmallFile.text(of: bytes) == "é")
    #expect(SmallFile.text(of: bytes.dropLast()) == nil)
  }
}
