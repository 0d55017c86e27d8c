internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineState

typealias Role = MachineConfiguration.Role

/// Which roles a machine runs, and what they are told.
///
/// No command line names another master, so none changes when masters come or go.
struct MachinePlan: Sendable {
  /// The key of a master's label, and of its taint.
  static let controlPlaneKey = "node-role.kubernetes.io/control-plane"
  /// The balancer hands its address over while its API server and member still serve, and the managers release
  /// their Leases through the API server, which needs the store.
  static let stopOrder: [[Role]] = [
    [.balance], [.node], [.scheduler, .controllerManager, .cloudControllerManager], [.apiserver], [.master],
  ]

  var layout: MachineLayout
  var configuration: MachineConfiguration
  /// Nil on a node.
  var settings: ClusterSettings?
  /// The flags that the lifetime of certificates needs.
  var certificateArguments: [Role: [String]] = [:]

  var roles: [Role] {
    guard let settings else { return [.node] }
    return Role.allCases.filter { $0 != .balance || settings.floatingAddress != nil }
  }

  /// Returns the command line of a role, beginning with its subcommand.
  func arguments(of role: Role) -> [String] {
    let generated = (role == .node ? node : []) + (settings.map { flags(of: role, onMasterOf: $0) } ?? [])
    return [role.rawValue] + generated + certificateArguments[role, default: []]
      + configuration.arguments[role, default: []]
  }

  private var node: [String] {
    let addresses = configuration.addresses.map(\.text).joined(separator: ",")
    return ["--state-dir=\(layout.nodeDirectory)", "--node-ip=\(addresses)"]
      + flag("container-runtime-endpoint", configuration.runtimeEndpoint)
  }

  private func flags(of role: Role, onMasterOf settings: ClusterSettings) -> [String] {
    switch role {
    case .master:
      return [
        "--config=\(layout.storeConfigurationFile)", "--name=\(configuration.name)", "--log-name=master",
      ]
    case .apiserver:
      return store + apiServer(settings)
    case .balance:
      let listen = settings.floatingAddress?.text(port: MachineLayout.floatingPort)
      return store + flag("listen", listen) + ["--floating", "--servers-file=\(layout.apiServersFile)"]
    case .scheduler:
      return client(role) + ["--instance-lease"]
    case .controllerManager:
      return client(role) + controllerManager(settings)
    case .cloudControllerManager:
      return client(role) + flag("load-balancer-pool", settings.loadBalancerPool)
    case .node:
      // The Node is created with the taint, so that no pod is bound before the service has decided about it.
      let taint = "--kubelet-arg=--register-with-taints=\(Self.controlPlaneKey):NoSchedule"
      return [
        "--cluster-dns=\(settings.clusterDNS.text)", "--cluster-cidr=\(settings.podNetworks.commaSeparated)",
      ]
        + flag("network-mode", settings.chosenNetworkMode?.rawValue)
        + (settings.podsOnMasters == .always ? [] : [taint])
    }
  }

  private var store: [String] {
    let directory = layout.storeCertificates
    return [
      "--etcd-servers=https://\(configuration.address.text(port: MachineLayout.storeClientPort))",
      "--etcd-cafile=\(directory)/ca.crt", "--etcd-certfile=\(directory)/client.crt",
      "--etcd-keyfile=\(directory)/client.key",
    ]
  }

  private func apiServer(_ settings: ClusterSettings) -> [String] {
    let endpoint = settings.endpoint.map {
      IPAddress($0.host)?.text(port: $0.port) ?? "\($0.host):\($0.port)"
    }
    return flag("control-plane-endpoint", endpoint) + bindAddress + [
      "--advertise-address=\(configuration.address.text)", "--cert-dir=\(layout.credentials)",
      "--kubelet-certificate-authority=\(layout.credentials)/ca.crt",
      "--service-cluster-ip-range=\(settings.serviceNetworks.commaSeparated)",
      "--encryption-provider-config=\(layout.encryptionFile)",
      "--encryption-provider-config-automatic-reload=true", "--enable-bootstrap-token-auth=true",
      "--authorize-node-components", "--enable-resource-metrics",
      "--master-join-dir=\(layout.stateDirectory)",
      // Balancers probe once a second, and leave a server after two probes.
      "--shutdown-delay-duration=3s",
    ]
  }

  private func controllerManager(_ settings: ClusterSettings) -> [String] {
    let directory = layout.credentials
    return [
      "--instance-lease", "--use-service-account-credentials=true",
      "--service-account-private-key-file=\(directory)/sa.key", "--root-ca-file=\(directory)/ca.crt",
      "--cluster-signing-cert-file=\(directory)/ca.crt", "--cluster-signing-key-file=\(directory)/ca.key",
      "--allocate-node-cidrs=true", "--cluster-cidr=\(settings.podNetworks.commaSeparated)",
      "--service-cluster-ip-range=\(settings.serviceNetworks.commaSeparated)",
      "--cluster-dns=\(settings.clusterDNS.text)", "--approve-kubelet-serving-certificates",
      "--enable-local-path-provisioner",
    ]
  }

  private func client(_ role: Role) -> [String] {
    [
      "--kubeconfig=\(layout.credentials)/\(role.rawValue).conf",
      "--master=https://127.0.0.1:\(MachineLayout.apiServerPort)", "--instance-name=\(configuration.name)",
    ] + bindAddress
  }

  private var bindAddress: [String] { configuration.address.isIPv6 ? ["--bind-address=::"] : [] }

  private func flag(_ name: String, _ value: String?) -> [String] { value.map { ["--\(name)=\($0)"] } ?? [] }
}
