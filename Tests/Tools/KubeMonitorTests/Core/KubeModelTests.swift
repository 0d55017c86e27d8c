import ControllerRuntime
import KubeClient
import KubeObject
import KubeTypes
import Reporting
import Testing

@testable import KubeMonitor

@Suite struct KubeModelTests {
  @Test func `totals and counts follow each change`() {
    var cluster = Cluster(nodes: [node("a"), node("b")], pods: [pod("one", on: "a"), pod("two", on: "a")])
    var finished = pod("two", on: "a")
    finished.set("status", "phase", to: "Succeeded")

    cluster.put(.pods, pod("three", on: "", ready: false))
    cluster.put(.pods, pod("four", on: "", ready: false))
    cluster.put(.pods, pod("four", on: "b"))
    cluster.put(.pods, pod("one", on: "a", ready: false))
    cluster.put(.pods, finished)
    cluster.put(.nodes, node("c", ready: false))
    cluster.put(.nodes, node("d"))
    cluster.remove(.nodes, node("d"))

    let view = cluster.view
    #expect(
      view.totals == KubeView.Totals(nodes: 3, readyNodes: 2, pods: 3, readyPods: 1, unscheduledPods: 1))
    #expect(
      view.nodes.map { "\($0.name) \($0.readyPodCount)/\($0.podCount)" } == ["c 0/0", "a 0/1", "b 1/1"])
    #expect(view.nodes.map(\.message) == ["silent", nil, nil])
    #expect(view.unscheduled.map(\.name) == ["three"])
  }

  @Test func `a new list drops what it does not contain`() {
    var cluster = Cluster(nodes: [node("a"), node("b")], pods: [pod("one", on: "a"), pod("two", on: "b")])

    cluster.list(.nodes, [node("b")])
    cluster.list(.pods, [pod("two", on: "b")])

    #expect(
      cluster.view.totals
        == KubeView.Totals(nodes: 1, readyNodes: 1, pods: 1, readyPods: 1, unscheduledPods: 0))
  }

  @Test func `nodes that are down come first, and those that changed follow for a minute`() {
    var cluster = Cluster(nodes: [node("n-10"), node("n-2"), node("n-9", ready: false), node("n-1")])

    cluster.put(.nodes, node("n-9"))
    cluster.put(.nodes, node("n-10", ready: false))
    cluster.put(.nodes, node("n-2"))
    #expect(cluster.view.nodes.map(\.name) == ["n-10", "n-9", "n-1", "n-2"])

    cluster.wait(seconds: 61)
    #expect(cluster.view.nodes.map(\.name) == ["n-10", "n-1", "n-2", "n-9"])
  }

  @Test func `a silent node comes first, although it is ready`() {
    var cluster = Cluster(nodes: [node("a"), node("b")])
    var silent = node("b")
    silent.set("metadata", "labels", to: ["tern.dev/silent": "avoided"])

    cluster.put(.nodes, silent)

    #expect(cluster.view.nodes.map(\.silence) == ["avoided", nil])
  }

  @Test func `a node whose name comes in two encodings can be removed`() {
    var cluster = Cluster(nodes: [node("\u{e9}1"), node("\u{e9}2")])

    cluster.put(.nodes, node("e\u{301}1"))
    cluster.remove(.nodes, node("e\u{301}1"))

    #expect(cluster.view.nodes.map(\.name) == ["\u{e9}2"])
  }

  @Test func `a query filters and pages, whatever its arguments`() {
    let cluster = Cluster(nodes: (1...12).map { node("node-\($0)") })

    let page = cluster.page(NodeQuery(filter: "E-1", offset: 1, limit: 2))

    #expect(page.nodes.map(\.name) == ["node-10", "node-11"])
    #expect(page.nodePage.matching == 4)
    #expect(cluster.page(NodeQuery(offset: .max, limit: .max)).nodes.isEmpty)
    #expect(cluster.page(NodeQuery(offset: .min, limit: .min)).nodes.isEmpty)
    #expect(
      cluster.page(NodeQuery(filter: String(repeating: "é", count: 999))).nodePage.filter.utf8.count == 253)
  }

  @Test func `a crowded node shows the pods that are in trouble`() throws {
    let pods = (100..<200).map { pod("pod-\($0)", on: "a", ready: $0 != 199) }

    let shown = try #require(Cluster(nodes: [node("a")], pods: pods).view.nodes.first)

    #expect(shown.podCount == 100)
    #expect(shown.pods.map(\.name) == (100..<123).map { "pod-\($0)" } + ["pod-199"])
  }

  @Test func `the view of 5,000 nodes and 30,000 pods is small, and leads to the node that failed`() throws {
    // Building 30,000 whole objects would take a debug build many seconds.
    var record = PodRecord(Pod(pod("pod", on: "")))
    let pods = (0..<30_000).map { index in
      record.uid = "pod-\(index)"
      record.key = ObjectKey(namespace: "default", name: record.uid)
      record.node = "node-\(index % 5000)"
      return record
    }
    var cluster = Cluster(nodes: (0..<5000).map { node("node-\($0)") })
    let now = cluster.now
    cluster.model.apply(.pods(.replace(pods)), at: now)

    cluster.put(.nodes, node("node-4321", ready: false))

    let view = cluster.view
    #expect(view.totals.nodes == 5000 && view.totals.pods == 30_000)
    #expect(view.nodes.count == 48 && view.nodes.first?.name == "node-4321")
    #expect(try JSONText.compact(view).count < 50_000)
    #expect(cluster.page(NodeQuery(limit: 5000)).nodes.count == NodeQuery.maxLimit)
  }

  @Test func `the JSON has no environment or annotations, and can be read back`() throws {
    var secretive = pod("one", on: "a")
    secretive.set("metadata", "annotations", to: ["password": "hunter2"])
    secretive.set("spec", "containers", to: [["env": [["name": "PASSWORD", "value": "hunter2"]]]])
    let view = Cluster(nodes: [node("a")], pods: [secretive]).view

    let text = try JSONText.encode(view)

    #expect(text.contains("\"one\"") && !text.contains("hunter2"))
    #expect(try JSONText.decode(KubeView.self, from: Array(text.utf8)) == view)
  }
}
