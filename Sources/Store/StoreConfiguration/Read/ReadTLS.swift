/// How a kind of port uses TLS. A running cluster moves through these in order, one member at a time.
enum TLSMode: String, CaseIterable {
  case off
  /// It accepts both, and is reached without TLS.
  case optional
  /// It accepts both, and is reached with TLS.
  case preferred
  case required
}

/// The `[tls]` section and its three subsections.
struct TLSReader {
  private enum Port: String {
    case client, peer
  }

  private(set) var configuration = TLSConfiguration()
  private(set) var clientMode = TLSMode.off
  private(set) var peerMode = TLSMode.off
  /// As `tern certs create` writes it.
  private var directory: String?

  init(_ table: TableReader?, _ findings: inout Findings) {
    guard var table else { return }
    directory = table.directory("directory", &findings)
    let mode: TLSMode? = table.choice("mode", &findings)
    (configuration.client, clientMode) = settings(of: .client, in: &table, mode: mode, &findings)
    (configuration.peer, peerMode) = settings(of: .peer, in: &table, mode: mode, &findings)
    if ["directory", "client", "peer"].allSatisfy({ table.value($0) == nil }), mode != .off {
      findings.add(
        .missingKey, table.path(of: "directory"), "is missing, and no [tls.client] or [tls.peer] names files",
        "Create certificates with `tern certs create`, and add a line such as directory = \"certs\".")
    }
    let tools = tools(table.section("tools", &findings), &findings)
    if clientMode != .off { configuration.tools = tools }
    readProtocol(&table, &findings)
    table.reportUnknownKeys(&findings)
  }

  private func file(_ name: String) -> String? {
    directory.map { $0.hasSuffix("/") ? $0 + name : $0 + "/" + name }
  }

  private func settings(
    of port: Port, in parent: inout TableReader, mode common: TLSMode?, _ findings: inout Findings
  ) -> (TLSSettings?, TLSMode) {
    guard parent.value(port.rawValue) != nil || directory != nil else { return (nil, .off) }
    var table = parent.section(port.rawValue, &findings)
    let mode = table.choice("mode", &findings) ?? common ?? .required
    let stem = TLSConfiguration.namePlaceholder + (port == .peer ? "-peer" : "")
    var settings = TLSSettings(
      certificateFile: table.file("cert-file", &findings) ?? file(stem + ".crt") ?? "",
      keyFile: table.file("key-file", &findings) ?? file(stem + ".key") ?? "",
      caFile: table.file("ca-file", &findings) ?? file("ca.crt"))
    settings.requiresClientCertificate =
      table.boolean("client-cert-auth", &findings) ?? (settings.caFile != nil)
    settings.authenticatesCommonName = settings.requiresClientCertificate
    settings.revocationListFile = table.file("crl-file", &findings)
    if table.value("ca-file") == nil { settings.defaultRevocationListFile = file("ca.crl") }
    settings.allowedCommonNames = table.strings("allowed-common-names", &findings)
    settings.allowedHostnames = table.strings("allowed-hostnames", &findings)
    settings.isOptional = mode != .required
    if port == .peer {
      settings.checksClientAddress = table.boolean("check-address", &findings) ?? true
      settings.dialingCertificateFile = table.file("client-cert-file", &findings)
      settings.dialingKeyFile = table.file("client-key-file", &findings)
      table.requireTogether("client-cert-file", "client-key-file", &findings)
    }
    table.reportUnknownKeys(&findings)
    guard mode != .off else { return (nil, .off) }
    reportGaps(in: settings, &table, &findings)
    return (settings, mode)
  }

  private func reportGaps(in settings: TLSSettings, _ table: inout TableReader, _ findings: inout Findings) {
    // Without a CA of the cluster's own, every certificate of a public CA would be accepted.
    let needed = ["cert-file", "key-file"] + (settings.requiresClientCertificate ? ["ca-file"] : [])
    for key in needed where directory == nil && table.value(key) == nil {
      findings.add(
        .missingKey, table.path(of: key), "is missing",
        "Name the PEM file, or set directory in [tls] to what `tern certs create` has written.")
    }
    guard !settings.requiresClientCertificate else { return }
    for key in ["allowed-common-names", "allowed-hostnames"] where table.value(key) != nil {
      findings.add(
        .contradiction, table.path(of: key), "has no effect on clients that need no certificate",
        "Set ca-file and client-cert-auth = true, or remove the key.")
    }
  }

  private func tools(_ table: TableReader, _ findings: inout Findings) -> ClientTLSFiles {
    var table = table
    let files = ClientTLSFiles(
      caFile: table.file("ca-file", &findings) ?? configuration.client?.caFile,
      certificateFile: table.file("cert-file", &findings) ?? file("client.crt"),
      keyFile: table.file("key-file", &findings) ?? file("client.key"))
    table.requireTogether("cert-file", "key-file", &findings)
    table.reportUnknownKeys(&findings)
    return files
  }

  private mutating func readProtocol(_ table: inout TableReader, _ findings: inout Findings) {
    configuration.minimumVersion = table.choice("min-version", &findings) ?? .tls12
    configuration.maximumVersion = table.choice("max-version", &findings) ?? .tls13
    configuration.cipherSuites = table.strings("cipher-suites", &findings)
    guard configuration.minimumVersion == .tls13 else { return }
    if configuration.maximumVersion == .tls12 {
      findings.add(
        .contradiction, table.path(of: "max-version"), "is below min-version", "Remove one of the two keys.")
    } else if !configuration.cipherSuites.isEmpty {
      findings.add(
        .contradiction, table.path(of: "cipher-suites"),
        "applies only to TLS 1.2, which min-version excludes",
        "Remove one of the two keys.")
    }
  }
}
