import ControllerRuntime
import KubeClient
import KubeObject
import Testing

@testable import KubeMonitor

@Suite struct MoveTrackerTests {
  private func cluster(with pods: JSONValue...) -> Cluster {
    Cluster(nodes: [node("dead", ready: false), node("a"), node("b")], pods: pods)
  }

  private func moves(_ cluster: Cluster) -> [String] {
    cluster.view.moves.map { "\($0.fromPod)@\($0.fromNode) \($0.toPod)@\($0.toNode)" }
  }

  @Test func `the replacement of a pod on a dead node is a move, once it is bound`() {
    var cluster = cluster(with: pod("old", on: "dead"))

    cluster.put(.pods, pod("old", on: "dead", terminating: true))
    cluster.put(.pods, pod("other", on: "a", owner: "database"))
    cluster.put(.pods, pod("new", on: "", ready: false))
    #expect(moves(cluster).isEmpty)
    cluster.put(.pods, pod("new", on: "b", ready: false))
    cluster.put(.pods, pod("new", on: "b"))

    #expect(moves(cluster) == ["old@dead new@b"])
    #expect(cluster.view.moves.map(\.owner) == ["ReplicaSet/web"])
    #expect(cluster.view.nodes.map(\.name) == ["dead", "b", "a"])
    #expect(cluster.view.nodes.flatMap(\.pods).map(\.movedFrom) == [nil, "dead", nil])
    cluster.wait(seconds: 61)
    #expect(cluster.view.nodes.flatMap(\.pods).compactMap(\.movedFrom).isEmpty)
  }

  @Test func `a pod moves only once`() {
    var cluster = cluster(with: pod("old", on: "dead"))

    cluster.put(.pods, pod("old", on: "dead", terminating: true))
    cluster.put(.pods, pod("old", on: "dead", ready: false, terminating: true))
    cluster.put(.pods, pod("new", on: "a"))
    cluster.remove(.pods, pod("old", on: "dead", terminating: true))
    cluster.put(.pods, pod("extra", on: "b"))

    #expect(moves(cluster) == ["old@dead new@a"])
  }

  @Test func `an eviction from a healthy node is a move, and scaling is not`() {
    var cluster = cluster(with: pod("scaled", on: "a"), pod("drained", on: "a"))

    cluster.put(.pods, pod("scaled", on: "a", terminating: true))
    cluster.put(.pods, pod("added", on: "b"))
    cluster.put(.pods, pod("drained", on: "a", terminating: true, evicted: true))
    cluster.put(.pods, pod("new", on: "b"))

    #expect(moves(cluster) == ["drained@a new@b"])
  }

  @Test func `a pod of a StatefulSet is replaced by its namesake, however late it is removed`() {
    var cluster = cluster(with: pod("db-0", on: "dead", kind: "StatefulSet"))
    let terminating = pod("db-0", on: "dead", kind: "StatefulSet", terminating: true)

    cluster.put(.pods, terminating)
    cluster.wait(seconds: 3600)
    cluster.remove(.pods, terminating)
    cluster.put(.pods, pod("db-1", on: "a", kind: "StatefulSet"))
    cluster.put(.pods, pod("db-0", on: "b", uid: "second", kind: "StatefulSet"))

    #expect(moves(cluster) == ["db-0@dead db-0@b"])
  }

  @Test func `pods of a DaemonSet, and pods that come much later, are no replacements`() {
    var cluster = cluster(
      with: pod("agent", on: "dead", owner: "agent", kind: "DaemonSet"), pod("old", on: "dead"))

    cluster.remove(.pods, pod("agent", on: "dead", owner: "agent", kind: "DaemonSet"))
    cluster.put(.pods, pod("agent-2", on: "a", owner: "agent", kind: "DaemonSet"))
    cluster.remove(.pods, pod("old", on: "dead"))
    cluster.wait(seconds: MoveTracker.timeout / 1000)
    cluster.put(.pods, pod("late", on: "a"))

    #expect(moves(cluster).isEmpty)
  }

  @Test func `a move during a broken watch is found in the next list`() {
    var cluster = cluster(with: pod("old", on: "dead"))

    cluster.list(.pods, [pod("new", on: "a"), pod("old", on: "dead", terminating: true)])

    #expect(moves(cluster) == ["old@dead new@a"])
  }

  @Test func `only the newest moves are kept`() {
    var cluster = Cluster(nodes: [node("a")], pods: (0..<60).map { pod("old-\($0)", on: "deleted") })

    cluster.list(.pods, (0..<60).map { pod("new-\($0)", on: "a") })

    #expect(cluster.view.moves.map(\.id) == Array((11...60).reversed()))
  }
}
