import HTTP
import KubeClient
import KubeObject
import KubeSchema
import NIOCore
import Synchronization
import Testing

@testable import ControllerRuntime

/// What a handler heard, checked as it comes: for each object added, updated …, deleted, with versions that grow.
final class History: Sendable {
  struct State {
    var objects: [ObjectKey: JSONValue] = [:]
    var faults: [String] = []
    var count = 0
  }

  let state = Mutex(State())

  func hear(_ change: ObjectChange) {
    state.withLock { state in
      state.count += 1
      let key = change.object.key
      let known = state.objects[key]
      let version = Int(change.object.resourceVersion) ?? 0
      if change.object.at("metadata", "managedFields") != nil {
        state.faults.append("\(key) has managedFields")
      }
      switch change {
      case .added(let object):
        if known != nil { state.faults.append("\(key) was added twice") }
        state.objects[key] = object
      case .updated(let old, let new):
        if known != old { state.faults.append("\(key) was updated from what nobody told of") }
        if version <= Int(old.resourceVersion) ?? 0 { state.faults.append("\(key) went back to \(version)") }
        state.objects[key] = new
      case .deleted:
        if known == nil { state.faults.append("\(key) was deleted twice") }
        state.objects[key] = nil
      }
    }
  }
}

@Suite(.timeLimit(.minutes(2)), .serialized) struct Informing {
  private func client(_ servers: [WebServer]) throws -> KubeClient {
    let addresses = servers.map { ServerAddress(host: "127.0.0.1", port: $0.port, isSecure: false) }
    return try KubeClient(
      KubeConfig(server: addresses[0], more: Array(addresses.dropFirst())), group: clientGroup)
  }

  private func isSame(_ informer: Informer, _ cluster: FakeCluster) -> Bool {
    let there = cluster.objects("configmaps")
    return informer.count == there.count
      && there.values.allSatisfy { informer.object($0.key)?.resourceVersion == $0.resourceVersion }
  }

  @Test(
    "given two servers, when connections break, versions expire and a server dies, then nothing is lost or doubled"
  )
  func faults() async throws {
    let cluster = FakeCluster()
    for number in 0..<20 { cluster.put("configmaps", configMap("start-\(number)")) }
    let servers = [try await cluster.serve(), try await cluster.serve()]
    let client = try client(servers)
    let informer = Informer(client, .configMaps)
    let history = History()
    await informer.add { history.hear($0) }
    let running = Task { await informer.run() }
    #expect(await informer.waitUntilSynced())
    #expect(informer.object("start-3", in: "default")?.at("metadata", "managedFields") == nil)

    for round in 0..<400 {
      let name = "object-\(Int.random(in: 0..<15))"
      if Int.random(in: 0..<4) == 0 {
        cluster.delete("configmaps", "default/\(name)")
      } else {
        cluster.put("configmaps", configMap(name, data: String(round)))
      }
      if round % 60 == 30 { cluster.breakWatches() }
      if round == 200 {
        await servers[0].drain(deadline: .now() + .milliseconds(10))
      }
      // What is compacted before it was heard comes as one change.
      if round == 280 { #expect(await eventually { isSame(informer, cluster) }) }
      if round == 300 {
        cluster.compact()
        cluster.breakWatches()
      }
      if round % 5 == 0 { try await Task.sleep(for: .milliseconds(3)) }
    }
    #expect(await eventually { isSame(informer, cluster) })
    // Handlers hear of a change after the informer has it.
    #expect(await eventually { history.state.withLock { $0.objects.count } == informer.count })
    history.state.withLock { state in #expect(state.faults == [] && state.count > 100) }
    running.cancel()
    await running.value
    client.close()
    await servers[1].drain(deadline: .now() + .seconds(1))
  }

  @Test("given a server without WatchList, then many objects come in pages; a late handler hears of all")
  func pages() async throws {
    let cluster = FakeCluster()
    cluster.state.withLock { $0.hasWatchList = false }
    for number in 0..<1200 {
      cluster.put(
        "configmaps", configMap("object-\(number)", "space-\(number % 3)", data: String(number % 10)))
    }
    let server = try await cluster.serve()
    let client = try client([server])
    let index: IndexedObjects.Index = { $0.at("data", "key")?.string.map { [$0] } ?? [] }
    let informer = Informer(client, .configMaps, .init(indexes: ["data": index]))
    let running = Task { await informer.run() }
    #expect(await informer.waitUntilSynced())
    #expect(cluster.requests("limit=500").count == 3)
    #expect(informer.objects(in: "space-1").count == 400)
    #expect(informer.objects(by: "data", "7").count == 120)
    #expect(informer.objects(by: "data", "7").first?.kind == "ConfigMap")
    let heard = Mutex(0)
    await informer.add { _ in heard.withLock { $0 += 1 } }
    #expect(heard.withLock { $0 } == 1200)
    cluster.put("configmaps", configMap("object-7", "space-1", data: "other"))
    #expect(await eventually { informer.objects(by: "data", "other").count == 1 })
    #expect(informer.objects(by: "data", "7").count == 119)
    running.cancel()
    await running.value
    client.close()
    await server.drain(deadline: .now() + .seconds(1))
  }

  @Test(
    "given objects whose end was missed, then a relist tells of it, and of another one with the same name")
  func tombstones() {
    func object(_ name: String, _ uid: String, _ version: String) -> JSONValue {
      ["metadata": ["name": .string(name), "uid": .string(uid), "resourceVersion": .string(version)]]
    }
    var objects = IndexedObjects()
    let (a, b, c) = (object("a", "1", "1"), object("b", "2", "2"), object("c", "3", "3"))
    #expect(objects.apply(.replace([a, b, c])).count == 3)
    let (newB, laterC) = (object("b", "9", "7"), object("c", "3", "8"))
    let changes = objects.apply(.replace([newB, laterC]))
    #expect(
      changes == [
        .deleted(a, isLastState: false), .deleted(b, isLastState: false), .added(newB),
        .updated(old: c, new: laterC),
      ])
    #expect(objects.apply(.replace([newB, laterC])).isEmpty)
    #expect(objects.apply(.remove(laterC)) == [.deleted(laterC, isLastState: true)])
    #expect(objects.apply(.remove(laterC)).isEmpty)
  }
}
