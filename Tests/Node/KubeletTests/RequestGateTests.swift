import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

struct RequestGateTests {
  @Test func `a status that is stored without its pod IP is written again`() {
    let stored: JSONValue = ["metadata": ["name": "web", "resourceVersion": "7"]]
    let addressed = Pod(["status": ["podIPs": [["ip": "192.0.2.2"]]]] as JSONValue).status

    let outcomes = [addressed, PodStatus()].map {
      RequestGate.Outcome(.success(stored), sentVersion: "7", wanted: $0)
    }

    #expect(outcomes == [.failed, .settled])
  }
}
