import EtcdAPI
import HTTP2
import NIOCore
import SwiftProtobuf
import TestSupport
import Testing

@testable import KubeStorage

@Suite struct EtcdStoreTransactionTests {
  private let cluster = ScriptedCluster(members: 2)
  private var epoch: WriteEpoch { cluster.store.epoch }

  @Test(
    arguments: [(.impatient, 1, false), (.patient, 1, true), (.repeatable, 2, true)]
      as [(TransactionDelivery, Int, Bool)])
  func `the delivery decides what follows when the member is avoided`(
    delivery: TransactionDelivery, calls: Int, waits: Bool
  ) throws {
    let transaction = WriteTransaction(write: StoreWrite(key: [1], value: [2], modRevision: 5))
    let result = cluster.start { await $0.send(transaction, delivery) }

    cluster.avoid(try cluster.call("Txn").member)

    #expect(cluster.open.count == calls && result.isWaiting == waits)
  }

  @Test func `a write that waits for a leader is not sent again after its task is cancelled`() throws {
    let write = cluster.create()

    write.cancel()
    try cluster.call("Txn").end(.unavailable, "etcdserver: no leader")

    #expect(write.failure == .cancelled)
  }

  @Test func `a creation learns the epoch from its rejection`() throws {
    let write = cluster.create()

    try cluster.call("Txn").reject(finding: [keyValue(epoch.key, at: 8)])

    #expect(try cluster.call("Txn").transaction.compare.map(\.modRevision) == [0, 8] && write.isWaiting)
  }

  @Test(arguments: [true, false]) func `a full store's refusal is checked by a read`(isApplied: Bool) throws {
    let (write, cause) = (cluster.create(), "database space exceeded")

    try cluster.call("Txn").end(.resourceExhausted, cause)
    try cluster.call("Range").find(isApplied ? [keyValue(key("a"))] : [], at: 20)

    #expect(write.failure == (isApplied ? .unknownOutcome(cause) : .refused(cause)))
  }

  @Test func `receipts are searched up to the change that begins the epoch, whatever progress is reported`()
    throws
  {
    let search = cluster.start { try await $0.revisions(ofReceipts: [[1], [2], [3]], since: 10) }
    #expect(
      try cluster.call("Txn").transaction.success.map { Array($0.requestPut.key) } == [
        epoch.key, epoch.receiptKey,
      ])
    try cluster.call("Txn").apply(at: 20)
    let history = try cluster.call("Watch").accept()
    #expect(try history.watch.startRevision == 11 && epoch.condition.modRevision == 20)

    history.change(keyValue(epoch.receiptKey, [1], at: 11), keyValue(epoch.receiptKey + [0], [2], at: 12))
    history.progress(15, isRequested: false)
    history.change(keyValue(epoch.receiptKey, [3], at: 19))
    history.change(keyValue(epoch.receiptKey, at: 20))

    #expect(search.value == [[1]: 11, [3]: 19] && cluster.open.isEmpty)
  }

  @Test func `writes that are lost during a search share the next one`() async throws {
    let ids = (0..<4).map { _ in epoch.nextID() }
    func find(_ index: Int, since: Int64) -> VirtualTask<Int64?> {
      cluster.start { try await $0.findReceipt(ids[index], since: since) }
    }
    let first = find(0, since: 10)
    let touch = try await cluster.eventualCall("Txn")
    let others = [find(1, since: 8), find(2, since: 6)]
    // The queue is an actor that may be busy on another thread, so this read of it waits behind both.
    let queued = cluster.start { await $0.lostWrites.waiting.count }
    try await eventually { queued.value == 2 }

    touch.apply(at: 10)
    try await cluster.eventualCall("Txn").apply(at: 20)
    let history = try await cluster.eventualCall("Watch").accept()
    history.change(keyValue(epoch.receiptKey, ids[1].bytes, at: 9), keyValue(epoch.receiptKey, at: 20))

    try await eventually { others.allSatisfy { !$0.isWaiting } }
    #expect(first.failure == .refused("the store has gone back to revision 10"))
    #expect(try others.map { try $0.get() } == [9, nil] && history.watch.startRevision == 7)
    let later = find(3, since: 20)
    try await cluster.eventualCall("Txn").end(.permissionDenied, "no")
    try await eventually { later.failure == .refused("no") }
  }
}
