import ControllerRuntime
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@Suite struct BulkTurnsTests {
  /// Each key needs 400 requests, so two have a turn at a time. Without one it sends a request named `status`.
  private func burst(of names: [String], reportsWhileWaiting: Bool = false) -> ManualHost {
    let host = ManualHost(
      Scripted(script: { plan, key, context in
        guard context.hasTurn else {
          if reportsWhileWaiting { plan.send(.get(Node.resource, ObjectKey(name: "status"))) }
          return plan.waitForTurn()
        }
        plan.send(all: [APIRequest](repeating: .get(Pod.resource, key), count: 400))
      }))
    host.list(names.map { pod($0) })
    host.lead()
    return host
  }

  /// Answers requests until there are no more. Returns their names, in the order of the first use of each.
  private func drain(_ host: ManualHost, keeping kept: inout [ManualHost.Sent]) -> [String] {
    var names: [String] = []
    while case let batch = host.takeRequests(), !batch.isEmpty {
      for sent in batch {
        if !names.contains(sent.request.name) { names.append(sent.request.name) }
        if sent.request.name == "status" { kept.append(sent) } else { host.accept(sent, version: 0) }
      }
    }
    return names
  }

  @Test func `keys get their turns in the order of their arrival, however often they are reconciled`() {
    let host = burst(of: ["a", "b", "c", "d", "e"])
    var kept: [ManualHost.Sent] = []
    _ = host.takeNotes()

    host.put(pod("c", version: 2))

    #expect(host.takeNotes() == ["reconcile c"])
    #expect(drain(host, keeping: &kept) == ["a", "b", "c", "d", "e"])
  }

  @Test func `another namespace does not wait for a turn`() {
    let host = burst(of: ["a", "b", "c"])
    #expect(host.takeRequests().map(\.request.name) == ["a", "b"])

    host.put(pod("z", in: "other", version: 2))

    #expect(host.takeRequests().map(\.request.name) == ["z"])
  }

  @Test func `turns whose requests hang hold up the others for only five seconds`() {
    let host = burst(of: ["a", "b", "c"])
    _ = host.takeRequests()

    host.advance(by: .seconds(5))

    #expect(host.takeRequests().map(\.request.name) == ["c"])
  }

  @Test func `a retry does not wait for a turn, and so writes no status before it`() throws {
    let host = burst(of: ["a", "b", "c"], reportsWhileWaiting: true)
    let first = try #require(host.takeRequests().first)
    host.fail(first, .lostResponse)

    host.advance(by: .milliseconds(5))

    #expect(first.request.name == "a")
    #expect(host.takeRequests().map(\.request.name) == ["a"])
  }

  @Test func `a turn that comes during a write of the status is kept`() {
    let host = burst(of: ["a", "b", "c", "d"], reportsWhileWaiting: true)
    var kept: [ManualHost.Sent] = []
    #expect(drain(host, keeping: &kept) == ["a", "b", "status"])

    for sent in exchange(&kept, with: []) { host.accept(sent, version: 0) }

    #expect(drain(host, keeping: &kept).filter { $0 != "status" } == ["c", "d"])
  }

  @Test func `a lone request overtakes the batches of other keys`() throws {
    let host = ManualHost(
      Scripted(script: { plan, key, _ in
        let count = key.name == "bulk" ? 200 : 1
        plan.send(all: [APIRequest](repeating: .get(Pod.resource, key), count: count), despiteFailures: true)
      }))
    host.list([pod("bulk")])
    host.lead()
    let first = try #require(host.takeRequests().first)
    host.put(pod("lone", version: 2))

    host.accept(first, version: 0)

    #expect(host.takeRequests().map(\.request.name) == ["lone"])
  }
}
