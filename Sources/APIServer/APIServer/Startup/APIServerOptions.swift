internal import APICredentials
package import EtcdClient
internal import NIOCore
internal import ServiceAllocation
package import TLS

/// How a replica is run. What is left out has the value that kubeadm or kube-apiserver gives it.
package struct APIServerOptions: Sendable {
  /// The store's members.
  package var stores: [Endpoint]
  /// Further stores, which hold some resources in its place.
  package var storeOverrides: [StoreOverride] = []
  /// The CA that verifies the store, and the certificate that the server shows to it.
  package var storeTLS = TLSFiles()
  /// What all keys in the store begin with, without a slash at its end.
  package var storePrefix = "/registry"

  package var host = "0.0.0.0"
  package var port = 6443
  /// By which address others reach this replica; it becomes an endpoint of the service `kubernetes`.
  package var advertisedAddress = "127.0.0.1"
  package var certificateFile = ""
  package var keyFile = ""
  package var tlsProtocols: TLSProtocols?
  /// Whose certificates tell who a client is; empty: nobody's.
  package var clientCAFile = ""
  /// The directory whose certificates this server renews, and the names that the serving certificate needs.
  var certificateDirectory: ClusterCredentials?
  var certificateHosts: [String] = []

  /// The first issues tokens, and the tokens of all are accepted. It is never empty.
  package var accountIssuers = ["https://kubernetes.default.svc.cluster.local"]
  var accountIssuer: String { accountIssuers[0] }
  package var accountSigningKeyFile = ""
  /// Besides the signing key's own: of which tokens are still taken.
  package var accountKeyFiles: [String] = []
  /// Empty: the issuer.
  package var audiences: [String] = []
  package var tokenFile = ""
  /// Also signs cluster-info with them, and deletes those that have expired.
  package var acceptsBootstrapTokens = false
  /// The state directory whose settings and keys a new master gets for its token. Nil: no master can join.
  package var masterJoinDirectory: String?
  /// Whether nodes may read what their proxy, DNS server and network agent need.
  package var authorizesNodeComponents = false

  package var access = AccessOptions()
  package var admission = AdmissionOptions()
  package var aggregation = AggregationOptions()
  package var flowControl = FlowControlOptions()
  package var encryption = EncryptionOptions()
  package var audit = AuditOptions()

  package var serviceRanges = [ClusterCredentials.defaultServiceRange]
  package var nodePorts = 30000...32767

  /// For how long pods without a toleration of their own stay on a failed node.
  package var notReadyTolerationSeconds: Int64 = 300
  package var unreachableTolerationSeconds: Int64 = 300

  package var kubeletCertificateFile = ""
  package var kubeletKeyFile = ""
  package var kubeletCAFile = ""
  /// The first of these types that a node has gives the address of its kubelet.
  package var kubeletAddressTypes = Self.addressTypes
  package static let addressTypes = ["InternalIP", "ExternalIP", "Hostname", "InternalDNS", "ExternalDNS"]
  package var servesResourceMetrics = false

  /// Threads that serve connections.
  /// The number of event loops. Each has its own connections to the store, which is why there is a limit.
  package var threads = min(max(System.coreCount, 2), 32)
  /// The time between saying that it is no longer ready and taking no more connections.
  package var shutdownDelay = Duration.zero
  /// The time after that in which open connections may finish their requests.
  package var shutdownTimeout = Duration.seconds(30)
  /// Zero: the store is never compacted by this replica.
  package var compactionInterval = Duration.seconds(300)

  package init(stores: [Endpoint]) { self.stores = stores }
}

extension APIServerOptions {
  /// Returns why these service ranges cannot be used, or nil if they can.
  package static func problem(ofServiceRanges texts: [String]) -> String? {
    if let invalid = texts.first(where: { AddressRange($0) == nil }) {
      return "'\(invalid)' is not a CIDR range with usable addresses, such as 10.96.0.0/12"
    }
    let families = texts.compactMap { AddressRange($0)?.family }
    guard !families.isEmpty, Set(families).count == families.count else {
      return "expected one range, or an IPv4 range and an IPv6 range"
    }
    return nil
  }
}
