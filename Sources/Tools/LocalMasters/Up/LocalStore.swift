import ClusterControl
import EtcdClient
import Host
import PKI
import StoreConfiguration
import StoreMonitor
import TLS

/// How `up` reaches the members that it runs: where they listen, and with the files of `[tls.tools]`.
struct LocalStore {
  /// Its endpoints are in the order of the configured members.
  let access: StoreAccess
  let metrics: [Endpoint: MetricsSource]

  init(_ configuration: ClusterConfiguration) throws(CommandFailure) {
    let endpoints = configuration.members.map { Endpoint($0.listenClientURLs[0]) }
    let files = configuration.tls.tools
    do {
      var access = StoreAccess(endpoints: endpoints)
      if let files, endpoints.contains(where: { $0.usesTLS == true }) {
        let paths = TLSFiles(certificate: files.certificateFile, key: files.keyFile, ca: files.caFile)
        access.tls = try ClientTLS(ClientTLS.Options(files: paths))
      }
      self.access = access
      let sources = try configuration.members.map { member in
        let usesTLS = (member.listenMetricsURLs + member.listenClientURLs).first?.usesTLS == true
        return MetricsSource(member.metrics, tls: usesTLS ? try Self.context(files) : nil)
      }
      metrics = Dictionary(zip(endpoints, sources)) { first, _ in first }
    } catch {
      throw CommandFailure("cannot read the files of [tls.tools]: \(error)", status: .configuration)
    }
  }

  private static func context(_ files: ClientTLSFiles?) throws -> TLSClientContext {
    try TLSClientContext(
      trust: files?.caFile.map { .caBundle(try Certificate.all(pem: SmallFile.read($0))) } ?? .system,
      chain: files?.certificateFile.map { try Certificate.all(pem: SmallFile.read($0)) } ?? [],
      key: files?.keyFile.map { try PrivateKey(pem: SmallFile.read($0)) })
  }
}
