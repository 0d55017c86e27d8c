import ControllerRuntime
import KubeObject
import KubeSchema
import KubeTypes
import MetricTypes
import Testing

@Suite struct ControllerManagerTests {
  private func leading(_ reconciler: Scripted, pods: [Pod] = [pod("a")]) -> ManualHost {
    let host = ManualHost(reconciler)
    host.list(pods)
    host.lead()
    return host
  }

  private func replicating(_ replicas: Int, pods: [Pod] = []) -> ManualHost {
    let host = ManualHost(Replicator())
    host.list([replicaSet("web", replicas: replicas)])
    host.list(pods)
    host.lead()
    return host
  }

  // MARK: Plans

  @Test func `a stage starts slowly, and a failure stops it with an event`() {
    let host = replicating(20)
    var batches: [Int] = []
    for version in 10..<13 {
      let batch = host.takeRequests()
      batches.append(batch.count)
      for request in batch {
        if version < 12 { host.accept(request, version: version) } else { host.fail(request, .quotaExceeded) }
      }
    }

    #expect(batches == [1, 2, 4])
    #expect(host.takeRequests().isEmpty)
    #expect(
      host.events.map(\.reason) == repeatElement("SuccessfulCreate", count: 3)
        + Array(repeating: "FailedCreate", count: 4))
    #expect(host.events.allSatisfy { $0.source == "replicaset-controller" })
  }

  @Test func `after a failure only the final requests are sent, and resume gets every response`() throws {
    let host = leading(
      Scripted(script: { plan, key, _ in
        plan.send(.get(Node.resource, ObjectKey(name: "first")))
        plan.send(.get(Node.resource, ObjectKey(name: "skipped")))
        plan.finally(.get(Node.resource, ObjectKey(name: "final")))
        plan.resume(at: "done")
      }))

    host.fail(try #require(host.takeRequests().first), .quotaExceeded)
    let final = try #require(host.takeRequests().first)
    host.accept(final, version: 0)
    host.advance(by: .seconds(100))

    #expect(final.request.name == "final")
    #expect(final.serviceAccount == "scripted-controller")
    #expect(host.takeNotes() == ["reconcile a", "done 403 ok"])
  }

  @Test func `a failing key is retried at doubling intervals`() {
    let host = leading(Scripted(script: { plan, _, _ in plan.retry(because: "it failed") }))

    host.advance(by: .milliseconds(5 + 10 + 20 + 40))

    #expect(host.takeNotes().count == 5)
    #expect(host.component.deadline == host.uptime + .milliseconds(80))
  }

  @Test func `a plan resumes only after the barrier that it asked for`() {
    let host = leading(
      Scripted(script: { plan, _, _ in
        plan.synchronize(Pod.resource)
        plan.resume(at: "current")
      }))
    #expect(host.takeNotes() == ["reconcile a"])

    host.passBarriers()

    #expect(host.takeNotes() == ["current"])
  }

  @Test func `requests in flight are bounded, and a stuck controller does not hold up another`() {
    let stuck = Scripted(script: { plan, key, _ in plan.send(.get(Pod.resource, key)) })
    let host = ManualHost(stuck, Scripted(name: "other-controller"))
    host.list((0..<100).map { pod("pod-\($0)") })

    host.lead()

    #expect(host.takeRequests().count == 32)
    #expect(host.takeNotes().count == 32 + 100)
  }

  @Test func `namespaces take turns`() {
    let host = leading(Scripted(), pods: [pod("a"), pod("b"), pod("c"), pod("z", in: "other")])

    #expect(host.takeNotes() == ["a", "z", "b", "c"].map { "reconcile \($0)" })
  }

  @Test func `a namespace whose requests hang does not hold up another`() {
    let script = Scripted(script: { plan, key, _ in
      plan.send(all: [APIRequest](repeating: .get(Pod.resource, key), count: 10), despiteFailures: true)
    })
    let host = leading(script, pods: (0..<100).map { pod("pod-\($0)") })
    #expect(host.takeRequests().count == 64)

    host.put(pod("z", in: "other", version: 2))
    var answered: [String] = []
    while let next = host.takeRequests().first {
      answered.append(next.request.namespace)
      host.accept(next, version: 3)
    }

    #expect(answered == Array(repeating: "other", count: 10))
  }

  @Test func `a large ReplicaSet is not reconciled for each change of a pod`() {
    let host = replicating(2000, pods: (0..<2000).map { pod("pod-\($0)", owner: "web") })

    for step in 0..<200 {
      host.put(pod("pod-\(step)", version: 2 + step, owner: "web"))
      host.advance(by: .milliseconds(1))
    }
    #expect(host.takeNotes().count == 3)
    host.advance(by: .seconds(1))

    #expect(host.takeNotes().count == 1)
    #expect(host.component.deadline == nil)
  }

  // MARK: Leadership

  @Test func `a standby keeps its cache and does no work`() throws {
    let host = replicating(1)
    let request = try #require(host.takeRequests().first)
    _ = host.takeNotes()

    host.deliver(.lostLeadership)
    host.put(host.accept(request, version: 10))
    #expect(host.takeNotes() == [])
    host.lead()

    #expect(host.takeNotes() == ["reconcile web"])
    #expect(host.takeRequests().isEmpty)
  }

  @Test func `a resource that cannot be watched holds up only its controllers`() {
    let host = ManualHost(Replicator(), Scripted())
    host.list([pod("a", owner: "web")])
    #expect(host.component.unreadyReasons == ["replicasets.apps are not synced"])

    host.deliver(.watch(host.id(of: ReplicaSet.resource), .disconnected(.noSuchPath)), .becameLeader)
    host.passBarriers(of: Pod.resource)

    #expect(host.takeNotes() == ["reconcile a"])
    #expect(host.component.unreadyReasons == [])
  }

  // MARK: Watches

  @Test func `a relist reports exactly what changed, and a replaced object as deleted and added`() {
    let host = leading(
      Scripted(watches: { $0.observe(Pod.self) }), pods: ["a", "b", "c", "d"].map { pod($0) })
    #expect(host.takeNotes() == ["+a +b +c +d"])

    host.list([pod("a"), pod("b", version: 2), pod("d", version: 3, uid: "new"), pod("e")], version: 3)

    #expect(host.takeNotes() == ["-c ~b -d +d +e"])
  }

  @Test func `controllers share one watch that is as narrow as all of them allow`() {
    let one = Scripted(watches: {
      $0.narrow(Pod.self, namespace: "a", fieldSelector: "x=y", onlyMetadata: true)
    })
    let other = Scripted(watches: { $0.narrow(Pod.self, namespace: "b", fieldSelector: "x=y") })

    let host = ManualHost(one, other)

    #expect(Array(host.subscriptions.values) == [Subscription(Pod.resource, fieldSelector: "x=y")])
  }

  @Test func `a subscription at run time shares a full watch, and otherwise lasts as long as the leadership`()
  {
    let collector = Scripted(
      watches: { $0.start(ObjectKey(name: "discover")) },
      script: { plan, _, _ in
        plan.subscribe(Pod.resource)
        plan.subscribe(Secret.resource)
      })
    let host = ManualHost(collector, Scripted(watches: { $0.read(Pod.self) }))
    host.list([pod("a")])
    host.lead()
    #expect(host.takeNotes() == ["reconcile discover", "+a synced"])
    #expect(host.subscriptions.count == 2)
    #expect(host.subscriptions[host.id(of: Secret.resource)]?.onlyOwnership == true)

    host.list([Secret]())
    #expect(host.takeNotes() == ["synced"])
    host.deliver(.lostLeadership)

    #expect(host.subscriptions.values.map(\.resource) == [Pod.resource])
  }

  @Test func `a reconciler sees since when a watch has been connected`() throws {
    let host = leading(Scripted())
    func since() -> Duration? { (host.component as? ControllerManager)?.cache.connectedSince(Pod.self) }
    #expect(since() == .zero)

    host.deliver(.watch(host.id(of: Pod.resource), .disconnected(.lostResponse)))
    #expect(since() == nil)
    host.advance(by: .seconds(3))
    host.deliver(.watch(host.id(of: Pod.resource), .connected))

    #expect(since() == .seconds(3))
  }

  @Test func `the metrics have the names of upstream's work queues`() {
    let host = replicating(1)
    host.advance(by: .seconds(2))

    var text = MetricText()
    host.component.writeMetrics(into: &text, at: host.time)

    let lines = String(decoding: text.bytes, as: UTF8.self).split(separator: "\n")
    for sample in [
      "adds_total 1", "depth 0", "retries_total 0", "queue_duration_seconds_count 1",
      "work_duration_seconds_count 0", "unfinished_work_seconds 2", "longest_running_processor_seconds 2",
    ] {
      #expect(lines.contains("workqueue_\(sample.replacing(" ", with: "{name=\"replicaset\"} "))"))
    }
  }
}
