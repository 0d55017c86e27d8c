package import Host
package import PKI

/// Reads the certificates and keys that flags name. A failure names the flag.
package enum CredentialFile {
  /// Never empty.
  package static func certificates(_ path: String, flag: String) throws(CommandFailure) -> [Certificate] {
    let certificates = try read(path, flag) { try Certificate.all(pem: $0) }
    guard !certificates.isEmpty else {
      throw CommandFailure("\(flag): \(path) contains no certificate in PEM")
    }
    return certificates
  }

  package static func key(_ path: String, flag: String, of certificate: Certificate? = nil)
    throws(CommandFailure)
    -> PrivateKey
  {
    let key = try read(path, flag) { try PrivateKey(pem: $0) }
    guard certificate?.matches(key: key) ?? true else {
      throw CommandFailure("\(flag): the key in \(path) does not belong to the certificate")
    }
    return key
  }

  /// The text of a file that holds at least one certificate.
  package static func bundle(_ path: String, flag: String) throws(CommandFailure) -> String {
    _ = try certificates(path, flag: flag)
    return try read(path, flag) { String(decoding: $0, as: UTF8.self) }
  }

  private static func read<Value>(
    _ path: String, _ flag: String, _ parse: ([UInt8]) throws -> Value
  ) throws(CommandFailure) -> Value {
    let bytes: [UInt8]
    do { bytes = try SmallFile.read(path) } catch { throw CommandFailure("\(flag): \(error)") }
    do { return try parse(bytes) } catch { throw CommandFailure("\(flag): \(path): \(error)") }
  }
}
