internal import Glibc

/// Cuts a watch's answer into its events, one a line.
struct WatchLines: Sendable {
  struct TooLong: Error {}

  private var bytes: [UInt8] = []
  private var start = 0
  /// No line ends before this.
  private var searched = 0
  private let limit: Int

  init(limit: Int) { self.limit = limit }

  mutating func add(_ more: [UInt8]) {
    if start == bytes.count {
      bytes = more
      start = 0
      searched = 0
    } else {
      // What was read is let go when it is half of what is there, so that each byte moves a bounded number of
      // times.
      if start > bytes.count / 2 {
        bytes.removeSubrange(..<start)
        searched -= start
        start = 0
      }
      bytes += more
    }
  }

  /// Without its end; nil until one is whole.
  mutating func next() throws(TooLong) -> [UInt8]? {
    while true {
      let end = bytes.withUnsafeBufferPointer { buffer -> Int? in
        guard let base = buffer.baseAddress, searched < buffer.count,
          let found = memchr(base + searched, 0x0A, buffer.count - searched)
        else { return nil }
        return UnsafeRawPointer(base).distance(to: found)
      }
      guard let end else {
        searched = bytes.count
        guard bytes.count - start <= limit else { throw TooLong() }
        return nil
      }
      let line = bytes[start..<end]
      start = end + 1
      searched = start
      if !line.isEmpty { return Array(line) }
    }
  }
}
