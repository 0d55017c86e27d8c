import ControllerRuntime
import InMemoryCluster
import KubeHelpers
import KubeObject
import KubeTypes

@testable import BatchControllers

/// A cluster with the batch controllers, and a kubelet that starts every pod on the node `n1`.
struct BatchScenario {
  let cluster: InMemoryCluster

  init(seed: UInt64 = 1, _ configure: (inout BatchControllerSet.Settings) -> Void = { _ in }) throws {
    var settings = BatchControllerSet.Settings()
    configure(&settings)
    cluster = try InMemoryCluster(controllers: BatchControllerSet.all(settings), seed: seed)
    try cluster.addNode("n1")
    cluster.kubelet = FakeKubelet(node: "n1")
  }

  /// Starts with the Job `work`. `spec` has its fields other than the template.
  init(job spec: String, restartPolicy: String = "Never", seed: UInt64 = 1) throws {
    try self.init(seed: seed)
    try cluster.apply(
      """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: work}
      spec: {template: {spec: {restartPolicy: \(restartPolicy), containers: [{name: main, image: app}]}}, \(spec)}
      """)
    try cluster.settle()
  }

  var manager: HostedProcess { cluster.process("controller-manager")! }
  var status: JobStatus { cluster.get(Job.self, "work")!.status }
  var pods: [Pod] { cluster.list(Pod.self) }
  var active: [Pod] { pods.filter(\.isActive) }
  var activeIndexes: [Int] { active.compactMap { Int($0.annotations[JobPod.indexKey] ?? "") }.sorted() }
  var reasons: [String] { cluster.events.map(\.reason) }

  /// The true conditions, as `Failed/DeadlineExceeded`.
  var conditions: [String] {
    status.conditions.filter { $0.status == .true }.map { "\($0.type)/\($0.reason)" }
  }

  /// Ends the active pod with this index, or the first one.
  func finish(index: Int? = nil, exitCode: Int = 0) throws {
    let pod = active.first { index == nil || $0.annotations[JobPod.indexKey] == index.map(String.init) }
    try cluster.finish(pod?.name ?? "no active pod", exitCode: exitCode)
    try cluster.settle()
  }

  func patchJob(_ spec: String) throws {
    try cluster.patch(Job.self, "work", "spec: {\(spec)}")
    try cluster.settle()
  }

  /// Returns whether ten minutes pass without a write or an event.
  func isAtRest() throws -> Bool {
    _ = (cluster.takeWrites(), cluster.takeEvents())
    try cluster.advance(by: .seconds(600))
    return cluster.writes.isEmpty && cluster.events.isEmpty
  }
}
