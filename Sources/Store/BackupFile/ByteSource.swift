package import SnapshotFile

/// A file, or bytes in memory.
package protocol ByteSource {
  var size: Int { get }
  /// The range must lie within `size`.
  func bytes(at offset: Int, count: Int) throws -> [UInt8]
}

extension SnapshotReader: ByteSource {}

package struct MemorySource: ByteSource {
  private let content: [UInt8]

  package init(_ content: [UInt8]) { self.content = content }

  package var size: Int { content.count }
  package func bytes(at offset: Int, count: Int) -> [UInt8] { Array(content[offset..<offset + count]) }
}
