import ControllerRuntime
import KubeClient
import KubeObject
import Testing

@testable import KubeMonitor

@Suite struct ConnectivityTests {
  @Test func `the last view is kept and marked stale until the watches resume`() {
    var cluster = Cluster(nodes: [node("a")])
    let began = cluster.now

    for resource in WatchedResource.allCases {
      cluster.receive(resource, .disconnected(.notSent("down")))
      cluster.wait(seconds: 1)
    }
    #expect(cluster.view.state == .stale && cluster.view.staleSince == began)
    #expect(cluster.view.nodes.map(\.name) == ["a"])

    cluster.receive(.nodes, .connected)
    #expect(cluster.view.state == .partial)
    #expect(cluster.view.problems.map(\.resource) == ["pods", "leases", "events"])

    for resource in WatchedResource.allCases { cluster.receive(resource, .connected) }
    #expect(cluster.view.state == .live && cluster.view.staleSince == nil)
  }

  @Test func `open watches are not trusted while no API server is ready`() {
    var cluster = Cluster()
    let (now, unready) = (cluster.now, APIStatus.internalError("no store"))

    cluster.model.connectivity.probed(server: 0, failure: unready, at: now)
    cluster.model.connectivity.probed(server: 1, failure: .notSent("down"), at: now)
    #expect(cluster.view.apiServers.map(\.state) == [.notReady, .unreachable])
    #expect(cluster.view.state == .stale)

    cluster.model.connectivity.probed(server: 1, failure: nil, at: now)
    #expect(cluster.view.state == .live)
  }
}
