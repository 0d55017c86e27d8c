import Foundation
import SnapshotFile
import Testing

@Suite final class SnapshotFileTests {
  private let directory = NSTemporaryDirectory() + "tern-snapshot-\(UUID().uuidString)"
  private let pages = (0..<4096).map { UInt8(truncatingIfNeeded: $0) }
  private var path: String { directory + "/snapshot.db" }

  init() throws {
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: false)
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  private var snapshot: [UInt8] {
    let checksum = SnapshotChecksum()
    checksum.update(pages[...])
    return pages + checksum.digest
  }

  private func write(_ bytes: [UInt8]) throws {
    let file = try PartialFile(path: path)
    defer { file.close() }
    try file.append(bytes[...])
    try file.commit()
  }

  @Test func `the checksum is SHA-256, however it is fed`() {
    func hex(_ bytes: [UInt8]) -> String { bytes.map { String(format: "%02x", $0) }.joined() }
    let checksum = SnapshotChecksum()
    #expect(hex(checksum.digest) == "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855")
    for size in [1, 63, 64, 65, 127, 1000, 1_000_000 - 1320] {
      checksum.update(ArraySlice(repeating: 0x61, count: size))
    }
    #expect(hex(checksum.digest) == "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0")
  }

  @Test func `reading gives the pages without the checksum`() throws {
    try write(snapshot)
    var read: [UInt8] = []
    let digest = try SnapshotReader(path: path).read { read += $0 }
    #expect(read == pages)
    #expect(digest == Array(snapshot.suffix(32)))
  }

  @Test(arguments: [0, 32, 544, 4096, 4127])
  func `a truncated file is invalid`(length: Int) throws {
    try write(Array(snapshot.prefix(length)))
    let reader = try SnapshotReader(path: path)
    #expect(throws: SnapshotFileError.self) { try reader.read { _ in } }
  }

  @Test(arguments: [0, 4095, 4096, 4127])
  func `a file with one flipped bit is invalid`(offset: Int) throws {
    var bytes = snapshot
    bytes[offset] ^= 1
    try write(bytes)
    let reader = try SnapshotReader(path: path)
    #expect(throws: SnapshotFileError.self) { try reader.read { _ in } }
  }

  @Test func `whoever has left the partial file cannot read the new one through it`() throws {
    #expect(FileManager.default.createFile(atPath: path + ".part", contents: Data([9])))
    try FileManager.default.linkItem(atPath: path + ".part", toPath: path + ".link")

    try write([1, 2])

    #expect(FileManager.default.contents(atPath: path) == Data([1, 2]))
    #expect(FileManager.default.contents(atPath: path + ".link") == Data([9]))
  }

  @Test func `an uncommitted file excludes other writers and leaves the old file alone`() throws {
    try write([1])
    let file = try PartialFile(path: path)
    try file.append([2, 3])
    #expect(
      throws: SnapshotFileError.unwritable(path: path + ".part", cause: "another process is writing it")
    ) {
      try PartialFile(path: self.path)
    }
    file.close()
    #expect(try FileManager.default.contentsOfDirectory(atPath: directory) == ["snapshot.db"])
    #expect(FileManager.default.contents(atPath: path) == Data([1]))
  }
}
