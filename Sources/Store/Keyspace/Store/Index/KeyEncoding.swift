#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// User keys as LMDB sorts them. A zero byte becomes 00 FF, and 00 01 ends the key: so the encoded keys have
/// the order of the keys, and none is a prefix of another. A revision follows with its bits turned over, the
/// newest first, so that a search for (key, r) lands on the newest version at or before r.
///
/// LMDB's keys have at most 511 bytes. A longer encoded key is cut: its first `trunkLimit` bytes, without a
/// revision, lead to a numbered branch, and under that number the rest stands in `branches`, where it may
/// branch again. Since no encoded key is a prefix of another, whole and cut keys keep their common order.
enum KeyEncoding {
  static let suffixLength = 12
  static let trunkLimit = 511 - suffixLength
  static let branchPrefix = 8
  static let branchLimit = trunkLimit - branchPrefix

  /// Replaces `encoded` by the encoded form of `key`.
  ///
  /// Zeros are escaped in place, here and in `decode`: padded keys, as those of `etcdctl check perf`, consist
  /// of little else, and an append for each took most of the time of their range deletes.
  static func encode(_ key: UnsafeRawBufferPointer, into encoded: inout [UInt8]) {
    encoded.removeAll(keepingCapacity: true)
    encoded.append(contentsOf: key)
    if let first = firstZero(key) {
      // Read from a second copy: even if all are zeros, writing never overtakes reading.
      encoded.append(contentsOf: key)
      let count = key.count
      var to = first
      encoded.withUnsafeMutableBufferPointer { bytes in
        var from = count + first
        while from < 2 * count {
          let byte = bytes[from]
          from += 1
          bytes[to] = byte
          if byte == 0 { bytes[to + 1] = 0xFF }
          to += byte == 0 ? 2 : 1
        }
      }
      encoded.removeLast(encoded.count - to)
    }
    encoded.append(0)
    encoded.append(1)
  }

  static func encode(_ key: [UInt8], into encoded: inout [UInt8]) {
    key.withUnsafeBytes { encode($0, into: &encoded) }
  }

  /// Appends the key that `encoded` stands for; false when it is not one.
  static func decode(_ encoded: UnsafeRawBufferPointer, into key: inout [UInt8]) -> Bool {
    guard encoded.count >= 2, encoded[encoded.count - 1] == 1, encoded[encoded.count - 2] == 0 else {
      return false
    }
    let escaped = UnsafeRawBufferPointer(rebasing: encoded[..<(encoded.count - 2)])
    let start = key.count
    key.append(contentsOf: escaped)
    guard let first = firstZero(escaped) else { return true }
    let end = key.count
    var to = start + first
    let isKey = key.withUnsafeMutableBufferPointer { bytes in
      var from = to
      while from < end {
        let byte = bytes[from]
        if byte == 0, from + 1 == end || bytes[from + 1] != 0xFF { return false }
        bytes[to] = byte
        to += 1
        from += byte == 0 ? 2 : 1
      }
      return true
    }
    key.removeLast(end - to)
    return isKey
  }

  private static func firstZero(_ bytes: UnsafeRawBufferPointer) -> Int? {
    guard let base = bytes.baseAddress, let found = memchr(base, 0, bytes.count) else { return nil }
    return UnsafeRawPointer(found) - base
  }

  /// Where the versions of a key at or before `revision` begin.
  static func appendSuffix(_ revision: Revision, to key: inout [UInt8]) {
    let main = revision.main < 0 ? 0 : UInt64(bitPattern: revision.main)
    let sub = UInt32(clamping: revision.sub)
    withUnsafeBytes(of: ((~main).bigEndian, (~sub).bigEndian)) { key.append(contentsOf: $0) }
  }

  static func revision(_ key: UnsafeRawBufferPointer) -> Revision {
    let main = ~key.bigEndian(at: key.count - 12, as: UInt64.self)
    let sub = ~key.bigEndian(at: key.count - 4, as: UInt32.self)
    return Revision(main: Int64(bitPattern: main), sub: Int64(sub))
  }
}

extension Revision {
  /// After all of `main`'s changes.
  static func end(of main: Int64) -> Revision { Revision(main: main, sub: Int64(UInt32.max)) }
  static let beyondAll = Revision.end(of: Int64.max)

  /// The greatest revision before this one.
  var predecessor: Revision {
    sub > 0 ? Revision(main: main, sub: sub - 1) : .end(of: main &- 1)
  }
}
