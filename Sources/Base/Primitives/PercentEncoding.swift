/// Writes bytes as `%XX` (RFC 3986 §2.1). Each part of a URL has its own set of bytes that stay as they are.
package enum PercentEncoding {
  private static let digits = Array("0123456789ABCDEF".utf8)

  /// Letters, digits and `-._~`, which no part of a URL needs to encode.
  package static func isUnreserved(_ byte: UInt8) -> Bool {
    switch byte {
    case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F, 0x7E: true
    default: false
    }
  }

  /// The bytes that cannot break a request line.
  package static func isVisible(_ byte: UInt8) -> Bool { (0x21...0x7E).contains(byte) }

  package static func encode(_ bytes: some Sequence<UInt8>, keeping isKept: (UInt8) -> Bool = isUnreserved)
    -> String
  {
    var encoded: [UInt8] = []
    for byte in bytes {
      if isKept(byte) { encoded.append(byte) } else { encoded += escape(byte) }
    }
    return String(decoding: encoded, as: UTF8.self)
  }

  package static func escape(_ byte: UInt8) -> [UInt8] {
    [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
  }
}
