internal import DequeModule

extension Deque {
  /// Releases the storage that a burst left behind; a deque never shrinks by itself.
  /// - peakCount: the largest count since the storage was last replaced. The caller keeps it up to date.
  mutating func shrinkIfSparse(peakCount: inout Int) {
    guard peakCount >= 256, count < peakCount / 4 else { return }
    var smaller = Deque(minimumCapacity: count)
    for element in self { smaller.append(element) }
    self = smaller
    peakCount = count
  }
}
