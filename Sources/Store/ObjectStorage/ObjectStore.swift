internal import Glibc
internal import SnapshotFile

/// A flat set of named files. An object appears only when it is complete and durable.
package protocol ObjectStore: Sendable {
  /// Returns the sizes of the objects whose names begin with the prefix.
  func list(prefix: String) async throws -> [String: Int]
  func upload(file: String, as name: String) async throws
  func read(_ name: String, range: Range<Int>) async throws -> [UInt8]
  /// A missing object is no error.
  func delete(_ name: String) async throws
}

package struct ObjectMismatch: Error, CustomStringConvertible {
  let name: String

  package var description: String { "\(name) has other bytes than were uploaded" }
}

/// The storage works but takes no upload, as when it is full. S3 servers have no common error for that alone.
package struct UploadRefusal: Error, CustomStringConvertible {
  package let description: String
}

/// The server is overloaded, has failed or has stopped responding, so the read is worth repeating.
package struct StorageOutage: Error, CustomStringConvertible {
  package let description: String
  /// Status 500, which one corrupt object can also cause.
  package let isInternalError: Bool
}

extension ObjectStore {
  /// What is in memory at a time. S3 wants at least 5 MiB in each part of an upload but the last.
  static var partBytes: Int { 8 << 20 }

  static func parts(of size: Int, each length: Int = partBytes) -> some Sequence<Range<Int>> {
    stride(from: 0, to: size, by: length).lazy.map { $0..<$0 + min(length, size - $0) }
  }

  /// Reads an uploaded object back. Throws an `ObjectMismatch` unless it has the bytes of the file.
  package func verify(_ name: String, against file: String) async throws {
    let source = try SnapshotReader(path: file)
    for range in Self.parts(of: source.size) {
      let stored = try await read(name, range: range)
      let sent = try source.bytes(at: range.lowerBound, count: range.count)
      // `==` would compare one byte at a time.
      guard stored.count == sent.count, memcmp(stored, sent, sent.count) == 0 else {
        throw ObjectMismatch(name: name)
      }
    }
  }

  package func download(_ name: String, size: Int, to consume: ([UInt8]) throws -> Void) async throws {
    for range in Self.parts(of: size) { try consume(await read(name, range: range)) }
  }
}
