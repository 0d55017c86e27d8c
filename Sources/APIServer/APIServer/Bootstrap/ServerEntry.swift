internal import KubeObject

/// What the store has under one API server's key: the server's own entry, or another's report that it has failed.
struct ServerEntry: Equatable, Sendable {
  /// The conditions of the transaction that reports a failure.
  struct Report: Equatable {
    /// Of the failed server's key, or 0 if its lease has expired already.
    var replacedRevision: Int64
    /// Of the reporting server's key.
    var ownRevision: Int64
  }

  var server: KubernetesEndpoints.Server
  var hasFailed: Bool
  var modRevision: Int64

  init?(_ value: JSONValue, modRevision: Int64 = 0) {
    guard let subset = value.array(at: "subsets").first else { return nil }
    hasFailed = subset.array(at: "addresses").isEmpty
    let first = subset.array(at: hasFailed ? "notReadyAddresses" : "addresses").first
    guard let address = IPAddress(first?.string(at: "ip") ?? "") else { return nil }
    server = KubernetesEndpoints.Server(address: address, port: subset.array(at: "ports").first?["port"]?.int)
    self.modRevision = modRevision
  }

  /// Returns nil if there is nothing to write. Only a server that is itself an endpoint may report another. So of two
  /// that cannot reach each other one stays, and a server that comes back from a partition removes nobody.
  static func report(
    _ failed: KubernetesEndpoints.Server, by own: KubernetesEndpoints.Server, among entries: [ServerEntry]
  ) -> Report? {
    let replaced = entries.first { $0.server == failed }
    guard let reporter = entries.first(where: { $0.server == own }), !reporter.hasFailed,
      replaced?.hasFailed != true
    else { return nil }
    return Report(replacedRevision: replaced?.modRevision ?? 0, ownRevision: reporter.modRevision)
  }
}
