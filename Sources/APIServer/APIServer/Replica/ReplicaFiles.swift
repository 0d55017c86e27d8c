internal import KubeAccess
internal import PKI

/// What a replica's options name, read.
struct ReplicaFiles: Sendable {
  struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  let chain: [Certificate]
  let key: PrivateKey
  let clientAuthorities: [Certificate]
  /// PEM.
  let clientAuthorityText: String
  let signingKey: PrivateKey
  let accountKeys: [PublicKey]
  let tokens: String
  let kubeletIdentity: (chain: [Certificate], key: PrivateKey)?
  let kubeletAuthorities: [Certificate]?

  init(_ options: ReplicaOptions) throws {
    chain = try Certificate.all(pem: try Self.read(options.certificateFile))
    key = try PrivateKey(pem: try Self.read(options.keyFile))
    let authorities = options.clientAuthorityFile.isEmpty ? [] : try Self.read(options.clientAuthorityFile)
    clientAuthorities = try Certificate.all(pem: authorities)
    clientAuthorityText = String(decoding: authorities, as: UTF8.self)
    signingKey =
      options.accountSigningKeyFile.isEmpty
      ? try PrivateKey.generateP256() : try PrivateKey(pem: try Self.read(options.accountSigningKeyFile))
    var keys = [signingKey.publicKey]
    for file in options.accountKeyFiles {
      let pem = try Self.read(file)
      if let key = try? PrivateKey(pem: pem) {
        keys.append(key.publicKey)
      } else {
        keys += try PublicKey.all(pem: pem)
      }
    }
    accountKeys = keys
    tokens =
      options.tokenFile.isEmpty ? "" : String(decoding: try Self.read(options.tokenFile), as: UTF8.self)
    kubeletIdentity =
      options.kubeletCertificateFile.isEmpty
      ? nil
      : (
        try Certificate.all(pem: try Self.read(options.kubeletCertificateFile)),
        try PrivateKey(pem: try Self.read(options.kubeletKeyFile))
      )
    kubeletAuthorities =
      options.kubeletAuthorityFile.isEmpty
      ? nil : try Certificate.all(pem: try Self.read(options.kubeletAuthorityFile))
  }

  private static func read(_ file: String) throws -> [UInt8] {
    guard let bytes = Files.read(file) else { throw Failure(description: "\(file) can't be read") }
    return bytes
  }
}
