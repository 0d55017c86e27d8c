internal import PKI
package import TLS

/// The certificates and the key that a client's connections are made with, as bytes, so that a change of
/// their files is seen.
package struct TLSMaterial: Sendable, Equatable {
  private var caBundle: [UInt8]?
  private var certificate: [UInt8]?
  private var key: [UInt8]?
  /// The file of a client certificate that has not been issued yet.
  private(set) var awaitedFile: String?

  package init(_ config: KubeConfig) throws(KubeConfigError) {
    if case .caBundle(let material) = config.trust { caBundle = try material.read() }
    if let path = config.identity?.combinedFile {
      guard FileReading.exists(path) else {
        awaitedFile = path
        return
      }
      // One read, because a rotation replaces both.
      certificate = try FileReading.bytes(path)
      key = certificate
    } else if let identity = config.identity {
      certificate = try identity.certificate.read()
      key = try identity.key.read()
    }
  }

  package func context(_ config: KubeConfig) throws(KubeConfigError) -> TLSClientContext {
    let trust: TLSClientContext.Trust
    switch config.trust {
    case .system: trust = .system
    case .anyone: trust = .anyone
    case .caBundle:
      let found = try Self.pki("the CA bundle") { () throws(PKIError) in
        try Certificate.bundle(pem: caBundle ?? [])
      }
      guard !found.isEmpty else {
        throw KubeConfigError("the CA bundle contains no certificates")
      }
      trust = .caBundle(found)
    }
    var chain: [Certificate] = []
    var own: PrivateKey?
    if let certificate, let key {
      chain = try Self.pki("the client certificate") { () throws(PKIError) in
        try Certificate.all(pem: certificate)
      }
      own = try Self.pki("the client key") { () throws(PKIError) in try PrivateKey(pem: key) }
    }
    do throws(TLSError) {
      return try TLSClientContext(trust: trust, chain: chain, key: own, serverName: config.serverName)
    } catch {
      throw KubeConfigError("\(error)")
    }
  }

  private static func pki<Value>(
    _ what: String, _ body: () throws(PKIError) -> Value
  ) throws(KubeConfigError) -> Value {
    do throws(PKIError) {
      return try body()
    } catch {
      throw KubeConfigError("failed to load \(what): \(error)")
    }
  }
}
