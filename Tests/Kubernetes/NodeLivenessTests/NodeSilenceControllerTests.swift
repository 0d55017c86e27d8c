import ControllerRuntime
import KubeObject
import KubeTypes
import NodeLiveness
import Testing

@Suite struct NodeSilenceControllerTests {
  private var time = ComponentTime(now: Timestamp(seconds: 0), uptime: .seconds(1))
  private var controller = NodeSilenceController()

  /// Lists the node beside two that have this report, and returns the labels that are written.
  private mutating func writes(for subject: Node, reported report: String) -> [String] {
    let nodes = [node("a", report: report), node("b", report: report), subject]
    _ = controller.handle(.watch(SubscriptionID(0), listing(nodes)), at: time)
    guard let deadline = controller.deadline, deadline <= time.uptime else { return [] }
    return controller.handle(.timer, at: time).requests.map { request in
      let label = request.body?.optionalString(at: "metadata", "labels", "tern.dev/silent")
      return "\(request.name) \(label ?? "removed")"
    }
  }

  @Test mutating func `the label follows the reports without an election`() {
    let avoided = writes(for: node("c"), reported: "c=avoided")
    let lost = writes(for: node("c", label: "avoided"), reported: "c=lost")
    let returned = writes(for: node("c", label: "lost"), reported: "")

    #expect([avoided, lost, returned] == [["c avoided"], ["c lost"], ["c removed"]])
  }

  @Test mutating func `it comes to rest when another instance has written the label`() {
    _ = writes(for: node("c"), reported: "c=lost")

    let again = writes(for: node("c", label: "lost"), reported: "c=lost")

    #expect(again.isEmpty && controller.deadline == nil)
  }

  @Test mutating func `an unreachable node keeps its label, and one that takes no part loses it`() {
    let unreachable = writes(for: node("c", label: "lost", isUnreachable: true), reported: "")
    let withdrawn = writes(for: node("c", report: nil, label: "lost"), reported: "c=lost")

    #expect(unreachable.isEmpty && withdrawn == ["c removed"])
  }

  /// Node c is lost and returns. Returns what is then written.
  private mutating func flap() -> [String] {
    _ = writes(for: node("c", label: "lost"), reported: "c=lost")
    return writes(for: node("c", label: "lost"), reported: "")
  }

  @Test mutating func `a flapping node stays avoided for longer each time, until it has been calm`() {
    let returns = (1...4).map { _ in flap() }
    let held = writes(for: node("c", label: "avoided"), reported: "")
    #expect(returns == [["c removed"], ["c removed"], ["c avoided"], ["c avoided"]])
    #expect(held.isEmpty && controller.deadline == time.uptime + .seconds(4))

    time.uptime += .seconds(4)
    let released = writes(for: node("c", label: "avoided"), reported: "")
    time.uptime += .seconds(10)
    let afresh = flap()

    #expect(released == ["c removed"] && afresh == ["c removed"])
  }

  @Test mutating func `a hold grows no further than the longest`() {
    for _ in 1...10 { _ = flap() }

    _ = writes(for: node("c", label: "avoided"), reported: "")

    #expect(controller.deadline == time.uptime + FlapDamping.longestHold)
  }

  @Test mutating func `a hold ends when another node is reported, and does not restore the label`() {
    for _ in 1...3 { _ = flap() }

    let released = writes(for: node("c", label: "avoided"), reported: "b=avoided")
    let later = writes(for: node("c"), reported: "")

    #expect(released == ["c removed"] && later.isEmpty)
  }

  @Test(arguments: [true, false])
  mutating func `only the instance whose patch succeeds records an event`(succeeds: Bool) {
    let conflict = APIStatus(code: 409, reason: "Conflict", message: "the Node has changed")
    let response: APIResponse = succeeds ? .success(node("c", label: "lost").json) : .failure(conflict)
    _ = writes(for: node("c"), reported: "c=lost")

    let outputs = controller.handle(.response(RequestID(1), response), at: time)

    let reasons: [String] = outputs.compactMap {
      if case .event(let event) = $0 { event.reason } else { nil }
    }
    #expect(reasons == (succeeds ? ["NodeLost"] : []))
  }
}
