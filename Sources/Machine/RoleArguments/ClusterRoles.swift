package import ComponentHost

/// How the API servers, balancers, schedulers and controller managers of a cluster are wired. Both `tern init` and
/// `tern up` derive their command lines from it, so all that differs between the two has a name here.
///
/// Each function returns a role's flags, without its subcommand. Lists of ranges are separated by commas.
package struct ClusterRoles: Sendable {
  /// How a role reaches the store.
  package struct Store: Sendable {
    package var urls: [String]
    package var caFile: String?
    package var certificateFile: String?
    package var keyFile: String?

    package init(urls: [String], caFile: String?, certificateFile: String?, keyFile: String?) {
      (self.urls, self.caFile, self.certificateFile, self.keyFile) = (urls, caFile, certificateFile, keyFile)
    }

    fileprivate var flags: [String] {
      commandLine([
        "etcd-servers": urls.joined(separator: ","), "etcd-cafile": caFile, "etcd-certfile": certificateFile,
        "etcd-keyfile": keyFile,
      ])
    }
  }

  /// One process of a role. Nil leaves the role's default.
  package struct Instance: Sendable {
    package var name: String
    package var bindAddress: String?
    /// Zero serves nothing.
    package var port: Int?
    /// A directory that it locks, by which `tern up` finds it again.
    package var claim: String?

    package init(name: String, bindAddress: String? = nil, port: Int? = nil, claim: String? = nil) {
      (self.name, self.bindAddress, self.port, self.claim) = (name, bindAddress, port, claim)
    }

    fileprivate var flags: [String] {
      commandLine(["bind-address": bindAddress, "secure-port": port.map { "\($0)" }, "claim": claim])
    }
  }

  package enum Balancer: Sendable {
    /// Each master has one, and the store says which of them holds the address.
    case floating(Store, serversFile: String)
    /// The only one, in front of these servers.
    case single(servers: [String], failureTimeout: Duration, claim: String)
  }

  // MARK: - The cluster

  /// The directory of the CA and the service account key.
  private let credentials: String
  /// `HOST:PORT`, if the API has one address.
  package var endpoint: String?
  package var podNetworks: String?
  package var serviceNetworks: String?
  /// The address of the DNS Service.
  package var clusterDNS: String?
  package var loadBalancerPool: String?
  package var nodeLoadBalancers = false

  // MARK: - Options. The defaults are those of machines.

  /// Simulated nodes have no identities of their own, no metrics and no disks.
  package var hasRealNodes = true
  /// An external CA keeps its key elsewhere, and then signs nothing for kubelets.
  package var hasCAKey = true
  /// Nodes join with tokens and request their certificates, and each master is one. `tern up` issues those itself.
  package var nodesJoin = true
  /// Each scheduler and manager has a Lease, by which the tools see it from another machine.
  package var hasInstanceLeases = true
  /// The controller manager is told `serviceNetworks`, and gives no node a range within them.
  package var reservesServiceNetworks = true
  /// Nil stores Secrets unencrypted.
  package var encryptionFile: String?
  /// The keys that a joining master gets. Nil lets none join.
  package var masterJoinDirectory: String?
  /// How long an API server that stops still takes requests, and how long it then waits for them.
  package var shutdownDelay: Duration?
  package var shutdownTimeout: Duration?
  /// How long pods stay on a node that has failed.
  package var evictionDelay: Duration?
  /// The failed nodes a second whose pods are evicted.
  package var nodeEvictionRate: Int?

  package init(credentials: String) { self.credentials = credentials }

  private var caFile: String { credentials + "/ca.crt" }

  package func apiServer(_ instance: Instance, advertising address: String, store: Store) -> [String] {
    let toleration = evictionDelay.map { "\($0.components.seconds)" }
    let security = commandLine([
      "advertise-address": address, "cert-dir": credentials,
      "kubelet-certificate-authority": hasRealNodes && hasCAKey ? caFile : nil,
      "service-cluster-ip-range": serviceNetworks, "encryption-provider-config": encryptionFile,
      "encryption-provider-config-automatic-reload": encryptionFile == nil ? nil : "true",
      "enable-bootstrap-token-auth": nodesJoin ? "true" : nil,
    ])
    let nodes = hasRealNodes ? ["--authorize-node-components", "--enable-resource-metrics"] : []
    let rest = commandLine([
      "master-join-dir": masterJoinDirectory, "shutdown-delay-duration": shutdownDelay.map(seconds),
      "shutdown-timeout": shutdownTimeout.map(seconds), "default-not-ready-toleration-seconds": toleration,
      "default-unreachable-toleration-seconds": toleration,
    ])
    return [
      store.flags, commandLine(["control-plane-endpoint": endpoint]), instance.flags, security, nodes, rest,
    ]
    .flatMap(\.self)
  }

  package func balancer(_ kind: Balancer, listeningOn address: String?) -> [String] {
    switch kind {
    case .floating(let store, let file):
      store.flags + commandLine(["listen": address]) + ["--floating", "--servers-file=\(file)"]
        + ["--service-account-signing-key-file=\(credentials)/sa.key"]
    case .single(let servers, let timeout, let claim):
      commandLine([
        "listen": address, "servers": servers.joined(separator: ","), "claim": claim,
        "failure-timeout": "\(timeout / .seconds(1))", "reset-timeout": "2s",
      ])
    }
  }

  /// `server` takes the place of the kubeconfig's.
  package func component(
    _ role: ComponentRole, _ instance: Instance, kubeconfig: String, server: String? = nil
  )
    -> [String]
  {
    let client =
      commandLine(["kubeconfig": kubeconfig, "master": server, "instance-name": instance.name])
      + instance.flags
    let lease = hasInstanceLeases ? ["--instance-lease"] : []
    return switch role {
    case .scheduler: client + lease
    case .controllerManager: client + lease + controllerManager
    case .cloudControllerManager:
      client
        + commandLine([
          "load-balancer-pool": loadBalancerPool,
          "node-load-balancers": nodeLoadBalancers && loadBalancerPool == nil ? "true" : nil,
          "control-plane-endpoint": loadBalancerPool == nil ? nil : endpoint,
        ])
    }
  }

  /// Returns the `--lost-node-eviction-delay` that a chosen default toleration needs, if any.
  ///
  /// A pod does not show whether its toleration of 300 s was chosen, so it would leave a lost node early. The controller
  /// manager is therefore told to wait as long as upstream: 50 s until the node is not ready, and then the toleration.
  package static func lostNodeDelay(forToleration toleration: Duration?) -> String? {
    toleration == .seconds(300) ? "350s" : nil
  }

  private var controllerManager: [String] {
    let lostNodeDelay = Self.lostNodeDelay(forToleration: evictionDelay)
    let flags = commandLine([
      "use-service-account-credentials": "true", "service-account-private-key-file": credentials + "/sa.key",
      "root-ca-file": caFile, "cluster-signing-cert-file": hasCAKey ? caFile : nil,
      "cluster-signing-key-file": hasCAKey ? credentials + "/ca.key" : nil, "allocate-node-cidrs": "true",
      "cluster-cidr": podNetworks,
      "service-cluster-ip-range": reservesServiceNetworks ? serviceNetworks : nil,
      "cluster-dns": clusterDNS, "node-eviction-rate": nodeEvictionRate.map { "\($0)" },
      "replace-silent-leader": nodesJoin ? "true" : nil, "lost-node-eviction-delay": lostNodeDelay,
    ])
    return flags + (nodesJoin ? ["--approve-kubelet-serving-certificates"] : [])
      + (hasRealNodes ? ["--enable-local-path-provisioner"] : [])
  }

  private func seconds(_ duration: Duration) -> String { "\(duration.components.seconds)s" }
}

/// Leaves out the flags without a value.
private func commandLine(_ flags: KeyValuePairs<String, String?>) -> [String] {
  flags.compactMap { name, value in value.map { "--\(name)=\($0)" } }
}
