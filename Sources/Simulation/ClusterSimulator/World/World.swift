internal import Bytes
internal import InMemoryCluster
internal import KubeClient
internal import KubeObject
internal import KubeTypes

/// The simulated cluster and what workloads, faults and invariants share.
final class World {
  let cluster: InMemoryCluster
  let story: Story
  let managers: Election
  let schedulers: Election
  let machines: Machines
  var random: SplitMix64
  /// Whether the phase of faults and users is over.
  var isCalm = false
  private(set) var reached: Set<CoveragePoint> = []
  /// The first one, which ends the run.
  private(set) var violation: Violation?
  private var outages: [Range<Duration>] = []

  init(_ scenario: Scenario, echo: ((String) -> Void)?) throws {
    random = SplitMix64(seed: SplitMix64.mixed(scenario.seed))
    cluster = try InMemoryCluster(seed: random.next(), createsDefaultAccounts: false)
    story = Story(cluster, echo: echo)
    managers = Election("manager", ControlPlane.startControllerManagers(in: cluster), cluster, story)
    schedulers = Election(
      "scheduler", ControlPlane.startSchedulers(in: cluster, random: random.split()), cluster, story)
    machines = Machines(
      cluster, provisionsVolumes: scenario.workloads.contains(.statefulSet), random: random.split())
    for _ in 0..<scenario.nodes { machines.add() }
  }

  var processes: [HostedProcess] { managers.replicas + schedulers.replicas + machines.processes }

  /// The time for which the control plane has been up. Nobody can learn or do anything in an outage, so all bounds
  /// on staleness are measured by this clock.
  var activeTime: Duration {
    let now = cluster.uptime
    return outages.reduce(now) { $0 - (min(now, $1.upperBound) - $1.lowerBound) }
  }

  func stopControlPlane(for period: Duration) {
    precondition(cluster.isControlPlaneUp, "outages do not overlap")
    outages.append(cluster.uptime..<cluster.uptime + period)
    cluster.stopControlPlane(for: period)
  }

  func reach(_ point: CoveragePoint) { reached.insert(point) }

  func violate(_ invariant: Invariant, _ message: String, about subject: String = "") {
    violate(Violation(invariant, message, about: subject))
  }

  func violate(_ found: Violation) {
    guard violation == nil else { return }
    violation = found
    story.close()
    cluster.fail(found.description)
  }

  // MARK: Users

  /// Does something as a user, who may well find that the object is gone or that a budget forbids it.
  func user(_ action: String, _ body: (InMemoryCluster) throws -> Void) {
    story.note("user: \(action)")
    do {
      try body(cluster)
    } catch let status as APIStatus where [403, 404, 409, 429].contains(status.code) {
      return
    } catch {
      preconditionFailure("the workload sent an invalid request to \(action): \(error)")
    }
  }

  func pods(of app: String) -> [Pod] {
    cluster.list(Pod.self, in: "default", labels: ["app": app]).filter { !$0.isDeleting }
  }

  func deleteAnyPod(of app: String) {
    guard let pod = random.any(of: pods(of: app)) else { return }
    user("delete pod \(pod.name)") { try $0.delete(Pod.self, pod.name) }
  }

  func scale<Object: ResourceView>(_ type: Object.Type, _ name: String, to replicas: Int) {
    user("scale \(name) to \(replicas)") { try $0.patch(type, name, "spec: {replicas: \(replicas)}") }
  }

  /// Replaces the pod template of a workload.
  func roll<Object: ResourceView>(_ type: Object.Type, _ name: String, to template: PodManifest) {
    user("set the image of \(name) to \(template.image)") {
      try $0.patch(type, name, type: .json, "[{op: replace, path: /spec/template, value: \(template.yaml)}]")
    }
  }
}
