import ControllerRuntime
import KubeObject
import KubeTypes
import NodeLiveness
import Testing

@Suite struct NodeSilenceControllerTests {
  private var time = ComponentTime(now: Timestamp(seconds: 0), uptime: .seconds(1))
  private var controller = NodeSilenceController()
  /// What reads of the Lease show. Nil makes them fail.
  private var renewTime: Int64? = 0

  /// Lists the node beside two that have this report, and returns the labels that are written.
  private mutating func writes(for subject: Node, reported report: String) -> [String] {
    let nodes = [node("a", report: report), node("b", report: report), subject]
    _ = controller.handle(.watch(SubscriptionID(0), listing(nodes)), at: time)
    var patches: [APIRequest] = []
    while let deadline = controller.deadline, deadline <= time.uptime {
      for case .send(let id, let request, _) in controller.handle(.timer, at: time) {
        if request.isWrite {
          patches.append(request)
        } else {
          _ = controller.handle(.response(id, leases), at: time)
        }
      }
    }
    return patches.map { request in
      let label = request.body?.optionalString(at: "metadata", "labels", "tern.dev/silent")
      return "\(request.name) \(label ?? "removed")"
    }
  }

  private var leases: APIResponse {
    guard let renewTime else { return .failure(.timeout("no response")) }
    return .success(["items": [Lease.with { $0.spec.renewTime = Timestamp(seconds: renewTime) }.json]])
  }

  /// What is written this much later, while the neighbors call c lost.
  private mutating func writes(after seconds: Int, label: String?) -> [String] {
    time.uptime += .seconds(seconds)
    return writes(for: node("c", label: label), reported: "c=lost")
  }

  @Test mutating func `a node is lost only after a chance to renew its Lease`() {
    let steps = [
      writes(after: 0, label: nil), writes(after: 0, label: "avoided"), writes(after: 1, label: "avoided"),
      writes(for: node("c", label: "lost"), reported: ""),
    ]

    #expect(steps == [["c avoided"], [], ["c lost"], ["c removed"]])
  }

  @Test mutating func `a node that renews is only avoided, until it stops for longer than any kubelet would`()
  {
    _ = writes(after: 0, label: "avoided")

    renewTime = 1
    let steps = [1, 14, 1].map { writes(after: $0, label: "avoided") }

    #expect(steps == [[], [], ["c lost"]])
  }

  @Test mutating func `a Lease that cannot be read is not silent`() {
    _ = writes(after: 0, label: "avoided")

    renewTime = nil
    let later = writes(after: 60, label: "avoided")

    #expect(later.isEmpty)
  }

  @Test mutating func `the label of another instance stands until a later read contradicts it`() {
    let kept = ["lost", "lost", "avoided", "avoided", "lost"].flatMap { writes(after: 1, label: $0) }

    renewTime = 1
    let renewed = writes(after: 1, label: "lost")

    #expect(kept.isEmpty && renewed == ["c avoided"])
  }

  @Test mutating func `an unreachable node keeps its label, and one that takes no part loses it`() {
    let unreachable = writes(for: node("c", label: "lost", isUnreachable: true), reported: "")
    let withdrawn = writes(for: node("c", report: nil, label: "lost"), reported: "c=lost")

    #expect(unreachable.isEmpty && withdrawn == ["c removed"])
  }

  @Test mutating func `an unreachable node that responds again is only avoided`() {
    let returned = writes(for: node("c", label: "lost", isUnreachable: true), reported: "c=heard")
    let later = writes(for: node("c", label: "avoided", isUnreachable: true), reported: "")

    #expect(returned == ["c avoided"] && later.isEmpty)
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
