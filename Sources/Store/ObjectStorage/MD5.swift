internal import COpenSSL

/// Only for the header Content-MD5, on whose strength nothing rests.
enum MD5 {
  /// Returns nil if OpenSSL is configured without MD5.
  static func hash(_ bytes: [UInt8]) -> [UInt8]? {
    var digest = [UInt8](repeating: 0, count: 16)
    return tern_md5(bytes, bytes.count, &digest) == 1 ? digest : nil
  }
}
