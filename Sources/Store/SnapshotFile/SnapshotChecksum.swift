import COpenSSL

/// The SHA-256 of a snapshot's keyspace, computed piece by piece. As in etcd, it follows the keyspace in the
/// file.
///
/// `@unchecked Sendable`: it may move between threads, but only one may use it at a time.
package final class SnapshotChecksum: @unchecked Sendable {
  package static let size = 32

  private let state: OpaquePointer

  package init() {
    guard let state = tern_sha256_new() else { fatalError("OpenSSL does not provide SHA-256") }
    self.state = state
  }

  deinit { tern_sha256_free(state) }

  package func update(_ bytes: ArraySlice<UInt8>) {
    let result = bytes.withUnsafeBytes { tern_sha256_update(state, $0.baseAddress, $0.count) }
    precondition(result == 1, "OpenSSL failed to update a digest")
  }

  /// The digest of all bytes so far.
  package var digest: [UInt8] {
    var digest = [UInt8](repeating: 0, count: Self.size)
    let result = tern_sha256_finish(state, &digest)
    precondition(result == 1, "OpenSSL failed to finish a digest")
    return digest
  }

  /// Returns whether a file of this length can be whole pages followed by a checksum. etcd's tools test the
  /// same.
  package static func canEnd(fileOfLength length: Int) -> Bool {
    length > size && length % 512 == size
  }
}
