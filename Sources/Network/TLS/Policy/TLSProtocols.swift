internal import COpenSSL

/// The TLS versions and cipher suites that one side accepts.
package struct TLSProtocols: Hashable, Sendable {
  /// The raw values are those on the wire.
  package enum Version: Int32, Sendable {
    case v12 = 0x0303
    case v13 = 0x0304
  }

  package var minimum: Version
  package var maximum: Version?
  /// IANA names, as etcd takes them. They restrict TLS 1.2 only. If empty, all suites with forward secrecy and
  /// authenticated encryption are accepted.
  package var cipherSuites: [String]

  package init(minimum: Version = .v12, maximum: Version? = nil, cipherSuites: [String] = []) {
    self.minimum = minimum
    self.maximum = maximum
    self.cipherSuites = cipherSuites
  }

  func apply(to context: TLSContextHandle) throws(TLSError) {
    let ciphers = try cipherSuites.map(Self.openSSLName).compactMap { $0 }
    // A list without any suite of TLS 1.2 leaves only TLS 1.3.
    let lowest = ciphers.isEmpty && !cipherSuites.isEmpty ? .v13 : minimum
    guard lowest.rawValue <= (maximum ?? .v13).rawValue else {
      throw TLSError("no TLS version is left; check the minimum and maximum version and the cipher suites")
    }
    let list =
      ciphers.isEmpty ? "ECDHE+AES128+AESGCM:ECDHE+AESGCM:ECDHE+CHACHA20" : ciphers.joined(separator: ":")
    guard tern_tls_restrict(context.pointer, lowest.rawValue, maximum?.rawValue ?? 0, list) == 1 else {
      throw TLSError("OpenSSL supports none of the cipher suites \(cipherSuites.joined(separator: ", "))")
    }
  }

  /// Returns nil for the suites of TLS 1.3, and for broken ones that Go knows and OpenSSL leaves out.
  private static func openSSLName(of suite: String) throws(TLSError) -> String? {
    guard !suite.contains("_RC4_"), !suite.contains("_3DES_") else { return nil }
    // Go also accepts these names without their hash.
    let standard = suite.hasSuffix("_CHACHA20_POLY1305") ? suite + "_SHA256" : suite
    guard let name = tern_tls_cipher_name(standard), !suite.contains("_NULL_"), !suite.contains("_anon_")
    else {
      throw TLSError("unknown cipher suite \(suite); use names like TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256")
    }
    return suite.contains("_WITH_") ? String(cString: name) : nil
  }
}
