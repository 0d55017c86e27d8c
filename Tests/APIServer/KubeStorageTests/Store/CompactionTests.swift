import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf
import TestSupport
import Testing

@testable import KubeStorage

@Suite struct CompactionTests {
  private let cluster = ScriptedCluster()
  private let marker = bytes("compact_rev_key")

  @Test func `the server that writes the marker compacts to the revision of the round before`() async throws {
    let task = cluster.start { await $0.compact(every: .milliseconds(1)) }
    try cluster.call("Range").find(at: 20)
    try await cluster.eventualCall("Txn").reject(finding: [keyValue(marker, at: 25)])
    try cluster.call("Range").find(at: 30)

    for (marked, target, now): (Int64, Int64, Int64) in [(25, 30, 40), (40, 40, 50)] {
      let write = try await cluster.eventualCall("Txn")
      #expect(try write.transaction.compare.map(\.modRevision) == [marked])
      write.apply(at: now)
      #expect(try cluster.call("Compact").request(Etcdserverpb_CompactionRequest.self).revision == target)
      try cluster.call("Compact").end(.outOfRange)
    }

    // After a failure it begins again.
    try await cluster.eventualCall("Txn").end(.permissionDenied)
    let read = try await cluster.eventualCall("Range")
    task.cancel()
    read.find(at: 60)
    try await eventually { !task.isWaiting }
  }

  @Test func `it waits for its interval`() throws {
    let task = cluster.start { await $0.compact(every: .seconds(3600)) }

    try cluster.call("Range").find(at: 20)

    #expect(cluster.open.isEmpty)
    task.cancel()
  }
}
