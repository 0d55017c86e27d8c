import Host
import Logging
import Member
import StoreConfiguration
import TLS

/// The TLS contexts of one member. They reload their files by themselves.
struct MemberTLS: Sendable {
  /// For client and metrics URLs.
  private(set) var client: ServerTLS?
  /// For an address that is listed with both `http` and `https`.
  private(set) var clientOrPlain: ServerTLS?
  private(set) var peer: PeerTLS?

  init(_ cluster: ClusterConfiguration, of member: MemberConfiguration, logger: Logger)
    throws(CommandFailure)
  {
    let tls = cluster.tls.resolved(for: member.name)
    let protocols = TLSProtocols(
      minimum: tls.minimumVersion == .tls13 ? .v13 : .v12,
      maximum: tls.maximumVersion == .tls12 ? .v12 : .v13,
      cipherSuites: tls.cipherSuites)
    var logger = logger
    do {
      if let settings = tls.client {
        logger[metadataKey: "listener"] = "client"
        var options = try Self.options(settings, protocols, member.clientURLs)
        client = try ServerTLS(options, logger: logger)
        if [member.listenClientURLs, member.listenMetricsURLs].contains(where: { !$0.sharedAddresses.isEmpty }
        ) {
          options.acceptsPlain = true
          clientOrPlain = try ServerTLS(options, logger: logger)
        }
      }
      if let settings = tls.peer {
        logger[metadataKey: "listener"] = "peer"
        var accepting = try Self.options(settings, protocols, member.peerURLs)
        // These handshakes run on the consensus loop.
        accepting.maxHandshakesPerSecond = 100
        // One CA issues all certificates of `tern certs`, and that of a user must not open the peer port.
        accepting.requiresServerUsage = !cluster.isOnlyInitial && settings.dialingCertificateFile == nil
        var dialing = ClientTLS.Options(files: accepting.files)
        dialing.files.certificate = settings.dialingCertificateFile ?? accepting.files.certificate
        dialing.files.key = settings.dialingKeyFile ?? accepting.files.key
        dialing.protocols = protocols
        dialing.allowed = accepting.allowed
        dialing.verifiesServer = settings.selfSigned == nil || settings.caFile != nil
        peer = PeerTLS(
          server: try ServerTLS(accepting, logger: logger), client: try ClientTLS(dialing, logger: logger))
      }
    } catch {
      throw CommandFailure("cannot set up TLS: \(error)", status: .configuration)
    }
  }

  private static func options(
    _ settings: TLSSettings, _ protocols: TLSProtocols, _ urls: [MemberURL]
  ) throws -> ServerTLS.Options {
    var files = TLSFiles(certificate: settings.certificateFile, key: settings.keyFile)
    if let selfSigned = settings.selfSigned {
      let hosts = urls.filter { !$0.address.isSocket }.map(\.address.host)
      files = try TLSFiles.selfSigned(in: selfSigned.directory, hosts: hosts, years: selfSigned.years)
    }
    files.ca = settings.caFile
    files.crl = settings.revocationListFile ?? settings.defaultRevocationListFile
    files.crlMayBeMissing = settings.revocationListFile == nil
    var options = ServerTLS.Options(files: files)
    options.protocols = protocols
    options.clientCertificates = settings.requiresClientCertificate ? .required : .ignored
    options.allowed = AllowedNames(
      commonNames: settings.allowedCommonNames, hostnames: settings.allowedHostnames)
    options.checksAddress = settings.checksClientAddress && settings.requiresClientCertificate
    options.acceptsPlain = settings.isOptional
    return options
  }
}

extension [MemberURL] {
  /// The addresses that are listed both with TLS and without.
  var sharedAddresses: [Address] { filter { $0.usesTLS && contains(MemberURL($0.address)) }.map(\.address) }
}
