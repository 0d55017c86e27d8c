import Foundation
import Testing

/// Gives `body` a path at which nothing is yet, and removes whatever is there in the end. No file may be left open.
func withTemporaryFolder(_ body: (String) throws -> Void) throws {
  let folder = NSTemporaryDirectory() + "tern-test-\(UUID().uuidString)"
  defer { try? FileManager.default.removeItem(atPath: folder) }
  try body(folder)
  #expect(openFiles(in: folder) == [])
}
