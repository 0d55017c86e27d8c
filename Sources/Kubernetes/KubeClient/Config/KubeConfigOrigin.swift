extension KubeConfig {
  /// What a configuration had when it was loaded, and the way to load it again.
  package struct Origin: Sendable {
    let paths: [String]
    let servers: [ServerAddress]
    let reload: @Sendable () throws(KubeConfigError) -> KubeConfig
    let trust: Trust
    let identity: Identity?

    /// `context` stays, also if the user makes another context the current one.
    init(of config: KubeConfig, paths: [String], context: String) {
      self.paths = paths
      (servers, trust, identity) = (config.servers, config.trust, config.identity)
      reload = { () throws(KubeConfigError) in
        // A pipe can be read only once.
        guard paths.allSatisfy(FileReading.isRegular) else { return config }
        var files = KubeConfigFiles()
        for path in paths { try files.add(path) }
        return try files.config(context: context)
      }
    }
  }

  /// False if the program has chosen other servers than the kubeconfig's, as with `--master`.
  var followsServers: Bool { servers == origin?.servers && servers.allSatisfy(\.isSecure) }

  /// Returns the configuration with the servers, the CA bundle and the client certificate that its kubeconfig has
  /// now. What the program has replaced since loading it stays, and credentials never move from HTTPS to HTTP.
  func reloaded() throws(KubeConfigError) -> KubeConfig {
    guard let origin else { return self }
    let current = try origin.reload()
    var config = self
    // A component that moved to another cluster would act there on what it has cached of this one.
    let isSameCluster = current.trust == origin.trust || current.servers.contains(where: servers.contains)
    if followsServers, isSameCluster, current.servers.allSatisfy(\.isSecure) {
      config.servers = current.servers
    }
    if trust == origin.trust, case .caBundle = trust, case .caBundle = current.trust {
      config.trust = current.trust
    }
    if identity != nil, identity == origin.identity { config.identity = current.identity ?? identity }
    return config
  }
}
