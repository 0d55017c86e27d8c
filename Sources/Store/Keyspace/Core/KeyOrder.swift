internal import Bytes

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// The order of keys: byte by byte, a prefix before what it begins.
package enum KeyOrder {
  package static func precedes(_ left: [UInt8], _ right: [UInt8]) -> Bool {
    compare(left, right) < 0
  }

  /// Negative, zero or positive as `left` comes before, is, or comes after `right`.
  package static func compare(_ left: [UInt8], _ right: [UInt8]) -> Int {
    left.withUnsafeBytes { left in right.withUnsafeBytes { compare(left, $0) } }
  }

  static func compare(shared left: SharedBytes, _ right: SharedBytes) -> Int {
    left.withUnsafeBytes { left in right.withUnsafeBytes { compare(left, $0) } }
  }

  static func compare(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
    guard let leftBase = left.baseAddress, let rightBase = right.baseAddress else {
      return left.count - right.count
    }
    let order = memcmp(leftBase, rightBase, min(left.count, right.count))
    return order == 0 ? left.count - right.count : Int(order)
  }

  /// The first key after `key`.
  package static func successor(of key: [UInt8]) -> [UInt8] {
    key + [0]
  }
}
