internal import ComponentHost
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineState
internal import Primitives
internal import RoleArguments

typealias Role = MachineConfiguration.Role

/// Which roles a machine runs, and what they are told.
///
/// No command line names another master, so none changes when masters come or go.
struct MachinePlan: Sendable {
  /// The key of a master's label, and of its taint.
  static let controlPlaneKey = WellKnownKey.controlPlane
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
  /// Those of the cluster that this master's servers get.
  var sharedFlags = SharedFlags()
  /// In the first step of a drain, the other servers still need the API server for their handover.
  var keepsAPIServer = false

  var isDrained: Bool { settings?.drains[configuration.name] != nil }
  var stoppedRoles: [Role] {
    isDrained ? DrainState.stoppedRoles.filter { $0 != .apiserver || !keepsAPIServer } : []
  }

  var roles: [Role] {
    guard let settings else { return [.node] }
    guard configuration.kind != .arbiter else { return configuration.kind.roles }
    return Role.allCases.filter { $0 != .balance || !settings.servedAddresses.isEmpty }
  }

  /// Returns the command line of a role, beginning with its subcommand.
  func arguments(of role: Role) -> [String] { arguments(of: RoleProcess(role)) }

  func arguments(of process: RoleProcess) -> [String] {
    let role = process.role
    let generated = (role == .node ? node : []) + (settings.map { flags(of: process, onMasterOf: $0) } ?? [])
    return [role.rawValue] + generated + certificateArguments[role, default: []] + sharedFlags.inEffect[role]
      + configuration.arguments[role, default: []]
  }

  func runs(_ process: RoleProcess) -> Bool {
    guard !stoppedRoles.contains(process.role) else { return false }
    return roles.contains(process.role) && (process.role != .balance || address(of: process) != nil)
  }

  /// The processes that must stop, start or restart when this plan follows `old`.
  ///
  /// All masters get new settings at the same moment, so the API server restarts only for shared flags, which reach one
  /// master at a time. The absence of the cloud controller manager fails no request.
  func processesToRestart(after old: MachinePlan) -> [RoleProcess] {
    RoleProcess.all.filter { process in
      switch process.role {
      case .balance, .cloudControllerManager:
        runs(process) != old.runs(process) || arguments(of: process) != old.arguments(of: process)
      default:
        runs(process) != old.runs(process)
          || sharedFlags.inEffect[process.role] != old.sharedFlags.inEffect[process.role]
      }
    }
  }

  /// The floating address of a balancer.
  func address(of process: RoleProcess) -> IPAddress? {
    guard process.role == .balance else { return nil }
    return settings?.servedAddresses.dropFirst(process == .secondBalancer ? 1 : 0).first
  }

  private var node: [String] {
    let addresses = configuration.addresses.map(\.text).joined(separator: ",")
    return [
      "--state-dir=\(layout.nodeDirectory)", "--node-ip=\(addresses)", "--kubelet-arg=--require-node-ip=true",
    ]
      + flag("container-runtime-endpoint", configuration.runtimeEndpoint)
  }

  private func flags(of process: RoleProcess, onMasterOf settings: ClusterSettings) -> [String] {
    let cluster = cluster(settings)
    let instance = ClusterRoles.Instance(
      name: configuration.name, bindAddress: configuration.address.isIPv6 ? "::" : nil)
    func component(_ role: ComponentRole) -> [String] {
      cluster.component(
        role, instance, kubeconfig: "\(layout.credentials)/\(role.rawValue).conf",
        server: "https://127.0.0.1:\(MachineLayout.apiServerPort)")
    }
    switch process.role {
    case .master:
      return [
        "--config=\(layout.storeConfigurationFile)", "--name=\(configuration.name)", "--log-name=master",
      ]
    case .apiserver: return cluster.apiServer(instance, advertising: configuration.address.text, store: store)
    case .balance:
      return cluster.balancer(
        .floating(store, serversFile: layout.apiServersFile),
        listeningOn: address(of: process)?.text(port: MachineLayout.floatingPort))
        + flag("election-port", process == .secondBalancer ? "\(MachineLayout.secondElectionPort)" : nil)
    case .scheduler: return component(.scheduler)
    case .controllerManager: return component(.controllerManager)
    case .cloudControllerManager: return component(.cloudControllerManager)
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

  private var store: ClusterRoles.Store {
    let directory = layout.storeCertificates
    return ClusterRoles.Store(
      urls: ["https://" + configuration.address.text(port: MachineLayout.storeClientPort)],
      caFile: directory + "/ca.crt", certificateFile: directory + "/client.crt",
      keyFile: directory + "/client.key")
  }

  private func cluster(_ settings: ClusterSettings) -> ClusterRoles {
    var roles = ClusterRoles(credentials: layout.credentials)
    roles.endpoint = settings.endpoint.map {
      HostText.joined(IPAddress($0.host)?.text ?? $0.host, port: $0.port)
    }
    roles.podNetworks = settings.podNetworks.commaSeparated
    roles.serviceNetworks = settings.serviceNetworks.commaSeparated
    roles.clusterDNS = settings.clusterDNS.text
    roles.loadBalancerPool = settings.loadBalancerPool
    roles.nodeLoadBalancers = settings.nodeLoadBalancers
    roles.encryptionFile = layout.encryptionFile
    roles.masterJoinDirectory = layout.stateDirectory
    // Balancers probe once a second, and leave a server after two probes.
    roles.shutdownDelay = .seconds(3)
    return roles
  }

  private func flag(_ name: String, _ value: String?) -> [String] { value.map { ["--\(name)=\($0)"] } ?? [] }
}
