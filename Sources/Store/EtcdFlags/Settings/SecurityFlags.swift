import StoreConfiguration

extension FlagValues {
  /// The flags of one kind of port.
  private struct Port {
    let kind: String
    let listen, certificate, key, ca, requiresCertificate, crl, commonNames, hostnames, selfSigned: Flag

    static let client = Port(
      kind: "client", listen: .listenClientURLs, certificate: .certFile, key: .keyFile, ca: .trustedCAFile,
      requiresCertificate: .clientCertAuth, crl: .clientCRLFile, commonNames: .clientCertAllowedCN,
      hostnames: .clientCertAllowedHostname, selfSigned: .autoTLS)
    static let peer = Port(
      kind: "peer", listen: .listenPeerURLs, certificate: .peerCertFile, key: .peerKeyFile,
      ca: .peerTrustedCAFile,
      requiresCertificate: .peerClientCertAuth, crl: .peerCRLFile, commonNames: .peerCertAllowedCN,
      hostnames: .peerCertAllowedHostname, selfSigned: .peerAutoTLS)
  }

  mutating func tls(of member: MemberConfiguration, dataDirectory: String) throws(EtcdFlagError)
    -> TLSConfiguration
  {
    var tls = TLSConfiguration()
    let metrics = member.listenMetricsURLs.filter(\.usesTLS)
    tls.client = try settings(.client, urls: member.listenClientURLs + metrics, dataDirectory)
    tls.peer = try settings(.peer, urls: member.listenPeerURLs, dataDirectory)
    try requireTogether(.peerClientCertFile, .peerClientKeyFile)
    tls.peer?.dialingCertificateFile = text(.peerClientCertFile)
    tls.peer?.dialingKeyFile = text(.peerClientKeyFile)
    tls.peer?.checksClientAddress = boolean(.peerSkipClientSANVerification) != true
    let versions: KeyValuePairs<String, TLSConfiguration.Version> = ["TLS1.2": .tls12, "TLS1.3": .tls13]
    tls.minimumVersion = try choice(.tlsMinVersion, versions) ?? .tls12
    tls.maximumVersion = try choice(.tlsMaxVersion, versions) ?? .tls13
    tls.cipherSuites = list(.cipherSuites)
    if tls.minimumVersion == .tls13, tls.maximumVersion == .tls12 {
      throw error(.tlsMaxVersion, "is below \(origin(of: .tlsMinVersion)). Remove one of the two.")
    }
    if tls.minimumVersion == .tls13, !tls.cipherSuites.isEmpty {
      throw error(.cipherSuites, "applies only to TLS 1.2, which \(origin(of: .tlsMinVersion)) excludes.")
    }
    return tls
  }

  private mutating func settings(
    _ port: Port, urls: [MemberURL], _ dataDirectory: String
  ) throws(EtcdFlagError) -> TLSSettings? {
    try requireTogether(port.certificate, port.key)
    let requires = boolean(port.requiresCertificate) == true || text(port.ca) != nil
    let plain = urls.filter { !$0.usesTLS }.map(\.description)
    let restrictions = [port.crl, port.commonNames, port.hostnames].filter { text($0) != nil }
    if !plain.isEmpty, requires || text(port.certificate) != nil || !restrictions.isEmpty {
      warnings.append(
        "as with etcd, the \(port.kind) TLS flags do not protect \(plain.joined(separator: ", "))")
    }
    var settings = TLSSettings(
      certificateFile: text(port.certificate) ?? "", keyFile: text(port.key) ?? "", caFile: text(port.ca))
    if settings.certificateFile.isEmpty {
      guard boolean(port.selfSigned) == true else {
        guard let url = urls.first(where: \.usesTLS) else { return nil }
        throw error(
          port.certificate, "is missing, and is needed for \(url). Give it, or --\(port.selfSigned.rawValue)."
        )
      }
      let years = min(max(integer(.selfSignedCertValidity) ?? 1, 1), 100)
      settings.selfSigned = .init(directory: "\(dataDirectory)/fixtures/\(port.kind)", years: years)
    }
    settings.requiresClientCertificate = requires
    settings.authenticatesCommonName = boolean(port.requiresCertificate) == true
    settings.revocationListFile = text(port.crl)
    settings.allowedCommonNames = list(port.commonNames)
    settings.allowedHostnames = list(port.hostnames)
    if requires, settings.caFile == nil {
      warnings.append(
        "without --\(port.ca.rawValue), a certificate of any CA that this machine trusts is accepted")
    }
    if let flag = restrictions.first, !requires {
      throw error(
        flag, "would restrict nobody, because no certificate is required. Add --\(port.ca.rawValue).")
    }
    return settings
  }

  private func requireTogether(_ one: Flag, _ other: Flag) throws(EtcdFlagError) {
    for (given, missing) in [(one, other), (other, one)] where text(given) != nil && text(missing) == nil {
      throw error(missing, "is missing, and \(origin(of: given)) needs it.")
    }
  }

  mutating func auth() throws(EtcdFlagError) -> AuthConfiguration {
    var auth = AuthConfiguration()
    if let cost = clamped(.bcryptCost, to: 0...31), cost >= 4 { auth.bcryptCost = cost }
    let parts = list(.authToken)
    if parts.isEmpty || parts[0] == "simple" {
      if let seconds = clamped(.authTokenTTL, to: 0...(365 * 86400)), seconds > 0 {
        auth.tokenTTL = .seconds(seconds)
      }
      return auth
    }
    let form = "Write simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m."
    var options: [String: String] = [:]
    for part in parts.dropFirst() {
      guard let pair = Self.pair(part), ["sign-method", "priv-key", "pub-key", "ttl"].contains(pair.key),
        options.updateValue(pair.value, forKey: pair.key) == nil
      else { throw error(.authToken, "has an unknown or repeated option. \(form)") }
    }
    options = options.filter { !$0.value.isEmpty }
    guard parts[0] == "jwt",
      let method = AuthConfiguration.JWT.Method(rawValue: options["sign-method"] ?? ""),
      options["priv-key"] != nil || options["pub-key"] != nil,
      let ttl = FlagKind.duration(options["ttl"] ?? "5m"), ttl > .zero
    else { throw error(.authToken, "is not valid. \(form)") }
    auth.token = .jwt(
      .init(method: method, privateKeyFile: options["priv-key"], publicKeyFile: options["pub-key"]))
    auth.tokenTTL = ttl
    return auth
  }
}
