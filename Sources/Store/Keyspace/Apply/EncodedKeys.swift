internal import Bytes

/// Finds keys in a payload that `CommandCodec` has written, without decoding the command.
extension SharedBytes {
  /// The place of the bytes whose length stands at `start`. Four bytes of a varint hold the length of any entry.
  func prefixedRange(at start: Int) -> Range<Int>? {
    var (length, end) = (0, start)
    while end < Swift.min(start + 4, count) {
      let byte = self[end]
      length |= Int(byte & 0x7F) &<< (7 * (end - start))
      end += 1
      if byte < 0x80 { return length <= count - end ? end..<end + length : nil }
    }
    return nil
  }

  /// That of `HashedKey`.
  func hash(ofKey key: Range<Int>) -> UInt32 {
    withUnsafeBytes { HashedKey(UnsafeRawBufferPointer(rebasing: $0[key])).hash }
  }

  /// The place of the key that the command at `start` looks up first, if it is a put, or a transaction that begins by
  /// comparing one key, as those of an API server do. It is only a hint for prefetching.
  func firstKey(ofCommandAt start: Int) -> Range<Int>? {
    guard count - start > 3 else { return nil }
    switch CommandCodec.Kind(rawValue: self[start + 1]) {
    // A byte of flags precedes the key.
    case .put: return prefixedRange(at: start + 3)
    // The number of compares does, and the kind of the first one's range.
    case .txn where (1..<0x80).contains(self[start + 2]) && self[start + 3] == 0:
      return prefixedRange(at: start + 4)
    default: return nil
    }
  }
}
