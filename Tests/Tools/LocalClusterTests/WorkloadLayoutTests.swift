import ClusterControl
import Configuration
import KubeObject
import Testing

@testable import LocalCluster

@Suite("The processes of a [nodes] section")
struct WorkloadLayoutTests {
  @Test("given any count, then each node is in exactly one process", arguments: [0, 1, 8, 9, 1001, 5000])
  func coverage(count: Int) {
    let layout = WorkloadLayout(NodeConfiguration(count: count))

    #expect(layout.nodeProcesses.flatMap(\.numbers) == Array(1..<count + 1))
    #expect(layout.nodeProcesses.count == (count > 8 ? 4 : count))
  }

  @Test("given a Lease, then its holder is active until it expires")
  func holder() throws {
    let lease: JSONValue = [
      "spec": [
        "holderIdentity": "scheduler-2_8f3a", "leaseDurationSeconds": 2,
        "renewTime": "1970-01-01T00:01:40.000000Z",
      ]
    ]

    #expect(WorkloadProbe.holder(of: lease, now: Timestamp(seconds: 101)) == "scheduler-2")
    #expect(WorkloadProbe.holder(of: lease, now: Timestamp(seconds: 102)) == nil)
  }

  @Test("given a narrow terminal, then the dashboard's URL is not cut")
  func dashboardURL() {
    let overview = Overview(members: [("a", "")])
    let url = "http://127.0.0.1:40000/#token=" + String(repeating: "0", count: 32)

    let lines = [75, 74].map {
      Screen(hasColor: false, width: $0, dashboardURL: url).lines(
        overview, selected: 0, events: ["x"], height: 18)[1]
    }

    #expect(lines == ["  dashboard: \(url)", "  dashboard: see `tern status`"])
  }

  @Test("given more servers than lines, then the selected one is shown")
  func scrolling() {
    let rows = (1...15).map {
      ServerRow(name: "node-\($0)", address: "", process: .running(1), isReady: true)
    }
    let overview = Overview(members: [("a", "")])

    let lines = Screen(hasColor: false).lines(
      overview, servers: rows, selected: 15, events: ["x"], height: 18)

    #expect(lines.count == 18)
    #expect(lines.contains { $0.hasPrefix(" ›  node-15") })
  }
}
