import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf
import TestSupport
import Testing

@testable import KubeStorage

@Suite struct SharedLeasesTests {
  private let cluster = ScriptedCluster()

  /// Creates an object, and returns its lease. That is `next` if it needs a new one.
  private func lease(ttl: Int64?, next: Int64) throws -> Int64 {
    cluster.create(ttl: ttl)
    cluster.open.first { $0.method == "LeaseGrant" }?.grant(next)
    let write = try cluster.call("Txn")
    write.apply(at: 20)
    return try write.transaction.success[0].requestPut.lease
  }

  @Test(arguments: [(1, 1), (100, 5), (3600, 60)] as [(Int64, Int64)])
  func `a lease is shared while it lasts long enough`(ttl: Int64, extra: Int64) throws {
    for _ in 0..<2 { cluster.create(ttl: ttl) }
    #expect(try cluster.call("LeaseGrant").request(Etcdserverpb_LeaseGrantRequest.self).ttl == ttl + extra)
    try cluster.call("LeaseGrant").grant(1)
    for write in cluster.open { write.apply(at: 20) }

    cluster.time.advance(by: .seconds(extra))
    #expect(try [nil, 0, -1, 7, ttl].map { try lease(ttl: $0, next: 2) } == [0, 0, 0, 2, 1])
    cluster.time.advance(by: .milliseconds(1))
    #expect(try lease(ttl: ttl, next: 3) == 3)
  }

  @Test func `a lease has at most 1,000 objects`() throws {
    let task = cluster.start { store in
      for _ in 0..<999 {
        _ = await withUnsafeContinuation { asker in store.lane.enter { $0.leases.ask(for: 60, asker) } }
      }
    }
    try cluster.call("LeaseGrant").grant(1)

    #expect(try !task.isWaiting && [lease(ttl: 60, next: 2), lease(ttl: 60, next: 2)] == [1, 2])
  }

  @Test func `a lease that the store has lost is replaced once`() throws {
    _ = try lease(ttl: 30, next: 1)
    let write = cluster.create(ttl: 60)

    for id: Int64 in [2, 3] {
      try cluster.call("LeaseGrant").grant(id)
      try cluster.call("Txn").end(.notFound, "no lease")
    }

    #expect(try write.failure == .refused("no lease") && lease(ttl: 30, next: 4) == 1)
    for (ttl, code): (Int64?, GRPCStatus.Code) in [(nil, .notFound), (30, .permissionDenied)] {
      let other = cluster.create(ttl: ttl)
      try cluster.call("Txn").end(code, "no")
      #expect(other.failure == .refused("no"))
    }
  }

  @Test func `without a lease nothing is written`() throws {
    let unavailable = cluster.create(ttl: 60)
    try cluster.call("LeaseGrant").end(.aborted)
    let refused = cluster.create(ttl: 60)
    try cluster.call("LeaseGrant").respond(Etcdserverpb_LeaseGrantResponse.with { $0.error = "no" })

    #expect(unavailable.failure == .notWritten("aborted") && refused.failure == .refused("no"))
  }
}
