package import EtcdClient
package import Host
package import KubeClient
internal import KubeObject
package import Logging
internal import TLS

/// This machine as a part of a cluster, and the clients with which it reaches the rest.
package struct Machine: Sendable {
  package let layout: MachineLayout
  package let configuration: MachineConfiguration
  package let logger: Logger

  package init(layout: MachineLayout, configuration: MachineConfiguration, logger: Logger) {
    self.layout = layout
    self.configuration = configuration
    self.logger = logger
  }

  /// Throws unless the machine belongs to a cluster and, with `kind`, is of that kind.
  package static func load(
    _ kind: MachineConfiguration.Kind? = nil, layout: MachineLayout = MachineLayout(), logger: Logger
  ) throws(CommandFailure) -> Machine {
    guard let configuration = try MachineConfiguration.load(layout) else {
      throw CommandFailure(
        """
        this command needs a machine of `tern init` or `tern join`, but \(layout.configurationFile) is missing.
        For a local cluster of `tern up`, use these instead:
          a kubeconfig   tern kubeconfig --cert-dir DATA-DIR/kubernetes --user NAME
          a backup       tern snapshot save FILE
          an add-on      kubectl apply -f FILE
          a drain        kubectl drain NODE
          its settings   edit cluster.conf
        """, status: .configuration)
    }
    if let kind, configuration.kind != kind {
      let article = configuration.kind == .arbiter ? "an" : "a"
      throw CommandFailure("this machine is \(article) \(configuration.kind). Run the command on a \(kind).")
    }
    return Machine(layout: layout, configuration: configuration, logger: logger)
  }

  /// Whether it runs the control plane, and has an administrator's credentials.
  package var isMaster: Bool { configuration.kind == .master }
  package var isArbiter: Bool { configuration.kind == .arbiter }
  /// Whether it is a master or an arbiter, which both have a copy of the settings and the store's credentials.
  package var hasMember: Bool { configuration.kind.hasMember }

  /// How the cluster's settings list this machine, if it has a member.
  package var asMaster: ClusterSettings.Master {
    ClusterSettings.Master(name: configuration.name, address: configuration.address, isArbiter: isArbiter)
  }

  /// The members on these masters, with this master's client certificate.
  package func store(on masters: [ClusterSettings.Master]) throws -> StoreAccess {
    let directory = layout.storeCertificates
    let files = TLSFiles(
      certificate: directory + "/client.crt", key: directory + "/client.key", ca: directory + "/ca.crt")
    return StoreAccess(
      endpoints: masters.map {
        Endpoint(host: $0.address.text, port: MachineLayout.storeClientPort, usesTLS: true)
      }, tls: try ClientTLS(.init(files: files), logger: logger))
  }

  /// Only with `hasMember`. The client knows these masters, or else those of the master's copy of the settings.
  package func withStore<Value>(
    on masters: [ClusterSettings.Master]? = nil, _ body: (EtcdClient) async throws -> Value
  ) async throws -> Value {
    let access = try store(on: masters ?? ClusterSettings.load(layout).masters)
    let client = try await EtcdClient.make(endpoints: access.endpoints, options: access.options)
    do {
      let value = try await body(client)
      await client.shutdown()
      return value
    } catch {
      await client.shutdown()
      throw error
    }
  }

  /// An administrator's on a master, with all API servers. Elsewhere, the node's own.
  package func kubeconfig() throws -> KubeConfig {
    guard isMaster else { return try KubeConfig.load(path: layout.nodeKubeconfig) }
    var config = try KubeConfig.load(path: layout.adminKubeconfig)
    config.servers = try ClusterSettings.load(layout).masters(preferring: configuration.name).apiServers
    (config.usesEnvironmentProxy, config.proxyURL) = (false, nil)
    // The user tern can edit the file, and must not make root send it another as a token.
    config.token = nil
    return config
  }

  /// Each call reads `kubeconfig()` again, and so has the current certificate.
  package func withAPI<Value>(
    on masters: [ClusterSettings.Master]? = nil, pingAfter: Duration? = nil,
    _ body: (KubeClient) async throws -> Value
  ) async throws -> Value {
    var config = try kubeconfig()
    if let servers = masters?.apiServers, !servers.isEmpty { config.servers = servers }
    var options = KubeClient.Options()
    // The services of all nodes would add so many pings that the servers would slow those of the components.
    options.monitorsServers = isMaster
    options.pingAfter = pingAfter ?? options.pingAfter
    return try await config.withClient(options: options, body)
  }
}
