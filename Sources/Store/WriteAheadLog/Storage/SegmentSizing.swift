/// Chooses the size of new segments, so that a quiet log is small and a busy one rarely changes its file.
///
/// Invariant: every size that it chooses or admits is a valid layout, and at most `LogOptions.segmentBytes`.
struct SegmentSizing {
  /// Starting a segment takes three syncs, which half to all of this many batches are to share.
  private static let batchesPerSegment = 1024

  let smallest: Int
  private let largest: Int
  private let blockBytes: Int
  /// The size for the next spare.
  private(set) var next: Int

  init(_ options: LogOptions) {
    blockBytes = options.blockBytes
    largest = options.segmentBytes
    smallest = min(max(options.firstSegmentBytes / blockBytes, 4) * blockBytes, largest)
    next = smallest
  }

  /// A segment has become full with so many `bytes` in so many `batches`. `logBytes` counts all segments in use.
  mutating func filled(bytes: Int, batches: Int, logBytes: Int) {
    // A short burst must not make the log much larger than what it holds.
    let forSpeed = min(bytes / max(batches, 1) * Self.batchesPerSegment, 2 * logBytes)
    // Each segment takes a file descriptor.
    let wanted = max(forSpeed, logBytes / 4)
    next = smallest
    while next < largest, 2 * next <= wanted { next = min(2 * next, largest) }
  }

  /// Whether a file of this size may become a segment.
  func admits(_ bytes: Int) -> Bool { (smallest...largest).contains(bytes) && bytes % blockBytes == 0 }

  /// Whether a used segment is worth keeping. The tolerance saves zero-filling when the load wavers.
  func recycles(_ bytes: Int) -> Bool { admits(bytes) && (next / 2...2 * next).contains(bytes) }
}
