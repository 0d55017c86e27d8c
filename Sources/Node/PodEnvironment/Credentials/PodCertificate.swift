internal import KubeObject
internal import KubeTypes
internal import PKI

/// The key and certificate of one `podCertificate` source, and the request for the next ones (KEP-4317).
///
/// Keys are only here and in the volume's tmpfs. Times are seconds since 1970, because the signer sets them.
struct PodCertificate: Sendable {
  /// Tells apart the sources of one pod.
  struct ID: Hashable, Sendable {
    let volume: String
    let index: Int
  }

  /// In PEM.
  struct Credential: Sendable {
    let key: String
    let chain: String
    let renewalTime: Int64
    let expiry: Int64
    var isReportedOverdue = false
    var isReportedExpired = false
  }

  struct Pending: Sendable {
    let name: String
    /// In PEM.
    let key: String
    let creationTime: Int64
    /// Up to `maxJitter`. It delays the next request, so that pods that started together do not ask together.
    let jitter: Int64
  }

  enum Request: Sendable {
    case idle
    case sending
    case pending(Pending)
    /// Final, as upstream.
    case refused(Warning)
  }

  /// For an Event about the pod. The reasons are upstream's.
  struct Warning: Equatable, Sendable {
    let reason: String
    let message: String
  }

  static let maxJitter: Int64 = 300
  /// For so long, a request that the watch does not show may still be on its way.
  private static let patience: Int64 = 600
  /// A renewal that has not come this long after its time is overdue.
  private static let renewalPeriod: Int64 = 600

  /// It stays until the next one is issued.
  private(set) var credential: Credential?
  var request = Request.idle
  var signer = ""

  func needsRequest(now: Int64) -> Bool {
    guard case .idle = request else { return false }
    return credential.map { now >= $0.renewalTime } ?? true
  }

  /// Takes in the answer to the pending request. Returns the refusal if that is what has come.
  mutating func observe(_ requests: [String: PackedObject], now: Int64) -> Warning? {
    guard case .pending(let pending) = request else { return nil }
    guard let status = requests[pending.name].map({ PodCertificateRequest($0).status }) else {
      if now > pending.creationTime + Self.patience + pending.jitter { request = .idle }
      return nil
    }
    if let refusal = status.conditions.first(where: { $0.type == "Denied" || $0.type == "Failed" }) {
      let text =
        "PodCertificateRequest \(pending.name) \(refusal.type == "Denied" ? "was denied" : "failed"): "
        + "reason=\(goQuoted(refusal.reason)) message=\(goQuoted(refusal.message)). Replace the pod to ask again"
      let warning = Warning(reason: refusal.type, message: text)
      request = .refused(warning)
      return warning
    }
    if status.conditions.contains(where: { $0.type == "Issued" }), let renewal = status.beginRefreshAt {
      let chain = PEM.blocks(status.certificateChain.utf8).map { PEM.encode("CERTIFICATE", $0.der) }.joined()
      credential = Credential(
        key: pending.key, chain: chain, renewalTime: renewal.seconds + pending.jitter,
        expiry: status.notAfter?.seconds ?? .max)
      request = .idle
    }
    return nil
  }

  /// Each comes once for a certificate, and none after a refusal, which has had its own.
  mutating func takeWarnings(now: Int64) -> [Warning] {
    if case .refused = request { return [] }
    guard let held = credential else { return [] }
    var warnings: [Warning] = []
    if now - Self.renewalPeriod > held.renewalTime, !held.isReportedOverdue {
      credential?.isReportedOverdue = true
      warnings.append(
        Warning(reason: "CertificateOverdueForRefresh", message: "PodCertificate refresh overdue"))
    }
    if now > held.expiry, !held.isReportedExpired {
      credential?.isReportedExpired = true
      warnings.append(Warning(reason: "CertificateExpired", message: "PodCertificate expired"))
    }
    return warnings
  }

  /// The label `state` of the metric `kubelet_podcertificate_states`.
  func state(now: Int64) -> String {
    if case .refused(let refusal) = request { return refusal.reason.lowercased() }
    guard let credential else { return "not_yet_issued" }
    if now > credential.expiry { return "expired" }
    return now - Self.renewalPeriod > credential.renewalTime ? "overdue_for_refresh" : "fresh"
  }

  /// Throws until the first one is issued.
  func current(signer: String) throws(PodEnvironmentError) -> Credential {
    if let credential { return credential }
    if case .refused(let refusal) = request { throw PodEnvironmentError(refusal.message) }
    var error = PodEnvironmentError(
      "still waiting for a certificate from \(signer). Check that this signer runs", awaitsWatch: true)
    error.kind = .pending
    throw error
  }
}
