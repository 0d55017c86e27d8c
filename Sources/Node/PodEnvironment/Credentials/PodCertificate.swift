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
    case refused(String)
  }

  static let maxJitter: Int64 = 300
  /// For so long, a request that the watch does not show may still be on its way.
  private static let patience: Int64 = 600

  /// It stays until the next one is issued.
  private(set) var credential: Credential?
  var request = Request.idle

  func needsRequest(now: Int64) -> Bool {
    guard case .idle = request else { return false }
    return credential.map { now >= $0.renewalTime } ?? true
  }

  /// Takes in the answer to the pending request. Returns the refusal if that is what has come.
  mutating func observe(_ requests: [String: PackedObject], now: Int64) -> String? {
    guard case .pending(let pending) = request else { return nil }
    guard let status = requests[pending.name].map({ PodCertificateRequest($0).status }) else {
      if now > pending.creationTime + Self.patience + pending.jitter { request = .idle }
      return nil
    }
    if let refusal = status.conditions.first(where: { $0.type == "Denied" || $0.type == "Failed" }) {
      let text =
        "PodCertificateRequest \(pending.name) \(refusal.type == "Denied" ? "was denied" : "failed"): "
        + "reason=\(goQuoted(refusal.reason)) message=\(goQuoted(refusal.message)). Replace the pod to ask again"
      request = .refused(text)
      return text
    }
    if status.conditions.contains(where: { $0.type == "Issued" }), let renewal = status.beginRefreshAt {
      let chain = PEM.blocks(status.certificateChain.utf8).map { PEM.encode("CERTIFICATE", $0.der) }.joined()
      credential = Credential(key: pending.key, chain: chain, renewalTime: renewal.seconds + pending.jitter)
      request = .idle
    }
    return nil
  }

  /// Throws until the first one is issued.
  func current(signer: String) throws(PodEnvironmentError) -> Credential {
    if let credential { return credential }
    if case .refused(let text) = request { throw PodEnvironmentError(text) }
    var error = PodEnvironmentError(
      "still waiting for a certificate from \(signer). Check that this signer runs", awaitsWatch: true)
    error.kind = .pending
    throw error
  }
}
