internal import COpenSSL

/// The operating system's randomness, directly or by way of OpenSSL.
package enum SecureRandom {
  /// Ends the process where there is none: all that asks is a secret.
  package static func bytes(_ count: Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
      guard tern_random(buffer.baseAddress, count) == 1 else {
        fatalError("cannot get random bytes from the operating system")
      }
      initialized = count
    }
  }

  /// RFC 9562, version 4, in lower case.
  package static func uuid() -> String {
    var bytes = bytes(16)
    bytes[6] = bytes[6] & 0x0f | 0x40
    bytes[8] = bytes[8] & 0x3f | 0x80
    return String(unsafeUninitializedCapacity: 36) { text in
      text.initialize(repeating: UInt8(ascii: "-"))
      var at = 0
      for index in 0..<16 {
        if at == 8 || at == 13 || at == 18 || at == 23 { at += 1 }
        (text[at], text[at + 1]) = Hex.digits(of: bytes[index])
        at += 2
      }
      return at
    }
  }
}

package enum SHA256 {
  package static func hash(_ bytes: [UInt8]) -> [UInt8] {
    var digest = [UInt8](repeating: 0, count: 32)
    tern_sha256(bytes, bytes.count, &digest)
    return digest
  }

  package static func hmac(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
    var digest = [UInt8](repeating: 0, count: 32)
    _ = tern_hmac(256, key, key.count, bytes, bytes.count, &digest)
    return digest
  }
}

package enum Hex {
  package static func encode(_ bytes: some Sequence<UInt8>) -> String {
    var text: [UInt8] = []
    text.reserveCapacity(bytes.underestimatedCount * 2)
    for byte in bytes {
      let (high, low) = digits(of: byte)
      text.append(high)
      text.append(low)
    }
    return String(decoding: text, as: UTF8.self)
  }

  fileprivate static func digits(of byte: UInt8) -> (UInt8, UInt8) {
    let all: StaticString = "0123456789abcdef"
    return (all.utf8Start[Int(byte >> 4)], all.utf8Start[Int(byte & 15)])
  }
}

/// Compares two digests in a time that does not tell where they differ.
package func isEqualInConstantTime(_ left: [UInt8], _ right: [UInt8]) -> Bool {
  left.count == right.count && tern_equal(left, right, left.count) == 1
}
