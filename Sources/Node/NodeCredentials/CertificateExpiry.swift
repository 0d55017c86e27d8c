internal import Host
internal import KubeClient
internal import PKI
internal import Synchronization

/// Tells when one of the node's certificates expires, in seconds since 1970. The result is nil if its files hold no
/// key pair.
///
/// The files are read each time, since on a machine of `tern init` another process renews them. Parsing them costs far
/// more, and is repeated only when their content has changed.
final class CertificateExpiry: Sendable {
  /// Each lock keeps some content together with what it was parsed to.
  private let lastKubeconfig = Mutex<(content: [UInt8], identity: KubeConfig.Identity?)?>(nil)
  private let lastPair = Mutex<(content: KubeConfig.Identity, notAfter: Int64?)?>(nil)

  func time(certificate: String, key: String) -> Int64? {
    time(of: .init(certificate: .file(certificate), key: .file(key)))
  }

  func time(kubeconfig path: String) -> Int64? {
    guard let content = try? SmallFile.read(path) else { return nil }
    let identity = lastKubeconfig.withLock { last in
      if last?.content != content { last = (try? KubeConfig.load(path: path)).map { (content, $0.identity) } }
      return last?.identity
    }
    return identity.flatMap(time(of:))
  }

  private func time(of identity: KubeConfig.Identity) -> Int64? {
    guard let certificate = try? identity.certificate.read(),
      let key = identity.key == identity.certificate ? certificate : try? identity.key.read()
    else { return nil }
    let content = KubeConfig.Identity(certificate: .bytes(certificate), key: .bytes(key))
    return lastPair.withLock { last in
      if last?.content != content { last = (content, (try? KeyPair(content))?.leaf.notAfter) }
      return last?.notAfter
    }
  }
}
