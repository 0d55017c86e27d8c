import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@Suite struct OwnWritesTests {
  private let host = ManualHost(Replicator())

  /// Starts with a ReplicaSet and its pods, and returns the first request.
  private func start(replicas: Int, pods: [Pod] = []) throws -> ManualHost.Sent {
    host.list([replicaSet("web", replicas: replicas)])
    host.list(pods)
    host.lead()
    #expect(host.takeNotes() == ["reconcile web"])
    return try #require(host.takeRequests().first)
  }

  private func touchReplicaSet(replicas: Int) { host.put(replicaSet("web", replicas: replicas, version: 2)) }

  @Test func `a key waits until the cache shows the pod that it created`() throws {
    let created = host.accept(try start(replicas: 1), version: 10)

    touchReplicaSet(replicas: 1)
    #expect(host.takeNotes() == [])
    host.put(created)

    #expect(host.takeNotes() == ["reconcile web"])
    #expect(host.takeRequests().isEmpty)
  }

  @Test func `a relist without the created pod ends the wait`() throws {
    host.accept(try start(replicas: 1), version: 10)
    touchReplicaSet(replicas: 1)

    host.list([Pod](), version: 12)

    #expect(host.takeRequests().map(\.request.verbName) == ["create"])
  }

  @Test func `a write that never shows is settled by a barrier`() throws {
    host.accept(try start(replicas: 1), version: 10)
    touchReplicaSet(replicas: 1)

    host.advance(by: .seconds(60))
    #expect(host.takeNotes() == [])
    #expect(host.barriers == [host.id(of: Pod.resource)])
    host.passBarriers()

    #expect(host.takeNotes() == ["reconcile web"])
  }

  @Test(arguments: [true, false])
  func `a key waits until a deleted pod has left the cache`(wasGoneAlready: Bool) throws {
    let delete = try start(replicas: 0, pods: [pod("a", owner: "web")])
    if wasGoneAlready { host.fail(delete, .podNotFound) } else { host.accept(delete, version: 0) }

    touchReplicaSet(replicas: 0)
    host.advance(by: .seconds(1))
    #expect(host.takeNotes() == [])
    host.remove(pod("a", version: 9, owner: "web"))

    #expect(host.takeNotes() == ["reconcile web"])
    #expect(host.takeRequests().isEmpty)
  }

  @Test func `a create whose response is lost is repeated under the same name, and counts once`() throws {
    let first = try start(replicas: 1)
    host.fail(first, .lostResponse)
    let second = try #require(host.takeRequests().first)
    #expect(first.request.key.name.hasPrefix("web-"))
    #expect(second.request.key == first.request.key)

    host.fail(second, .podExists)
    touchReplicaSet(replicas: 1)
    #expect(host.takeNotes() == [])
    host.put(pod(first.request.key.name, version: 10, owner: "web"))
    host.passBarriers()

    #expect(host.takeNotes() == ["reconcile web"])
    #expect(host.takeRequests().isEmpty)
    #expect(host.events.map(\.message) == ["Created pod: \(first.request.key.name)"])
  }

  @Test func `a generated name that is taken is replaced by another`() throws {
    let first = try start(replicas: 1)

    host.fail(first, .podExists)

    let second = try #require(host.takeRequests().first)
    #expect(second.request.key != first.request.key)
    #expect(host.events.isEmpty)
  }

  @Test func `a write that stays uncertain holds its key until a barrier has passed`() throws {
    var request: ManualHost.Sent? = try start(replicas: 1)
    while let attempt = request {
      host.fail(attempt, .lostResponse)
      request = host.takeRequests().first
    }

    host.advance(by: .seconds(60))
    #expect(host.takeNotes() == [])
    host.passBarriers()

    #expect(host.takeNotes() == ["reconcile web"])
  }

  @Test func `after a conflict a key waits for the newer object`() throws {
    let host = ManualHost(
      Scripted(script: { plan, key, context in
        if let pod = context.cache.get(Pod.self, key) { plan.send(.update(pod)) }
      }))
    host.list([pod("a")])
    host.lead()

    host.fail(try #require(host.takeRequests().first), .podConflict)
    host.advance(by: .seconds(1))
    #expect(host.takeRequests().isEmpty)
    host.put(pod("a", version: 2))

    #expect(host.takeRequests().map { $0.request.body?.resourceVersion } == ["2"])
  }

  @Test func `a new leader waits for the writes of the former one`() {
    host.list([replicaSet("web", replicas: 1)])
    host.list([Pod]())

    host.deliver(.becameLeader)
    host.put(pod("web-1", version: 5, owner: "web"))
    #expect(host.takeNotes() == [])
    host.passBarriers()

    #expect(host.takeNotes() == ["reconcile web"])
    #expect(host.takeRequests().isEmpty)
  }
}
