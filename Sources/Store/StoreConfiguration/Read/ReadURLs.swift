extension TableReader {
  /// An address as it is written, which may leave the scheme to the `[tls]` section.
  private struct Written {
    var address: Address
    var usesTLS: Bool?
  }

  /// Reads `client` or `peer`, and its `advertise-` key. A placeholder stands in for what has been reported.
  mutating func urls(
    _ key: String, mode: TLSMode, _ findings: inout Findings
  ) -> (listen: [MemberURL], advertised: [MemberURL]) {
    let listen = written(key, isRequired: true, mode: mode, section: key, &findings)
    let advertised = written("advertise-" + key, isRequired: false, mode: mode, section: key, &findings)
    // An `http://` from before the [tls] section must not silently keep the port plain.
    for (name, list) in [(key, listen), ("advertise-" + key, advertised)]
    where (mode == .preferred || mode == .required) && list.first?.usesTLS == false {
      findings.add(
        .contradiction, path(of: name), "starts with http://, but the TLS mode is \"\(mode)\"",
        "Remove the scheme, or write https://.")
    }
    let listenURLs = listen.map {
      MemberURL($0.address, usesTLS: mode == .optional || ($0.usesTLS ?? (mode != .off)))
    }
    let reached = advertised.isEmpty && mode == .optional ? listen : advertised
    return (
      listenURLs.isEmpty ? [MemberURL(Address(host: "", port: 0))] : listenURLs,
      reached.map { MemberURL($0.address, usesTLS: $0.usesTLS ?? (mode == .preferred || mode == .required)) }
    )
  }

  /// These use TLS only if they say so, because probes have no certificate.
  mutating func metricsURLs(clientMode: TLSMode, _ findings: inout Findings) -> [MemberURL] {
    written("metrics", isRequired: true, mode: clientMode, section: "client", &findings).map {
      MemberURL($0.address, usesTLS: $0.usesTLS ?? false)
    }
  }

  private mutating func written(
    _ key: String, isRequired: Bool, mode: TLSMode, section: String, _ findings: inout Findings
  ) -> [Written] {
    if isRequired, value(key) == nil {
      findings.add(
        .missingKey, path(of: key), "is missing", "Add a line such as \(exampleLine(forAddress: key)).")
    }
    return strings(key, &findings).compactMap { text in
      guard let address = address(text, at: key, &findings) else { return nil }
      let usesTLS = MemberURL.schemeUsesTLS(text)
      if usesTLS == true, mode == .off {
        findings.add(
          .contradiction, path(of: key), "starts with https://, but TLS is off for \(section) ports",
          "Add a [tls] section as in cluster.conf.example, or write the address as host:port.")
      }
      return Written(address: address, usesTLS: usesTLS)
    }
  }
}
