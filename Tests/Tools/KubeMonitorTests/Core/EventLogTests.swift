import ControllerRuntime
import KubeClient
import KubeObject
import Testing

@testable import KubeMonitor

@Suite struct EventLogTests {
  private func event(_ name: String, at time: Timestamp, message: String = "") -> JSONValue {
    [
      "metadata": ["uid": .string(name)], "involvedObject": ["kind": "Pod", "name": .string(name)],
      "lastTimestamp": .string(time.text), "message": .string(message),
    ]
  }

  @Test func `the newest events are kept, and one that repeats moves to the top`() {
    var cluster = Cluster()
    let start = cluster.time.adding(seconds: -1000)
    cluster.list(.events, (0..<200).map { event("\($0)", at: start.adding(seconds: Int64($0))) })

    cluster.put(.events, event("160", at: cluster.time))
    cluster.put(.events, event("ancient", at: start))

    let others = (150..<200).reversed().filter { $0 != 160 }.map { "Pod/\($0)" }
    #expect(cluster.view.events.map(\.object) == ["Pod/160"] + others)
  }

  @Test func `an event from the future does not stay on top`() {
    var cluster = Cluster()
    cluster.put(.events, event("future", at: cluster.time.adding(seconds: 1_000_000_000)))

    cluster.wait(seconds: 1)
    cluster.put(.events, event("present", at: cluster.time))

    #expect(cluster.view.events.map(\.object) == ["Pod/present", "Pod/future"])
  }

  @Test func `a long message is cut between characters`() {
    var cluster = Cluster()

    cluster.put(.events, event("one", at: cluster.time, message: String(repeating: "é", count: 1000)))

    #expect(cluster.view.events.map(\.message) == [String(repeating: "é", count: 148) + "…"])
  }
}
