extension KubeConfig {
  /// Where a configuration was loaded from, and the certificates that it had then.
  package struct Origin: Sendable {
    let paths: [String]
    /// It stays, also if the user makes another context the current one.
    let context: String
    let trust: Trust
    let identity: Identity?
  }

  /// Returns the configuration with the CA bundle and the client certificate that its kubeconfig has now, because a
  /// renewal rewrites a file that embeds them. What the program has replaced since loading it stays.
  func withCurrentCertificates() throws(KubeConfigError) -> KubeConfig {
    // A pipe can be read only once.
    guard let origin, origin.paths.allSatisfy(FileReading.isRegular) else { return self }
    var files = KubeConfigFiles()
    for path in origin.paths { try files.add(path) }
    let current = try files.config(context: origin.context)
    var config = self
    if trust == origin.trust, case .caBundle = trust, case .caBundle = current.trust {
      config.trust = current.trust
    }
    if identity != nil, identity == origin.identity { config.identity = current.identity ?? identity }
    return config
  }
}
