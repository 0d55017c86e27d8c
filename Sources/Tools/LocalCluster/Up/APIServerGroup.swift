import APICredentials
import ClusterControl
import Console
import Host
import KubeClient
import KubeObject
import LocalMasters
import LocalNodes
import RoleArguments
import StoreConfiguration
import Synchronization

/// The API servers of `tern up` and their load balancer: the processes, and their latest samples.
final class APIServerGroup: Sendable {
  private let configuration: KubernetesConfiguration
  let layout: APIServerLayout
  private let credentials: ClusterCredentials
  /// The API servers, followed by the load balancer.
  let servers: [LocalServer]
  private let firstProbe: APIServerProbe
  private let outcomes: Mutex<[APIServerProbe.Outcome]>

  /// Makes keys, certificates and the kubeconfig where they are missing.
  /// - Parameter services: The ranges of Services, or none for the API servers' default.
  init(
    _ configuration: KubernetesConfiguration, store: ClusterConfiguration, evictionDelay: Duration?,
    runtime: NodeRuntime, services: [CIDR], directory: String
  ) throws {
    self.configuration = configuration
    let layout = APIServerLayout(configuration, plan: runtime.plan)
    self.layout = layout
    let credentials = ClusterCredentials(directory: directory + "/kubernetes")
    self.credentials = credentials
    try Directories.create(credentials.directory)
    let network = (services.first ?? CIDR(ClusterCredentials.defaultServiceRange))?.network
    let serviceIPs = network.map { [IPAddress($0.family, $0.number &+ 1)] } ?? []
    let hosts = [configuration.address.host] + layout.advertised.map(\.host)
    do {
      let warnings = try credentials.ensure(
        server: "https://\(configuration.address)",
        hosts: ClusterCredentials.standardHosts(serviceIPs: serviceIPs) + hosts, now: Timestamp.now().seconds,
        createsAccountKey: false)
      for warning in warnings { StandardError.print("warning: \(warning)") }
      firstProbe = try APIServerProbe(credentials: credentials)
    } catch {
      throw CommandFailure("cannot set up the API servers' certificates and keys: \(error)")
    }
    var roles = ClusterRoles.local(credentials, plan: runtime.plan)
    roles.endpoint = "\(configuration.address)"
    roles.serviceNetworks = services.isEmpty ? nil : services.map(\.text).joined(separator: ",")
    roles.evictionDelay = evictionDelay
    let files = store.tls.tools
    let members = ClusterRoles.Store(
      urls: store.members.map { "\($0.clientURL)" }, caFile: files?.caFile.map(Directories.absolute),
      certificateFile: files?.certificateFile.map(Directories.absolute),
      keyFile: files?.keyFile.map(Directories.absolute))
    var processes = layout.listening.enumerated().map { index, address in
      let name = "apiserver-\(index + 1)"
      let instance = ClusterRoles.Instance(
        name: name, bindAddress: address.host, port: Int(address.port), claim: "\(directory)/\(name)")
      let flags = roles.apiServer(instance, advertising: layout.advertised[index].host, store: members)
      return ServerProcess(name: name, directory: "\(directory)/\(name)", arguments: ["apiserver"] + flags)
    }
    // Whoever raises the election timeout expects pauses of that length, also of the API servers.
    let failureTimeout = min(max(store.timing.electionTimeout * 2, .milliseconds(200)), .seconds(3600))
    let balancer = ClusterRoles.Balancer.single(
      servers: layout.listening.map { "\($0)" }, failureTimeout: failureTimeout,
      claim: "\(directory)/balancer")
    processes.append(
      ServerProcess(
        name: "balancer", directory: "\(directory)/balancer",
        arguments: ["balance"] + roles.balancer(balancer, listeningOn: roles.endpoint)))
    servers = zip(processes, layout.listening + [configuration.address]).map {
      LocalServer($0, kind: $0.name == "balancer" ? .balancer : .apiserver, addresses: [$1])
    }
    outcomes = Mutex(Array(repeating: APIServerProbe.Outcome(), count: configuration.replicas.count))
  }

  /// The names of the API servers that are not ready, each with the cause if that is known.
  var unready: [String] {
    zip(servers, outcomes.withLock { $0 }).filter { $1.sample?.isReady != true }.map { server, outcome in
      server.name + (outcome.credentialsError.map { " (\($0))" } ?? "")
    }
  }

  var hasReadyServer: Bool {
    outcomes.withLock { $0.contains { $0.sample?.isReady == true } }
  }

  var welcome: Welcome {
    Welcome(
      events: ["the Kubernetes API is ready at https://\(configuration.address)"],
      hints: [
        .command(
          ShellCommand(
            ShellCommand(["export", "KUBECONFIG=\(credentials.kubeconfigFile)"]),
            then: ShellCommand(["kubectl", "get", "namespaces"])))
      ])
  }

  /// Asks each of them twice a second, until the task is cancelled. Without a live view it asks only whether they
  /// are ready.
  func watch(forLiveView: Bool, _ pace: PollPace) -> Task<Void, Never> {
    Task.detached { [self] in
      var probe = firstProbe
      while !Task.isCancelled {
        if probe.isOutdated, let renewed = try? APIServerProbe(credentials: credentials) {
          probe.close()
          probe = renewed
        }
        for (index, address) in layout.listening.enumerated() {
          let before = outcomes.withLock { $0[index].sample }
          let outcome = await probe.sample(address, after: before, readsMetrics: forLiveView)
          outcomes.withLock { $0[index] = outcome }
        }
        try? await Task.sleep(for: pace.pause(usual: .milliseconds(500), isReady: unready.isEmpty))
      }
    }
  }

  func rows(_ servers: ArraySlice<LocalServer>) -> [ServerRow] {
    let outcomes = outcomes.withLock { $0 }
    return servers.enumerated().map { index, server in
      let isAPIServer = index < configuration.replicas.count
      let sample = isAPIServer && server.isListening ? outcomes[index].sample : nil
      return ServerRow(
        name: server.name, address: "\(server.addresses[0])", process: server.process.state,
        isReady: isAPIServer ? sample?.isReady ?? false : server.isListening, figures: sample?.figures)
    }
  }
}
