internal import KubeAccess
internal import PKI

/// The keys, certificates and tokens that the server's options name, loaded from their files.
struct ServerCredentials: Sendable {
  struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  let chain: [Certificate]
  let key: PrivateKey
  let clientCAs: [Certificate]
  /// PEM.
  let clientCABundle: String
  let signingKey: PrivateKey
  let accountKeys: [PublicKey]
  let tokens: String
  let kubeletIdentity: (chain: [Certificate], key: PrivateKey)?
  let kubeletCAs: [Certificate]?

  init(_ options: APIServerOptions) throws {
    chain = try Certificate.all(pem: try Self.read(options.certificateFile))
    key = try PrivateKey(pem: try Self.read(options.keyFile))
    let caBundle = options.clientCAFile.isEmpty ? [] : try Self.read(options.clientCAFile)
    clientCAs = try Certificate.all(pem: caBundle)
    clientCABundle = String(decoding: caBundle, as: UTF8.self)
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
    kubeletCAs =
      options.kubeletCAFile.isEmpty
      ? nil : try Certificate.all(pem: try Self.read(options.kubeletCAFile))
  }

  private static func read(_ file: String) throws -> [UInt8] {
    guard let bytes = Files.read(file) else {
      throw Failure(description: "cannot read \(file): check that it exists and is readable")
    }
    return bytes
  }
}
