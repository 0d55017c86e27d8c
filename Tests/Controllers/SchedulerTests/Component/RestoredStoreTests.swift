import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import Scheduler

/// After a restore from a backup, a list shows pods as they were earlier.
@Suite struct RestoredStoreTests {
  private var scheduler = Scheduler(seed: 1)
  private let time = ComponentTime(now: Timestamp(seconds: 1000), uptime: .zero)

  init() {
    for feed in Feed.allCases {
      _ = scheduler.handle(.watch(feed.id, .replace([], resourceVersion: "1")), at: time)
    }
    _ = scheduler.handle(.becameLeader, at: time)
    _ = scheduler.handle(.watch(Feed.pods.id, .synchronized), at: time)
  }

  private mutating func listPod(version: String, spec: String) throws {
    let yaml = """
      apiVersion: v1
      kind: Pod
      metadata: {name: web, namespace: default, uid: u, resourceVersion: "\(version)"}
      spec: {schedulerName: default-scheduler, containers: [{name: app, image: app}], \(spec)}
      """
    let object = PackedObject(try YAML.parse(Array(yaml.utf8)))
    _ = scheduler.handle(.watch(Feed.pods.id, .replace([object], resourceVersion: version)), at: time)
  }

  @Test mutating func aPodThatHasItsGatesAgainLeavesTheQueue() throws {
    try listPod(version: "3", spec: "schedulingGates: []")
    #expect(scheduler.queue.activeCount == 1)

    try listPod(version: "2", spec: "schedulingGates: [{name: wait}]")

    #expect(scheduler.queue.activeCount == 0)
  }

  @Test mutating func aPodThatIsNoLongerBoundGivesUpItsRoom() throws {
    try listPod(version: "3", spec: "nodeName: n1")
    #expect(scheduler.cluster.podCount == 1)

    try listPod(version: "2", spec: "schedulingGates: []")

    #expect(scheduler.cluster.podCount == 0)
    #expect(scheduler.queue.activeCount == 1)
  }
}
