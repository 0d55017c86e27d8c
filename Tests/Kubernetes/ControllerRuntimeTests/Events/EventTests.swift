import KubeClient
import KubeObject
import Testing

@testable import ControllerRuntime

private let start = ContinuousClock.now

@Suite struct Events {
  private let pod: JSONValue = [
    "kind": "Pod", "apiVersion": "v1", "name": "web", "namespace": "shop", "uid": "u",
  ]

  @Test(
    "given the same note again, then its event counts; ten different ones are told as one; a flood is cut")
  func correlation() {
    var events = EventCorrelation(component: "kubelet", host: "node1")
    let clock = Timestamp(seconds: 1_700_000_000)
    func tell(_ message: String, after seconds: Int64 = 0) -> EventCorrelation.Write? {
      let note = EventNote(pod, type: "Warning", reason: "BackOff", message: message)
      return events.write(note, clock.adding(seconds: seconds), start + .seconds(seconds))
    }
    guard case .create(let event) = tell("0") else {
      Issue.record("no event")
      return
    }
    #expect(event.namespace == "shop" && event.name.hasPrefix("web.") && event["count"]?.int == 1)
    guard case .patch(event.name, let patch, _) = tell("0", after: 5) else {
      Issue.record("no patch")
      return
    }
    #expect(patch["count"]?.int == 2 && patch["lastTimestamp"]?.string == clock.adding(seconds: 5).text)
    for number in 1..<9 { #expect(tell(String(number)) != nil) }
    guard case .create(let combined) = tell("9"), case .patch = tell("10") else {
      Issue.record("not combined")
      return
    }
    #expect(combined["message"]?.string == "(combined from similar events): 9")
    let rest = (0..<30).compactMap { _ in tell("0") }
    #expect(rest.count == 25 - 12)
    #expect(tell("0", after: 301) != nil)
  }
}
