import EtcdAPI
import EtcdClient
import Foundation
import HTTP2
import NIOCore
import NIOPosix
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import KubeStorage

@Suite struct EtcdStoreCallTests {
  private let cluster = ScriptedCluster()

  @Test func `calls stay with one member and are retried until the timeout, and probes are tried once`()
    throws
  {
    let cluster = ScriptedCluster(members: 64)
    func options(of lane: StoreLane) throws -> ClientOptions {
      try cluster.start { _ in
        await withCheckedContinuation { caller in lane.enter { caller.resume(returning: $0.client.options) } }
      }.get()
    }

    let (calls, probes) = (
      try options(of: cluster.store.lane), try options(of: cluster.store.monitor.probes[0])
    )

    #expect(calls.strategy == .sticky && calls.retries.maxTries == .max && calls.warn != nil)
    #expect(calls.timeout == .hours(1) && calls.gracePeriod == .hours(5))
    #expect(calls.requiresLeader && !calls.tellsTimeout)
    #expect(probes.strategy == .pinned && probes.retries.maxTries == 1)
  }

  @Test func `API servers begin with different members`() throws {
    let members = try (0..<20).map { _ in
      let cluster = ScriptedCluster(members: 5)
      cluster.create()
      return try cluster.call("Txn").member
    }

    #expect(Set(members).count > 1)
  }

  @Test func `a caller on a loop enters that loop's client without a hop`() async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 2)
    let store = EtcdStore(StoreAccess(endpoints: [Endpoint(host: "127.0.0.1", port: 0)]), on: group)
    var seeds: Set<UInt64?> = []

    for loop in group.makeIterator() {
      let seed = loop.submit {
        let seed = Mutex<UInt64?>(nil)
        store.lane.enter { inside in seed.withLock { $0 = inside.client.options.seed } }
        return store.lane.eventLoop === loop ? seed.withLock { $0 } : nil
      }
      seeds.insert(try await seed.get())
    }

    #expect(seeds.count == 2 && !seeds.contains(nil))
    try await group.shutdownGracefully()
  }

  @Test(arguments: [(0, [500, 62, 10_000]), (600, [500, 62, 598]), (3, [3, 1, 1])] as [(Int, [Int64])])
  func `a page is read in parts of one revision, which adapt to the objects' size`(
    limit: Int, limits: [Int64]
  ) throws {
    let page = cluster.start { try await $0.page(prefix: [1], from: [1, 1], limit: limit, revision: 0) }
    var requests = [try cluster.call("Range").range]

    try cluster.call("Range").end(.resourceExhausted, "message larger than max")
    requests.append(try cluster.call("Range").range)
    try cluster.call("Range").find([keyValue([1, 1]), keyValue([1, 2])], at: 20, remaining: 5)
    requests.append(try cluster.call("Range").range)
    try cluster.call("Range").find([keyValue([1, 3])], at: 21, remaining: limit == 3 ? 4 : 0)

    let result = try page.get()
    #expect(requests.map(\.limit) == limits && requests.map(\.revision) == [0, 0, 20])
    #expect(requests.map { Array($0.key + $0.rangeEnd) } == [[1, 1, 2], [1, 1, 2], [1, 2, 0, 2]])
    #expect(result.objects.count == 3 && result.revision == 20 && cluster.store.epoch.knownRevision == 21)
    #expect(result.remaining == (limit == 3 ? 4 : 0) && result.nextKey == (limit == 3 ? [1, 3, 0] : nil))
  }

  @Test(
    arguments: [(1, "larger than max", .tooLarge), (9, "no", .refused("no"))] as [(Int, String, StoreFailure)]
  )
  func `a page fails if a smaller one would not help`(limit: Int, message: String, failure: StoreFailure)
    throws
  {
    let outside = cluster.start { try await $0.page(prefix: [1], from: [2], limit: 0, revision: 0) }
    let page = cluster.start { try await $0.page(prefix: [], from: nil, limit: limit, revision: 0) }
    #expect(try Array(cluster.call("Range").range.key) == [0])

    try cluster.call("Range").end(.resourceExhausted, message)

    #expect(
      page.failure == failure && outside.failure == .refused("the page begins outside of what is listed"))
  }

  @Test(arguments: [([], 500), ([0], 10_000), ([1024, 3072], 4096), ([9 << 20], 1)] as [([Int], Int)])
  func `a part has about 8 MiB`(sizes: [Int], objects: Int) {
    var size = PageSize()

    size.learn(
      from: sizes.map {
        StoredObject(key: [], value: Array(Data(count: $0)), modRevision: 1, createRevision: 1)
      })

    #expect(size.objects == objects)
  }

  @Test func `reads of the revision share the next request, and never one that is under way`() throws {
    for _ in 0..<2 {
      let reads = (0..<3).map { _ in cluster.start { try await $0.currentRevision() } }

      for revision: Int64 in [20, 21] { try cluster.call("Range").find(at: revision) }

      #expect(reads.map(\.value) == [20, 21, 21] && cluster.open.isEmpty)
    }
  }

  @Test(arguments: [true, false]) func `only the first write reads a revision before it`(isConditional: Bool)
    throws
  {
    cluster.store.epoch.record(revision: 0)
    func write() -> VirtualTask<WriteOutcome?> {
      cluster.start { store in
        guard isConditional else { return try await store.delete([1], at: 5) }
        return try await store.commit(
          StoreWrite(key: [1], value: nil, modRevision: 5), if: .init(key: [2], modRevision: 6))
      }
    }
    for (code, failure): (GRPCStatus.Code, StoreFailure) in [
      (.aborted, .notWritten("aborted")), (.notFound, .refused("notFound")),
    ] {
      let failed = write()
      try cluster.call("Range").end(code)
      #expect(failed.failure == failure)
    }

    let first = write()
    try cluster.call("Range").find(at: 20)
    _ = write()

    #expect(cluster.open.map(\.method) == ["Txn", "Txn"])
    cluster.open.first?.apply(at: 21)
    #expect(try committed(first.get()) == 21 && cluster.store.epoch.knownRevision == 21)
  }

  @Test func `a shutdown closes the connections, and fails later calls`() {
    cluster.create()

    let shutdown = cluster.start { await $0.shutdown() }

    #expect(!shutdown.isWaiting && cluster.connections.map(\.isUsable) == [false])
    #expect(cluster.create().failure == .cancelled)
    #expect(cluster.start { try await $0.watch(prefix: [], after: 1).next() }.failure == .cancelled)
  }

  @Test(arguments: ["conflict", "expiry", "cancellation"]) func `a key is held until`(end: String) throws {
    let holder = cluster.start { try await $0.hold([1], value: [2], seconds: 15) }
    try cluster.call("Range").find([keyValue([1], at: 5)], at: 20)
    #expect(try cluster.call("LeaseGrant").request(Etcdserverpb_LeaseGrantRequest.self).ttl == 15)
    try cluster.call("LeaseGrant").grant(7)
    let write = try cluster.call("Txn").transaction
    #expect(write.compare.map(\.modRevision) == [5] && write.success.map(\.requestPut.lease) == [7])

    if end == "conflict" {
      try cluster.call("Txn").reject(finding: [])
    } else {
      try cluster.call("Txn").apply(at: 21)
      let (renewal, gone) = (
        try cluster.call("LeaseKeepAlive"), Etcdserverpb_LeaseKeepAliveResponse.with { $0.id = 7 }
      )
      if end == "expiry" { renewal.stream(ProtobufBytes.encode(gone)) } else { holder.cancel() }
    }

    #expect(holder.value != nil && cluster.open.isEmpty)
  }
}
