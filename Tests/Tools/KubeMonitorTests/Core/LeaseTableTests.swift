import ComponentHost
import ControllerRuntime
import KubeClient
import KubeObject
import Testing

@testable import KubeMonitor

@Suite struct LeaseTableTests {
  private func lease(_ name: String, heldBy holder: String, renewed: Timestamp) -> JSONValue {
    let spec: JSONValue = [
      "holderIdentity": .string(holder + "_1_uuid"), "leaseDurationSeconds": 10,
      "renewTime": .string(renewed.microText),
    ]
    return ["metadata": ["name": .string(name)], "spec": spec]
  }

  private func schedulers(_ cluster: Cluster) -> [String] {
    cluster.view.components[0].instances.map { "\($0.name) \($0.state.rawValue)" }
  }

  @Test func `the election alone shows the leader, and says nothing of standbys`() {
    var cluster = Cluster()

    cluster.put(.leases, lease("kube-scheduler", heldBy: "a", renewed: cluster.time))
    cluster.put(.leases, lease("kube-scheduler-of-others", heldBy: "b", renewed: cluster.time))

    #expect(schedulers(cluster) == ["a active"])
    #expect(cluster.view.components.map(\.role) == ["scheduler", "controller-manager"])
    #expect(!cluster.view.components[0].standbysKnown)
  }

  @Test func `the former cloud Lease shows a leader only while Tern holds it`() {
    var cluster = Cluster()
    var former = lease(ComponentRole.formerCloudLease, heldBy: "a", renewed: cluster.time)

    cluster.put(.leases, former)
    let shown = cluster.view.components.flatMap(\.instances).map { "\($0.name) \($0.state.rawValue)" }
    #expect(shown == ["a active"] && cluster.view.components.count == 3)

    let foreign: JSONValue = ["holderIdentity": "a_uuid", "leaseDurationSeconds": 10]
    former["spec"] = foreign
    cluster.put(.leases, former)
    #expect(cluster.view.components.count == 2)
  }

  @Test func `a Lease expires by the monitor's clock, whatever the holder's says`() {
    var cluster = Cluster()
    let behind = lease("kube-scheduler", heldBy: "a", renewed: cluster.time.adding(seconds: -9999))

    cluster.put(.leases, behind)
    #expect(schedulers(cluster) == ["a active"])

    cluster.wait(seconds: 11)
    cluster.list(.leases, [behind])
    #expect(schedulers(cluster) == ["a expired"])
  }

  @Test func `instance Leases show standbys, and for an hour those that stopped`() {
    var cluster = Cluster()

    cluster.list(
      .leases,
      [
        lease("kube-scheduler", heldBy: "a", renewed: cluster.time),
        lease("kube-scheduler.a", heldBy: "a", renewed: cluster.time),
        lease("kube-scheduler.b", heldBy: "b", renewed: cluster.time),
        lease("kube-scheduler.c", heldBy: "c", renewed: cluster.time.adding(seconds: -300)),
        lease("kube-scheduler.d", heldBy: "d", renewed: cluster.time.adding(seconds: -7200)),
      ])

    #expect(schedulers(cluster) == ["a active", "b standby", "c stopped"])
    #expect(cluster.view.components.map(\.standbysKnown) == [true, false])
  }

  @Test func `the caller knows better whether a process runs, but not whether it leads`() {
    var cluster = Cluster()
    cluster.put(.leases, lease("kube-scheduler", heldBy: "a", renewed: cluster.time))

    cluster.model.leases.knownInstances = [
      KnownInstance(name: "a", role: .scheduler, isRunning: false),
      KnownInstance(name: "b", role: .scheduler, isRunning: true),
    ]
    #expect(schedulers(cluster) == ["a stopped", "b standby"])

    cluster.receive(.leases, .disconnected(.notSent("down")))
    #expect(schedulers(cluster) == ["a stopped", "b unknown"])
  }
}
