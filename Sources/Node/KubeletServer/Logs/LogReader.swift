internal import SystemPackage

/// Reads a container's log file in pieces. All methods block.
///
/// `@unchecked Sendable`: it belongs to one request, which makes one call at a time.
final class LogReader: @unchecked Sendable {
  private static let pieceBytes = 32 << 10

  private let path: String
  private var file: FileDescriptor
  private var formatter: LogFormatter
  private var offset: Int64 = 0
  /// Without `follow` the log ends where it ended at first, however fast the container writes.
  private var end = Int64.max

  init(path: String, options: LogOptions) throws {
    self.path = path
    formatter = LogFormatter(options)
    file = try Self.open(path)
    var size = Int(try Stat(file).size)
    if let lines = options.tailLines {
      // A record that is still being written doesn't count.
      size = try position(afterNewline: 0, before: Int64(size))
      offset = Int64(try position(afterNewline: lines, before: Int64(size)))
    }
    if !options.follows { end = Int64(size) }
  }

  deinit { try? file.close() }

  /// Whether `limitBytes` has been reached.
  var isFinished: Bool { formatter.isFinished }

  /// Returns the next output, which may be empty, or nil if there is no more for now.
  func next() throws -> [UInt8]? {
    guard !isFinished else { return nil }
    let bytes = try read(at: offset, count: Int(min(Int64(Self.pieceBytes), end - offset)))
    guard !bytes.isEmpty else { return end == .max && followRotation() ? [] : nil }
    offset += Int64(bytes.count)
    return formatter.format(bytes)
  }

  /// Moves on to a new file at the same path. Returns whether there is more to read.
  ///
  /// The runtime creates the new file before it stops writing to the old one, so the old one is complete only
  /// when the new one is not empty.
  private func followRotation() -> Bool {
    guard let new = try? Stat(path), new.size > 0, let old = try? Stat(file),
      (new.deviceID, new.inode) != (old.deviceID, old.inode)
    else { return false }
    if old.size > offset { return true }
    guard let opened = try? Self.open(path) else { return false }
    try? file.close()
    (file, offset) = (opened, 0)
    formatter.startNewFile()
    return true
  }

  /// Searches backwards from `end`, skips `count` newlines, and returns the offset after the next one, or 0.
  private func position(afterNewline count: Int, before end: Int64) throws -> Int {
    var (end, remaining) = (end, count)
    while end > 0 {
      let start = max(0, end - Int64(Self.pieceBytes))
      var bytes = try read(at: start, count: Int(end - start))[...]
      while let index = bytes.lastIndex(of: UInt8(ascii: "\n")) {
        if remaining == 0 { return Int(start) + index + 1 }
        remaining -= 1
        bytes = bytes[..<index]
      }
      end = start
    }
    return 0
  }

  private func read(at offset: Int64, count: Int) throws -> [UInt8] {
    guard count > 0 else { return [] }
    return try [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
      let room = UnsafeMutableRawBufferPointer(start: buffer.baseAddress, count: count)
      initialized = try file.read(fromAbsoluteOffset: offset, into: room)
    }
  }

  private static func open(_ path: String) throws -> FileDescriptor {
    // Opening a named pipe must not block the thread that all logs share.
    try FileDescriptor.open(FilePath(path), .readOnly, options: [.closeOnExec, .nonBlocking])
  }
}
