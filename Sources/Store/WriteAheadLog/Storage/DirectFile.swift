#if canImport(Glibc)
  internal import Glibc
#endif

/// A file whose aligned writes go straight to the device. The log is rarely read, and the page cache would cost a
/// page and a copy for each block.
///
/// Everything else goes through the page cache: reads, for its read-ahead, and writes that are not aligned.
/// Neither kind of write is durable before `sync`, which covers both.
///
/// Read-ahead can overlap a direct write, and not every file system then evicts the old bytes. So recovery drops the
/// cache before it reads, and a reader does before it calls a batch corrupt.
final class DirectFile: LogFile {
  /// What direct I/O requires of addresses, offsets and lengths on common devices.
  static let alignment = 4096

  private let cached: any LogFile
  private let direct: any LogFile

  /// Both are the same file, and `direct` was opened with `O_DIRECT`.
  init(cached: any LogFile, direct: any LogFile) {
    self.cached = cached
    self.direct = direct
  }

  var count: Int {
    get throws(LogError) { try cached.count }
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) throws(LogError) {
    guard (Int(bitPattern: bytes.baseAddress) | bytes.count | offset) % Self.alignment == 0 else {
      return try cached.write(bytes, at: offset)
    }
    do throws(LogError) {
      try direct.write(bytes, at: offset)
    } catch .io(_, _, EINVAL) {
      // The write was refused, not attempted: this device needs a larger alignment.
      try cached.write(bytes, at: offset)
    }
  }

  func read(into bytes: UnsafeMutableRawBufferPointer, at offset: Int) throws(LogError) -> Int {
    try cached.read(into: bytes, at: offset)
  }

  func sync() throws(LogError) {
    try cached.sync()
  }
}
