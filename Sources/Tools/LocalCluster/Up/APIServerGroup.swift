import APIServer
import ClusterControl
import Configuration
import Host
import Synchronization

/// The API servers of `tern up` and their load balancer: the processes, and their latest samples.
final class APIServerGroup: Sendable {
  private let configuration: KubernetesConfiguration
  private let credentials: ClusterCredentials
  let processes: [ServerProcess]
  private let samples: Mutex<[APIServerSample?]>

  /// Makes keys, certificates and the kubeconfig where they are missing.
  init(_ configuration: KubernetesConfiguration, stores: [MemberConfiguration], directory: String) throws {
    self.configuration = configuration
    let credentials = ClusterCredentials(directory: directory + "/kubernetes")
    self.credentials = credentials
    try Directories.create(credentials.directory)
    let endpoints = stores.map { "\($0.clientURL)" }.joined(separator: ",")
    var options = APIServerOptions(stores: [])
    do {
      try options.use(
        credentials, server: "https://\(configuration.address)",
        hosts: [configuration.address.host] + configuration.replicas.map(\.host))
    } catch {
      throw CommandFailure("cannot set up the API servers' certificates and keys: \(error)")
    }
    var processes = configuration.replicas.enumerated().map { index, address in
      let name = "apiserver-\(index + 1)"
      return ServerProcess(
        name: name, directory: "\(directory)/\(name)",
        arguments: [
          "apiserver", "--etcd-servers", endpoints, "--bind-address", address.host, "--secure-port",
          "\(address.port)", "--advertise-address", address.host, "--cert-dir", credentials.directory,
          "--control-plane-endpoint", "\(configuration.address)", "--claim", "\(directory)/\(name)",
        ])
    }
    processes.append(
      ServerProcess(
        name: "balancer", directory: "\(directory)/balancer",
        arguments: [
          "balance", "--listen", "\(configuration.address)", "--servers",
          configuration.replicas.map { "\($0)" }.joined(separator: ","), "--claim", "\(directory)/balancer",
        ]))
    self.processes = processes
    samples = Mutex(Array(repeating: nil, count: configuration.replicas.count))
  }

  var areReady: Bool { samples.withLock { $0.allSatisfy { $0?.isReady ?? false } } }

  var welcome: [String] {
    [
      "the Kubernetes API is ready at https://\(configuration.address)",
      "try: export KUBECONFIG=\(credentials.kubeconfigFile); kubectl get namespaces",
    ]
  }

  /// Asks each of them twice a second, until the task is cancelled.
  func watch() -> Task<Void, Never> {
    Task.detached { [self] in
      guard let probe = try? APIServerProbe(credentials: credentials) else { return }
      while !Task.isCancelled {
        for (index, address) in configuration.replicas.enumerated() {
          let before = samples.withLock { $0[index] }
          let sample = await probe.sample(host: address.host, port: address.port, after: before)
          samples.withLock { $0[index] = sample }
        }
        try? await Task.sleep(for: .milliseconds(500))
      }
    }
  }

  func rows(_ states: ArraySlice<ServerProcess>) -> [ServerRow] {
    let samples = samples.withLock { $0 }
    return states.enumerated().map { index, process in
      let isAPIServer = index < configuration.replicas.count
      let sample = isAPIServer ? samples[index] : nil
      return ServerRow(
        name: process.name,
        address: "\(isAPIServer ? configuration.replicas[index] : configuration.address)",
        process: process.state, isReady: isAPIServer ? sample?.isReady ?? false : true, sample: sample)
    }
  }
}
