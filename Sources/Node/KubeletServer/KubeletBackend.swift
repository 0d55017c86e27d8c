package import ContainerStatistics
package import KubeObject
package import KubeTypes
package import Kubelet
package import RemoteCommand

/// What the kubelet's HTTPS API serves. Container IDs are the runtime's, without a prefix such as `containerd://`.
package protocol KubeletBackend: Sendable {
  /// Returns the node's pods with their local status, static pods included.
  func pods() async -> [Pod]
  /// Returns the pods of which the runtime runs something, with only names and images.
  func runningPods() async -> [Pod]
  func usage(onlyCPUAndMemory: Bool) async -> ResourceUsage
  /// Returns the interfaces by pod UID, with the node's own under the empty string.
  func networks() async -> [String: [InterfaceCounters]]
  func volumes() async -> [VolumeUsage]
  /// Measures all cgroups, for `/metrics/cadvisor`.
  func snapshot() async throws -> NodeSnapshot

  func logPath(containerID: String) async throws -> String
  /// Returns false for a container that the runtime doesn't know, and throws if the runtime can't be reached.
  func isRunning(containerID: String) async throws -> Bool

  /// Each of these returns a URL of the runtime's streaming server, which is valid for one request.
  func execURL(containerID: String, command: [String], streams: StreamOptions) async throws -> String
  func attachURL(containerID: String, streams: StreamOptions) async throws -> String
  func portForwardURL(podUID: String, ports: [Int]) async throws -> String

  /// Returns the page for `/metrics`, in the Prometheus text format.
  func metrics() async -> [UInt8]
  /// Returns the page for `/metrics/probes`.
  func probeMetrics() async -> [UInt8]
  /// Returns one line for each failed health check.
  func healthProblems() async -> [String]
  /// Returns the KubeletConfiguration in force, for `/configz`.
  func configuration() -> JSONValue
}
