#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// The order of keys: byte by byte, a prefix before what it begins.
enum ByteOrder {
  /// Negative, zero or positive as `left` comes before, is, or comes after `right`.
  static func compare(_ left: [UInt8], _ right: [UInt8]) -> Int {
    let common = min(left.count, right.count)
    let order = left.withUnsafeBytes { left in
      right.withUnsafeBytes { right in
        guard let left = left.baseAddress, let right = right.baseAddress else { return Int32(0) }
        return memcmp(left, right, common)
      }
    }
    return order == 0 ? left.count - right.count : Int(order)
  }

  static func begins(_ key: [UInt8], with prefix: [UInt8]) -> Bool {
    guard key.count >= prefix.count else { return false }
    return key.withUnsafeBytes { key in
      prefix.withUnsafeBytes { prefix in
        guard let key = key.baseAddress, let start = prefix.baseAddress else { return true }
        return memcmp(key, start, prefix.count) == 0
      }
    }
  }

  /// The first key after all that begin with `prefix`; nil where nothing comes after them.
  static func end(of prefix: [UInt8]) -> [UInt8]? {
    var end = prefix
    while let last = end.popLast() {
      if last < 0xFF { return end + [last + 1] }
    }
    return nil
  }
}
