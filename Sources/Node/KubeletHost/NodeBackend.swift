internal import ComponentHost
internal import ContainerRuntime
internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import KubeletServer
internal import Metrics
internal import RemoteCommand

/// Answers the kubelet's HTTPS API from its core and the container runtime.
struct NodeBackend: KubeletBackend {
  let link: ComponentLink<KubeletComponent>
  let runtime: ContainerRuntime
  let document: JSONValue

  /// The statuses are built from a copy, so that requests take no time of the kubelet's thread.
  func pods() async -> [Pod] { await link.read { component, _ in component.kubelet }.pods }

  func usage(onlyCPUAndMemory: Bool) async -> ResourceUsage {
    await runtime.usage(onlyCPUAndMemory: onlyCPUAndMemory)
  }

  func logPath(containerID: String) async throws -> String {
    try await runtime.logPath(containerID: containerID)
  }

  func isRunning(containerID: String) async throws -> Bool {
    try await runtime.isRunning(containerID: containerID)
  }

  func execURL(containerID: String, command: [String], streams: StreamOptions) async throws -> String {
    try await runtime.execURL(
      containerID: containerID, command: command, stdin: streams.stdin, stdout: streams.stdout,
      stderr: streams.stderr, tty: streams.tty)
  }

  func attachURL(containerID: String, streams: StreamOptions) async throws -> String {
    try await runtime.attachURL(
      containerID: containerID, stdin: streams.stdin, stdout: streams.stdout, stderr: streams.stderr,
      tty: streams.tty)
  }

  func portForwardURL(podUID: String, ports: [Int]) async throws -> String {
    try await runtime.portForwardURL(podUID: podUID, ports: ports)
  }

  func metrics() async -> [UInt8] { await link.metrics() }

  /// The kubelet is healthy while its core answers. The state of the runtime is the Node's `Ready` condition:
  /// restarting the kubelet would not repair it.
  func healthProblems() async -> [String] { await link.read { _, _ in [] } }

  func configuration() -> JSONValue { document }
}
