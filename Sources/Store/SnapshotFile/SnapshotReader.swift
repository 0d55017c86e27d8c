import Glibc
import Host

/// Reads a snapshot file in pieces, and verifies its checksum.
package final class SnapshotReader {
  private static let pieceBytes = 1 << 20

  package let path: String
  /// The length of the file, with the checksum.
  package let size: Int
  private let descriptor: Int32

  package init(path: String) throws(SnapshotFileError) {
    // Opening a FIFO would otherwise wait for a writer.
    let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { throw .unreadable(path: path, cause: systemError) }
    guard let status = FileStatus(descriptor: descriptor), status.kind == .regular else {
      close(descriptor)
      throw .unreadable(path: path, cause: "it is not a regular file")
    }
    self.path = path
    self.descriptor = descriptor
    size = status.size
  }

  deinit { close(descriptor) }

  /// Whether the file ends with a checksum. The database in a data directory of etcd has none.
  package var hasChecksum: Bool { SnapshotChecksum.canEnd(fileOfLength: size) }
  /// The length of the file without the checksum.
  package var contentSize: Int { hasChecksum ? size - SnapshotChecksum.size : size }

  /// Keeps etcd from opening the file while this reader exists. Returns false if etcd has it open.
  package func lockShared() -> Bool {
    flock(descriptor, LOCK_SH | LOCK_NB) == 0 || errno != EWOULDBLOCK
  }

  /// Passes the keyspace to `consume` in pieces, and returns its checksum. The pieces are not to be trusted
  /// before this returns.
  package func read(requiresChecksum: Bool = true, _ consume: (ArraySlice<UInt8>) throws -> Void) throws
    -> [UInt8]
  {
    guard hasChecksum || (!requiresChecksum && size % 512 == 0) else {
      throw SnapshotFileError.invalid(
        path: path, reason: "its \(size) bytes do not end with a checksum; it may be truncated")
    }
    let checksum = SnapshotChecksum()
    let end = contentSize
    for offset in stride(from: 0, to: end, by: Self.pieceBytes) {
      let piece = try bytes(at: offset, count: min(Self.pieceBytes, end - offset))[...]
      checksum.update(piece)
      try consume(piece)
    }
    guard try !hasChecksum || bytes(at: end, count: SnapshotChecksum.size) == checksum.digest else {
      throw SnapshotFileError.invalid(
        path: path, reason: "SHA-256 checksum mismatch; it was altered or truncated")
    }
    return checksum.digest
  }

  package func bytes(at offset: Int, count: Int) throws(SnapshotFileError) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    var filled = 0
    while filled < count {
      // Mutating a slice would copy it out of the array and back.
      let result = bytes.withUnsafeMutableBytes {
        pread(descriptor, $0.baseAddress?.advanced(by: filled), count - filled, off_t(offset + filled))
      }
      if result < 0, errno == EINTR { continue }
      guard result > 0 else {
        throw .unreadable(path: path, cause: result == 0 ? "it shrank while it was read" : systemError)
      }
      filled += result
    }
    return bytes
  }
}
