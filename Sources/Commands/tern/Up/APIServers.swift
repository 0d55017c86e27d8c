import APIServer
import ArgumentParser
import Configuration
import Synchronization

/// The API servers of `tern up` and the balancer before them: their processes, and what they say of
/// themselves.
final class APIServers: Sendable {
  private let configuration: KubernetesConfiguration
  private let credentials: ClusterCredentials
  let processes: [MemberProcess]
  private let samples: Mutex<[ReplicaSample?]>

  /// Makes keys, certificates and the kubeconfig where they are missing.
  init(_ configuration: KubernetesConfiguration, stores: [MemberConfiguration], directory: String) throws {
    self.configuration = configuration
    let credentials = ClusterCredentials(directory: directory + "/kubernetes")
    self.credentials = credentials
    if let trouble = Directories.make(credentials.directory) {
      StandardError.print(trouble)
      throw ExitCode.failure
    }
    let endpoints = stores.map { "\($0.clientURL)" }.joined(separator: ",")
    var options = ReplicaOptions(stores: [])
    do {
      try options.use(
        credentials, server: "https://\(configuration.address)",
        hosts: [configuration.address.host] + configuration.replicas.map(\.host))
    } catch {
      StandardError.print("the API servers' keys: \(error)")
      throw ExitCode.failure
    }
    var processes = configuration.replicas.enumerated().map { index, address in
      let name = "apiserver-\(index + 1)"
      return MemberProcess(
        name: name, directory: "\(directory)/\(name)",
        arguments: [
          "apiserver", "--etcd-servers", endpoints, "--bind-address", address.host, "--secure-port",
          "\(address.port)", "--advertise-address", address.host, "--cert-dir", credentials.directory,
          "--control-plane-endpoint", "\(configuration.address)", "--claim", "\(directory)/\(name)",
        ])
    }
    processes.append(
      MemberProcess(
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
      "the Kubernetes API serves at https://\(configuration.address)",
      "try: export KUBECONFIG=\(credentials.kubeconfigFile); kubectl get namespaces",
    ]
  }

  /// Asks each of them twice a second, until the task is cancelled.
  func watch() -> Task<Void, Never> {
    Task.detached { [self] in
      guard let probe = try? ReplicaProbe(credentials: credentials) else { return }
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

  func rows(_ states: ArraySlice<MemberProcess>) -> [ServerRow] {
    let samples = samples.withLock { $0 }
    return states.enumerated().map { index, process in
      let isReplica = index < configuration.replicas.count
      let sample = isReplica ? samples[index] : nil
      return ServerRow(
        name: process.name,
        address: "\(isReplica ? configuration.replicas[index] : configuration.address)",
        process: process.state, isReady: isReplica ? sample?.isReady ?? false : true, sample: sample)
    }
  }
}

/// A line of the live view.
struct ServerRow {
  var name: String
  var address: String
  var process: MemberProcess.State
  var isReady: Bool
  var sample: ReplicaSample?

  var isGone: Bool { if case .ended = process { true } else { false } }
  var isWell: Bool { if case .running = process { isReady } else { false } }

  var state: String {
    switch process {
    case .notStarted: "starting"
    case .running: isReady ? "ready" : "not ready"
    case .paused: "paused"
    case .ended(.signal(let signal)): "killed (\(signal))"
    case .ended(.code(let code)): "exited (\(code))"
    }
  }
}
