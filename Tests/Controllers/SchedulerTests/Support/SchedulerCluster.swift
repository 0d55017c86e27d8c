import ComponentConfig
import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes
import MetricTypes
import Scheduler

let configurationHeader = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"

func configuration(_ yaml: String) throws(ConfigurationFieldError) -> SchedulerConfiguration {
  try SchedulerConfiguration(parsing: Array((configurationHeader + yaml).utf8))
}

extension InMemoryCluster {
  /// Creates a cluster with the nodes `n1` and so on, each with 4 CPUs, in the zones `a` and `b` by turns.
  static func withScheduler(nodes: Int, configuration yaml: String = "", seed: UInt64 = 1) throws
    -> InMemoryCluster
  {
    let cluster = try InMemoryCluster(seed: seed)
    for number in 1..<nodes + 1 { try cluster.addNode(number: number) }
    try cluster.startScheduler("scheduler", configuration: yaml, seed: seed)
    return cluster
  }

  @discardableResult
  func startScheduler(
    _ name: String, configuration yaml: String = "", leads: Bool = true, seed: UInt64 = 1
  ) throws -> HostedProcess {
    let settings = try configuration(yaml)
    return start(name, as: .scheduler, leads: leads) { Scheduler(configuration: settings, seed: seed) }
  }

  func addNode(number: Int) throws {
    let zone = number % 2 == 1 ? "a" : "b"
    try addNode(
      "n\(number)", labels: ["kubernetes.io/hostname": "n\(number)", "topology.kubernetes.io/zone": zone])
  }

  /// - Parameters:
  ///   - spec: More fields of the spec in YAML's flow style. `metadata` and `container` are the same.
  func addPod(
    _ name: String, cpu: String = "100m", metadata: String = "", spec: String = "", container: String = ""
  ) throws {
    try apply(
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: \(name), \(metadata)}
      spec: {containers: [{name: app, image: app, resources: {requests: {cpu: "\(cpu)"}}, \(container)}], \(spec)}
      """)
  }

  /// Adds a pod, lets the scheduler work, and returns the pod's node or else why it has none.
  func schedule(
    _ name: String, cpu: String = "100m", metadata: String = "", spec: String = "", container: String = ""
  ) throws -> String {
    try addPod(name, cpu: cpu, metadata: metadata, spec: spec, container: container)
    return try outcome(name)
  }

  /// Lets the scheduler work, and returns the pod's node or else why it has none.
  func outcome(_ name: String) throws -> String {
    try settle()
    guard let pod = get(Pod.self, name) else { return "gone" }
    return pod.spec.nodeName.isEmpty ? pod.status.condition("PodScheduled")?.message ?? "" : pod.spec.nodeName
  }

  func removePod(_ name: String) throws { try delete(Pod.self, name, gracePeriodSeconds: 0) }

  var podsByNode: [String: Int] { list(Pod.self).reduce(into: [:]) { $0[$1.spec.nodeName, default: 0] += 1 } }

  func metrics(of process: String = "scheduler") -> String {
    var text = MetricText()
    self.process(process)?.component?.writeMetrics(into: &text, at: ComponentTime(now: now, uptime: uptime))
    return String(decoding: text.bytes, as: UTF8.self)
  }
}
