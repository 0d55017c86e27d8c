internal import APICredentials
internal import Aggregation
internal import Forwarding
internal import Host
internal import KubeAccess
internal import KubeObject
internal import Logging
internal import PKI
internal import Synchronization
internal import TLS

/// Keeps a running server's credentials current: it renews those of `--cert-dir`, reloads files that have
/// changed into the components that use them, and warns of certificates that it cannot renew.
final class CredentialsController: Sendable {
  private let options: APIServerOptions
  private let components: ServerComponents
  private let tls: TLSServerContext
  private let logger: Logger
  private let latest: Mutex<ServerCredentials>

  private static let pollInterval = Duration.seconds(1)
  /// Seconds after which a warning that still holds is logged again.
  private static let warningInterval: Int64 = 3600

  init(
    _ credentials: ServerCredentials, options: APIServerOptions, components: ServerComponents,
    tls: TLSServerContext, logger: Logger
  ) {
    latest = Mutex(credentials)
    self.options = options
    self.components = components
    self.tls = tls
    self.logger = logger
  }

  var current: ServerCredentials { latest.withLock { $0 } }

  /// Runs until the task is cancelled.
  func run() async {
    var warned: [String: Int64] = [:]
    var polls = 0
    // A renewal reads and verifies every certificate, and those of a year leave it 60 days.
    let pollsPerRenewal = options.certificateDirectory?.lifetime == nil ? 60 : 10
    while !Task.isCancelled {
      if reload() || polls.isMultiple(of: pollsPerRenewal) {
        let now = SystemClock.now().seconds
        warned = warned.filter { now - $0.value < Self.warningInterval }
        for warning in renew(now: now) + current.warnings(options, now: now) where warned[warning] == nil {
          warned[warning] = now
          logger.warning("\(warning)")
        }
      }
      polls += 1
      await Task.nextRound(of: Self.pollInterval)
    }
  }

  /// Runs `body` with the CA bundle for pods and the key that signs service account tokens, and cancels and
  /// restarts it whenever one of them changes.
  func withPodCredentials(_ body: @escaping @Sendable (String, PrivateKey) async -> Void) async {
    while !Task.isCancelled {
      let bundle = current.rootCABundle
      let key = current.accountKeys.value.signing
      await withTaskGroup { group in
        group.addTask { await body(bundle, key) }
        while !Task.isCancelled, current.rootCABundle == bundle,
          current.accountKeys.value.signing.isIdentical(to: key)
        {
          await Task.nextRound(of: Self.pollInterval)
        }
        group.cancelAll()
      }
    }
  }

  private func renew(now: Int64) -> [String] {
    guard let directory = options.certificateDirectory else { return [] }
    do {
      return try directory.renew(hosts: options.certificateHosts, now: now)
    } catch {
      return ["cannot renew certificates: \(error)"]
    }
  }

  /// Returns whether anything has changed.
  private func reload() -> Bool {
    var credentials = current
    let old = credentials
    let changes = [
      reload(&credentials.serving) { try tls.reload(chain: $0.chain, key: $0.key) },
      reload(&credentials.clientCA) { bundle in
        components.authenticator.reload(clientCAs: bundle.certificates)
      },
      reload(&credentials.requestHeaderCA) {
        components.authenticator.reload(requestHeaderCAs: $0.certificates)
      },
      reload(&credentials.proxyClient) { components.aggregation.aggregator.reload(identity: $0) },
      reload(&credentials.accountKeys) { keys in
        components.authenticator.reload(keys: keys.verifying)
        components.tokenIssuer.reload(key: keys.signing)
      },
      reload(&credentials.tokens) { components.authenticator.reload(staticTokens: $0) },
      reload(&credentials.kubeletClient) {
        try components.forwarder.reload(kubeletCAs: $0.cas, kubeletIdentity: $0.identity)
      },
    ]
    if changes.contains(true), credentials.acceptedCAs.map(\.der) != old.acceptedCAs.map(\.der) {
      do {
        try tls.reload(clientCAs: credentials.acceptedCAs)
      } catch {
        logger.error("cannot name the new client CAs in TLS handshakes: \(error)")
      }
    }
    latest.withLock { [credentials] in $0 = credentials }
    return changes.contains(true)
  }

  private func reload<Value>(_ files: inout WatchedFiles<Value>, apply: (Value) throws -> Void) -> Bool {
    let metadata: Logger.Metadata = ["files": "\(files.paths.joined(separator: ","))"]
    do {
      guard try files.poll(apply: apply) else { return false }
      logger.notice("reloaded credentials", metadata: metadata)
      return true
    } catch {
      logger.error(
        "cannot reload credentials, so the previous ones stay in use: \(error)", metadata: metadata)
      return false
    }
  }
}
