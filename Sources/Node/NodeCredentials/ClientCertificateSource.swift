internal import Glibc
internal import Host
package import KubeClient
internal import KubeObject
internal import PKI

/// Where a node's client certificate is kept, and with which credentials a new one is requested.
package struct ClientCertificateSource: Sendable {
  package static let fileName = "kubelet-client-current.pem"

  /// How the node reaches the API servers.
  package let config: KubeConfig
  /// The file that is written, or nil if the kubeconfig's credentials are used as they are.
  let file: String?

  /// With a bootstrap kubeconfig, creates the node's kubeconfig unless that has usable credentials. It then names
  /// a certificate file that may not exist yet, so every process of the node can start at once.
  package init(_ settings: NodeCredentials.Settings) throws {
    let exists = access(settings.kubeconfig, F_OK) == 0
    let present =
      exists || settings.bootstrapKubeconfig == nil ? try KubeConfig.load(path: settings.kubeconfig) : nil
    let now = Timestamp.now().seconds
    let pair = present?.identity.flatMap { try? KeyPair($0) }.flatMap { now < $0.leaf.notAfter ? $0 : nil }
    let isManaged = settings.rotatesClientCertificate || settings.bootstrapKubeconfig != nil
    if let present, let path = present.identity?.combinedFile {
      (config, file) = (present, isManaged ? path : nil)
    } else if let bootstrap = settings.bootstrapKubeconfig, pair == nil, present?.token == nil {
      let path = try Self.defaultFile(settings)
      (config, file) = (try KubeConfig.load(path: bootstrap).authenticating(with: path), path)
      if let slash = settings.kubeconfig.lastIndex(of: "/") {
        try Directories.create(String(settings.kubeconfig[..<slash]))
      }
      try SmallFile.replace(settings.kubeconfig, with: config.fileContents(user: "node"), mode: 0o600)
    } else if let present, settings.rotatesClientCertificate, present.identity != nil {
      // The kubeconfig is somebody else's, and stays. Its certificate is the first of the rotation.
      let path = try Self.defaultFile(settings)
      if let pair, !Self.continues(KeyPair.stored(at: path), pair) { try pair.store(at: path) }
      (config, file) = (present.authenticating(with: path), path)
    } else {
      (config, file) = (try present ?? KubeConfig.load(path: settings.kubeconfig), nil)
    }
  }

  /// Whether the stored certificate replaced the kubeconfig's, and not the other way round.
  private static func continues(_ stored: KeyPair?, _ first: KeyPair) -> Bool {
    stored.map { $0.leaf.subject == first.leaf.subject && $0.leaf.notBefore > first.leaf.notBefore } ?? false
  }

  private static func defaultFile(_ settings: NodeCredentials.Settings) throws -> String {
    try Directories.create(settings.certificateDirectory)
    return Directories.absolute(settings.certificateDirectory) + "/" + fileName
  }
}

extension KubeConfig {
  /// Returns the same cluster, with the certificate and key in this file as the only credentials.
  package func authenticating(with file: String) -> KubeConfig {
    var config = KubeConfig(
      server: servers[0], more: Array(servers.dropFirst()), trust: trust,
      identity: Identity(certificate: .file(file), key: .file(file)))
    config.serverName = serverName
    config.proxyURL = proxyURL
    config.origin = origin
    return config
  }
}
