internal import ComponentHost
internal import ContainerRuntime
internal import HostNetworking
package import KubeObject
internal import KubeTypes
internal import Kubelet
package import Logging
internal import NIOPosix
internal import NodeCredentials
internal import NodeNetwork

/// The Node of an arbiter: a kubelet's core with room for no pod, and the pings of its neighbors.
///
/// The core registers the Node, renews its Lease, and rejects any pod that is bound to it. So to the controllers and to
/// `tern upgrade`, an arbiter is a node like any other, and they need no second way of telling that it is alive.
package struct ArbiterNode: Sendable {
  private let name: String
  private let addresses: [IPAddress]
  private var credentials: NodeCredentials.Settings
  private let logger: Logger

  /// `addresses` is not empty. `directory` has the certificate that `kubeconfig` names.
  package init(name: String, addresses: [IPAddress], kubeconfig: String, directory: String, logger: Logger) {
    (self.name, self.addresses, self.logger) = (name, addresses, logger)
    credentials = NodeCredentials.Settings(nodeName: name, kubeconfig: kubeconfig)
    (credentials.certificateDirectory, credentials.rotatesClientCertificate) = (directory, true)
  }

  /// Runs until the task is cancelled. Throws only if it cannot start.
  package func run() async throws {
    let credentials = try NodeCredentials(
      credentials, group: MultiThreadedEventLoopGroup.singleton, logger: logger)
    let kubelet = Kubelet(try description(), settings: Kubelet.Settings())
    let host = ComponentHost(.init(name: "kubelet", config: credentials.clientConfig()), logger: logger)
    try await host.run(KubeletComponent(kubelet)) { link in
      await withDiscardingTaskGroup { tasks in
        tasks.addTask(executorPreference: globalConcurrentExecutor) { await credentials.run() }
        tasks.addTask {
          await link.runSibling(ArbiterAgent(nodeName: name)) { link in
            ArbiterAgent.startPings(link)
            for await _ in link.effects {}
          }
        }
        await Self.actAsEmptyRuntime(link)
      }
    }
  }

  private func description() throws -> NodeDescription {
    var node = NodeDescription(name: name, address: addresses[0])
    node.secondaryAddress = addresses.dropFirst().first
    node.labels = [Node.arbiterLabel: "true", AddressHolder.excludedLabel: "true"]
    node.taints = [.with { ($0.key, $0.effect) = (Node.arbiterLabel, .noSchedule) }]
    node.capacity = ["pods": Quantity(0)]
    node.info = try MachineInfo.read(rootDirectory: "/").system.with {
      $0.kubeletVersion = NodeDescription.kubeletVersion
    }
    return node
  }

  /// No pod is admitted, so the only calls are those that clean up after a rejected one.
  private static func actAsEmptyRuntime(_ link: ComponentLink<KubeletComponent>) async {
    func deliver(_ input: Kubelet.Input) { link.send { $0.deliver(input, at: $1) } }
    deliver(.staticPods([]))
    deliver(.runtimePods([]))
    deliver(.runtimeStatus(RuntimeStatus(name: "", version: "")))
    for await case .call(let call) in link.effects {
      deliver(.runtimeResult(RuntimeResult(call, state: PodRuntimeState())))
    }
  }
}
