/// One of the CAs whose keys all masters have.
package enum ClusterCA: String, CaseIterable, Sendable {
  case store, kubernetes
  case frontProxy = "front-proxy"

  /// Relative to the state directory, as in `SharedKeys`.
  var bundleFile: String { stem + ".crt" }
  var keyFile: String { stem + ".key" }

  private var stem: String {
    switch self {
    case .store: "certs/ca"
    case .kubernetes: "kubernetes/ca"
    case .frontProxy: "kubernetes/front-proxy-ca"
    }
  }
}
