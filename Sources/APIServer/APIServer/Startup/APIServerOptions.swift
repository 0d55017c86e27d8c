package import EtcdClient
package import KubeAccess
internal import KubeObject
internal import ServiceAllocation

/// How a replica is run. What is left out has the value that kubeadm or kube-apiserver gives it.
package struct APIServerOptions: Sendable {
  /// The store's members.
  package var stores: [Endpoint]
  /// What all keys in the store begin with, without a slash at its end.
  package var storePrefix = "/registry"

  package var host = "0.0.0.0"
  package var port = 6443
  /// By which address others reach this replica; it becomes an endpoint of the service `kubernetes`.
  package var advertisedAddress = "127.0.0.1"
  package var certificateFile = ""
  package var keyFile = ""
  /// Whose certificates tell who a client is; empty: nobody's.
  package var clientCAFile = ""

  package var accountIssuer = "https://kubernetes.default.svc.cluster.local"
  package var accountSigningKeyFile = ""
  /// Besides the signing key's own: of which tokens are still taken.
  package var accountKeyFiles: [String] = []
  /// Empty: the issuer.
  package var audiences: [String] = []
  package var tokenFile = ""
  package var allowsAnonymous = true
  /// A request is allowed when one of them allows it.
  package var authorizationModes: [ClusterAuthorizer.Mode] = [.node, .rbac]

  package var serviceRanges = ["10.96.0.0/12"]
  package var nodePorts = 30000...32767

  package var kubeletCertificateFile = ""
  package var kubeletKeyFile = ""
  package var kubeletCAFile = ""

  package var maxReadOnlyInFlight = 3000
  package var maxMutatingInFlight = 3000
  /// Threads that serve connections.
  package var threads = 2
  /// Seconds between saying that it is no longer ready and taking no more connections.
  package var shutdownDelay = 0
  /// Seconds; 0: the store is never compacted by this replica.
  package var compactionInterval = 300

  package init(stores: [Endpoint]) { self.stores = stores }
}

extension APIServerOptions {
  /// Takes all keys and certificates from one directory; makes what is missing.
  /// - server: what its kubeconfig names, if there is none yet.
  package mutating func use(_ credentials: ClusterCredentials, server: String, hosts: [String]) throws {
    let first = serviceRanges.first.flatMap { AddressRange($0) }.map {
      IPAddress($0.family, $0.first).mixedText
    }
    let names = [
      "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local",
      "localhost", "127.0.0.1", "::1",
    ]
    try credentials.ensure(
      server: server, hosts: names + (first.map { [$0] } ?? []) + hosts, now: SystemClock.now().seconds)
    certificateFile = credentials.serverFile
    keyFile = credentials.serverKeyFile
    clientCAFile = credentials.caFile
    accountSigningKeyFile = credentials.accountKeyFile
    kubeletCertificateFile = credentials.kubeletClientFile
    kubeletKeyFile = credentials.kubeletClientKeyFile
  }
}
