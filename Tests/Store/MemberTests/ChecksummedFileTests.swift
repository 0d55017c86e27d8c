import Foundation
import Host
import Testing

@testable import Member

@Suite struct ChecksummedFileTests {
  @Test(arguments: ["file", "file.new"])
  func `a replacement fails if a directory is in its way`(obstacle: String) throws {
    try withTemporaryFolder { folder in
      try FileManager.default.createDirectory(
        atPath: "\(folder)/\(obstacle)", withIntermediateDirectories: true)

      #expect(throws: FileError.self) { try ChecksummedFile.replace(folder + "/file", with: [1]) }
    }
  }

  @Test(arguments: [[], [UInt8(1)]])
  func `a file reads back as it was written`(body: [UInt8]) throws {
    try withTemporaryFolder { folder in
      try DurableFile.createDirectory(folder)

      try ChecksummedFile.replace(folder + "/file", with: body)

      #expect(try ChecksummedFile.read(folder + "/file") == body)
    }
  }
}
