internal import Certificates
internal import Host
package import KubeClient
package import KubeObject
package import Logging
package import MetricTypes
package import NIOCore
internal import PKI
package import TLS
internal import Timing

/// A kubelet's client and serving certificates: bootstrapped, rotated and reloaded without a restart.
///
/// Creating it needs no API server. Until a requested serving certificate is issued, a self-signed one is served.
package struct NodeCredentials: Sendable {
  package enum Serving: Sendable, Equatable {
    /// Reloaded when they change.
    case files(certificate: String, key: String)
    /// From the signer `kubernetes.io/kubelet-serving`.
    case requested
    case selfSigned
  }

  package struct Settings: Sendable {
    package var nodeName: String
    package var kubeconfig: String
    /// With the node's name, what the serving certificate is for.
    package var addresses: [IPAddress] = []
    /// Its credentials request a client certificate while the node has no valid one.
    package var bootstrapKubeconfig: String?
    package var certificateDirectory = "/var/lib/kubelet/pki"
    package var rotatesClientCertificate = false
    package var serving = Serving.selfSigned
    /// With it, the TLS handshake asks clients for a certificate.
    package var clientCAFile: String?
    package var protocols = TLSProtocols()

    package init(nodeName: String, kubeconfig: String) {
      self.nodeName = nodeName
      self.kubeconfig = kubeconfig
    }
  }

  /// In the certificate directory, the serving certificate that the cluster has issued, with its key.
  package static let servingFileName = "kubelet-server-current.pem"

  static let rule = RenewalRule.after70To90Percent
  /// Files and the wall clock, which may jump, are looked at this often.
  private static let checkPeriod: Int64 = 10

  private let settings: Settings
  private let source: ClientCertificateSource
  private let tls: TLSServerContext
  private let initialServingPair: KeyPair
  private let group: any EventLoopGroup
  private let logger: Logger
  private let failedOrders = (client: Counter(), server: Counter())
  private let expiries = (client: CertificateExpiry(), server: CertificateExpiry())

  package init(_ settings: Settings, group: any EventLoopGroup, logger: Logger) throws {
    self.settings = settings
    self.group = group
    self.logger = logger
    source = try ClientCertificateSource(settings)
    let pair = try settings.servingPair(now: Timestamp.now().seconds)
    let clientCAs = try settings.clientCAFile.map(Self.readCAs)
    initialServingPair = pair
    tls = try TLSServerContext(
      chain: pair.chain, key: pair.key, clientCAs: clientCAs,
      protocols: settings.protocols == TLSProtocols() ? nil : settings.protocols)
  }

  /// A client that is made of it fails its requests until the first certificate is issued, and follows rotations.
  package func clientConfig() -> KubeConfig { source.config }

  package func servingContext() -> TLSServerContext { tls }

  /// The series of upstream's certificate managers.
  package func writeMetrics(into text: inout MetricText) {
    func writeLifetime(_ role: String, _ expiry: Int64?) {
      guard let expiry else { return }
      let name = "kubelet_certificate_manager_\(role)_ttl_seconds"
      text.family(name, .gauge, "Time until the \(role) certificate expires. Negative once it has.")
      text.sample(name, "", Double(expiry - Timestamp.now().seconds))
    }
    func writeErrors(_ role: String, _ name: String, _ errors: Counter) {
      text.family(name, .counter, "Requests for a \(role) certificate that have failed.")
      text.sample(name, "", Double(errors.current))
    }
    if let file = source.file {
      writeErrors("client", "kubelet_certificate_manager_client_expiration_renew_errors", failedOrders.client)
      writeLifetime("client", expiries.client.time(certificate: file, key: file))
    } else {
      writeLifetime("client", expiries.client.time(kubeconfig: settings.kubeconfig))
    }
    switch settings.serving {
    case .requested:
      writeErrors("server", "kubelet_server_expiration_renew_errors", failedOrders.server)
      let file = settings.requestedFile
      writeLifetime("server", expiries.server.time(certificate: file, key: file))
    case .files(let certificate, let key):
      writeLifetime("server", expiries.server.time(certificate: certificate, key: key))
    case .selfSigned: break
    }
  }

  /// Keeps both certificates valid until the task is cancelled. Where a cloud decides on the Node's addresses,
  /// `addresses` returns those that a requested certificate needs now, or none while they are unknown.
  package func run(addresses: (@Sendable () async -> [IPAddress])? = nil) async {
    await withDiscardingTaskGroup { tasks in
      tasks.addTask { await keepClientCertificate() }
      tasks.addTask { await keepServingCertificate(addresses) }
      tasks.addTask { await followClientCAs() }
    }
  }

  private static func readCAs(_ path: String) throws -> [Certificate] {
    let pem = try SmallFile.read(path)
    do { return try Certificate.all(pem: pem) } catch { throw NodeCredentialsError("\(path): \(error)") }
  }

  /// The handshake names these CAs, and Go's clients send no certificate of another.
  private func followClientCAs() async {
    guard let path = settings.clientCAFile else { return }
    var named: [[UInt8]] = []
    await repeating("reload the client CAs") {
      let cas = try Self.readCAs(path)
      if cas.map(\.der) != named { try tls.reload(clientCAs: cas) }
      named = cas.map(\.der)
      return Self.checkPeriod
    }
  }

  private func keepClientCertificate() async {
    guard let file = source.file else { return }
    let order = CertificateOrder.client(nodeName: settings.nodeName)
    await repeating("get a client certificate") {
      let now = Timestamp.now().seconds
      var config = source.config
      if let leaf = KeyPair.stored(at: file)?.leaf, order.isSatisfied(by: leaf, now: now) {
        let due = settings.rotatesClientCertificate ? Self.rule.renewalTime(of: leaf) : leaf.notAfter
        guard now >= due else { return due - now }
      } else if let bootstrap = settings.bootstrapKubeconfig {
        config = try KubeConfig.load(path: bootstrap)
      } else {
        throw NodeCredentialsError(
          "\(file) holds no valid certificate for \(order.spec.subject.commonName). Join the node again with a new "
            + "token, or give --bootstrap-kubeconfig")
      }
      try await place(order, as: config, storingAt: file, failures: failedOrders.client)
      return Self.checkPeriod
    }
  }

  private func keepServingCertificate(_ addresses: (@Sendable () async -> [IPAddress])?) async {
    var served = initialServingPair.leaf.der
    func serve(_ pair: KeyPair) throws {
      guard pair.leaf.der != served else { return }
      try tls.reload(chain: pair.chain, key: pair.key)
      served = pair.leaf.der
      logger.info("serving a new certificate")
    }
    await repeating("get a serving certificate") {
      let now = Timestamp.now().seconds
      var settings = settings
      try serve(settings.servingPair(now: now))
      guard settings.serving == .requested else { return Self.checkPeriod }
      if let addresses {
        settings.addresses = await addresses()
        if settings.addresses.isEmpty { return 1 }
      }
      if let leaf = settings.requestedPair(now: now)?.leaf, now < Self.rule.renewalTime(of: leaf) {
        return Self.rule.renewalTime(of: leaf) - now
      }
      // The client certificate comes first, and its absence is reported there.
      if let file = source.file, KeyPair.stored(at: file) == nil { return 1 }
      try serve(
        await place(
          settings.servingOrder, as: source.config, storingAt: settings.requestedFile,
          failures: failedOrders.server))
      return Self.checkPeriod
    }
  }

  @discardableResult
  private func place(
    _ order: CertificateOrder, as config: KubeConfig, storingAt file: String, failures: Counter
  ) async throws
    -> KeyPair
  {
    var isStored = false
    defer { if !isStored { failures.add() } }
    var client = try KubeClient(config, group: group)
    defer { client.close() }
    client.userAgent = "kubelet"
    client.timeout = .seconds(10)
    let pair = try await order.place(with: client, logger: logger)
    try pair.store(at: file)
    isStored = true
    logger.info(
      "stored a new certificate in \(file), valid until \(Timestamp(seconds: pair.leaf.notAfter).text)")
    return pair
  }

  /// Runs `step` until the task is cancelled. It returns the seconds until it has more to do.
  private func repeating(_ purpose: String, _ step: () async throws -> Int64) async {
    var backOff = Duration.zero
    while !Task.isCancelled {
      do {
        let seconds = try await step()
        backOff = .zero
        try await Task.sleep(for: .seconds(min(seconds, Self.checkPeriod)))
      } catch {
        guard !Task.isCancelled else { return }
        // A failure without a server leaves no request behind, so it can be repeated sooner.
        let maximum: Duration = (error as? APIStatus)?.isUnreachable == true ? .seconds(5) : .seconds(300)
        backOff = Backoff(initial: .milliseconds(500), maximum: maximum).delay(after: backOff)
        logger.warning("cannot \(purpose): \(error.explanation)")
        try? await Task.sleep(for: backOff)
      }
    }
  }
}
