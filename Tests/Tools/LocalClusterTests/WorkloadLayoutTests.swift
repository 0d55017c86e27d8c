import KubeObject
import StoreConfiguration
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
}
