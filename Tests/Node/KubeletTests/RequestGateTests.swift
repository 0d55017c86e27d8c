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
      RequestGate.Outcome(.success(stored), sentVersion: "7", stored: Pod(stored), wanted: $0)
    }

    #expect(outcomes == [.failed, .settled])
  }

  @Test func `a stored pod IP counts although the response has only metadata`() {
    let response: JSONValue = ["metadata": ["name": "web", "resourceVersion": "7"]]
    let pod = Pod(["status": ["podIPs": [["ip": "192.0.2.2"]]]] as JSONValue)

    let outcome = RequestGate.Outcome(.success(response), sentVersion: "7", stored: pod, wanted: pod.status)

    #expect(outcome == .settled)
  }
}
