import Foundation
import Host
import Testing

@testable import MachineBackup

@Suite struct FileCacheTests {
  @Test func `files are read again only when one appears, is replaced or disappears`() throws {
    let path = FileManager.default.temporaryDirectory.path + "/tern-cache-\(UUID())"
    defer { try? DurableFile.remove(path) }
    let cache = FileCache(paths: [path])
    var reads = 0

    for content: [UInt8] in [[], [1], [2], []] {
      if content.isEmpty { try DurableFile.remove(path) } else { try SmallFile.replace(path, with: content) }
      for _ in 0..<3 {
        let bytes = try cache.bytes(at: 1 << 40) {
          reads += 1
          return try SmallFile.readIfPresent(path) ?? []
        }
        #expect(bytes == content)
      }
    }

    #expect(reads == 4)
  }
}
