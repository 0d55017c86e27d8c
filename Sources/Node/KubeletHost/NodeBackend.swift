internal import ComponentHost
internal import ContainerRuntime
internal import ContainerStatistics
internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import KubeletServer
internal import MetricTypes
internal import PodEnvironment
internal import RemoteCommand

/// Answers the kubelet's HTTPS API from its core and the container runtime.
struct NodeBackend: KubeletBackend {
  let link: ComponentLink<KubeletComponent>
  let runtime: ContainerRuntime
  let document: JSONValue
  /// Writes the series of the kubelet's other parts, such as its certificates and device plugins.
  var writeOtherMetrics: @Sendable (inout MetricText) async -> Void = { _ in }

  /// The statuses are built from a copy, so that requests take no time of the kubelet's thread.
  func pods() async -> [Pod] { await link.read { component, _ in component.kubelet }.pods }

  func runningPods() async -> [Pod] { await runtime.runningPods() }

  func usage(onlyCPUAndMemory: Bool) async -> ResourceUsage {
    await runtime.usage(onlyCPUAndMemory: onlyCPUAndMemory)
  }

  func networks() async -> [String: [InterfaceCounters]] { await runtime.networks() }

  func snapshot() async throws -> NodeSnapshot { try await runtime.snapshot() }

  func volumes() async -> [VolumeUsage] {
    await runtime.podEnvironment.volumeStatistics().map { given in
      func number(_ value: Int64?) -> Int? { value.map { Int($0) } }
      var volume = VolumeUsage(
        podUID: given.podUID, namespace: given.namespace, name: given.volume, time: given.time)
      volume.claim = given.claim
      volume.capacityBytes = number(given.capacityBytes)
      volume.availableBytes = number(given.availableBytes)
      volume.usedBytes = number(given.usedBytes)
      volume.inodes = number(given.inodes)
      volume.inodesFree = number(given.inodesFree)
      volume.inodesUsed = number(given.inodesUsed)
      return volume
    }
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

  func metrics() async -> [UInt8] {
    var text = MetricText()
    runtime.writeMetrics(into: &text)
    await writeOtherMetrics(&text)
    return await link.metrics() + text.bytes + runtime.podEnvironment.volumeMetrics()
  }

  func probeMetrics() -> [UInt8] {
    var text = MetricText()
    runtime.writeProbeMetrics(into: &text)
    return text.bytes
  }

  /// The kubelet is healthy while its core answers. The state of the runtime is the Node's `Ready` condition:
  /// restarting the kubelet would not repair it.
  func healthProblems() async -> [String] { await link.read { _, _ in [] } }

  func configuration() -> JSONValue { document }
}
