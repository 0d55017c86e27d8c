import APICredentials
import ClusterControl
import Configuration
import Host
import KubeClient
import KubeObject
import LocalNodes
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
    let endpoints = store.members.map { "\($0.clientURL)" }.joined(separator: ",")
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
    var shared = ["not-ready", "unreachable"].flatMap { taint in
      evictionDelay.map { ["--default-\(taint)-toleration-seconds", "\($0.components.seconds)"] } ?? []
    }
    shared += store.tlsArguments(ca: "--etcd-cafile", certificate: "--etcd-certfile", key: "--etcd-keyfile")
    if !services.isEmpty {
      shared += ["--service-cluster-ip-range", services.map(\.text).joined(separator: ",")]
    }
    if runtime.plan != nil {
      shared += ["--authorize-node-components", "--enable-resource-metrics"]
      // The connections of a killed node never close, and `tern down` does not wait for 30 s.
      shared += ["--shutdown-timeout", "2s"]
      if credentials.canSign { shared += ["--kubelet-certificate-authority", credentials.caFile] }
    }
    var processes = layout.listening.enumerated().map { index, address in
      let name = "apiserver-\(index + 1)"
      return ServerProcess(
        name: name, directory: "\(directory)/\(name)",
        arguments: [
          "apiserver", "--etcd-servers", endpoints, "--bind-address", address.host, "--secure-port",
          "\(address.port)", "--advertise-address", layout.advertised[index].host, "--cert-dir",
          credentials.directory,
          "--control-plane-endpoint", "\(configuration.address)", "--claim", "\(directory)/\(name)",
        ] + shared)
    }
    // Whoever raises the election timeout expects pauses of that length, also of the API servers.
    let failureTimeout = min(max(store.timing.electionTimeout * 2, .milliseconds(200)), .seconds(3600))
    processes.append(
      ServerProcess(
        name: "balancer", directory: "\(directory)/balancer",
        arguments: [
          "balance", "--listen", "\(configuration.address)", "--servers",
          layout.listening.map { "\($0)" }.joined(separator: ","), "--claim", "\(directory)/balancer",
          "--failure-timeout", "\(failureTimeout / .seconds(1))", "--reset-timeout", "2s",
        ]))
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

  var welcome: [String] {
    [
      "the Kubernetes API is ready at https://\(configuration.address)",
      "try: export KUBECONFIG=\(credentials.kubeconfigFile); kubectl get namespaces",
    ]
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
        isReady: isAPIServer ? sample?.isReady ?? false : server.isListening, sample: sample)
    }
  }
}
