import EtcdAPI
import EtcdClient
import Foundation
import NIOCore
import Testing

@testable import KubeStorage

/// The messages written by hand, against those that the generated code reads and writes.
@Suite struct WireTests {
  @Test func `A conditional write is the transaction that it should be`() throws {
    let value = [UInt8](repeating: 3, count: 300)
    let update = StoreWrite(key: [1, 2], value: value, modRevision: 77)
    let put = try ProtobufBytes.decode(
      Etcdserverpb_TxnRequest.self, StoreRequests.write(update, lease: 1 << 60))

    #expect(put.compare.count == 1 && put.success.count == 1 && put.failure.count == 1)
    #expect(put.compare[0].result == .equal && put.compare[0].target == .mod)
    #expect(put.compare[0].key == Data([1, 2]) && put.compare[0].modRevision == 77)
    #expect(put.success[0].requestPut.value == Data(value) && put.success[0].requestPut.lease == 1 << 60)
    #expect(put.failure[0].requestRange.key == Data([1, 2]))

    let delete = try ProtobufBytes.decode(
      Etcdserverpb_TxnRequest.self,
      StoreRequests.write(StoreWrite(key: [9], value: nil, modRevision: 0), lease: 0))
    #expect(delete.success[0].requestDeleteRange.key == Data([9]))
    #expect(delete.compare[0].targetUnion == .modRevision(0))
  }

  @Test func `A creation compares the epoch and a further key, and reads the epoch if it fails`() throws {
    let request = StoreRequests.write(
      StoreWrite(key: [1], value: [7], modRevision: 0), lease: 0,
      epoch: WriteCondition(key: [2], modRevision: 5), condition: WriteCondition(key: [3], modRevision: 300))

    let txn = try ProtobufBytes.decode(Etcdserverpb_TxnRequest.self, request)

    #expect(txn.compare.map { Array($0.key) } == [[1], [2], [3]])
    #expect(txn.compare.map(\.modRevision) == [0, 5, 300])
    #expect(txn.failure.map { Array($0.requestRange.key) } == [[1], [2]])
  }

  @Test func `A watch asks for pieces, reports and former values`() throws {
    let request = try ProtobufBytes.decode(
      Etcdserverpb_WatchRequest.self,
      StoreRequests.watch(from: [1], end: [2], revision: 5, previousValues: true)
    ).createRequest

    #expect(request.key == Data([1]) && request.rangeEnd == Data([2]) && request.startRevision == 5)
    #expect(request.prevKv && request.fragment && request.progressNotify)
    let progress = try ProtobufBytes.decode(Etcdserverpb_WatchRequest.self, StoreRequests.progress)
    #expect(progress.requestUnion == .progressRequest(.init()))
  }

  @Test func `A revision in pieces is told whole, and what came before it at once`() throws {
    var position = WatchPosition(after: 10)
    func hear(_ revisions: [Int64], fragment: Bool = false) -> [Int64]? {
      var answer = WatchResponse()
      answer.watchID = 4
      answer.isFragment = fragment
      answer.changes = revisions.map {
        StoredChange(
          kind: .put, object: StoredObject(key: [1], value: [], modRevision: $0, createRevision: 1))
      }
      guard case .changes(let changes, _) = position.received(answer) else { return nil }
      return changes.map(\.object.modRevision)
    }
    var created = WatchResponse()
    created.isCreated = true
    created.watchID = 4
    _ = position.received(created)

    #expect(hear([9, 11, 12, 12], fragment: true) == [11])
    #expect(hear([12], fragment: true) == nil)
    #expect(hear([12, 13]) == [12, 12, 12, 12, 13])
    #expect(hear([14], fragment: true) == nil)
    position.reopen()
    #expect(position.next == 14)
  }

  @Test func `Whatever bytes come, they are read or refused`() {
    var answer = Mvccpb_KeyValue()
    answer.key = Data([1, 2, 3])
    answer.value = Data(repeating: 5, count: 40)
    answer.modRevision = 300
    var range = Etcdserverpb_RangeResponse()
    range.kvs = [answer, answer]
    range.count = 2
    range.header.revision = 301
    let whole = Array(ProtobufBytes.encode(range).readableBytesView)
    #expect((try? RangeResponse(decoding: ByteBuffer(bytes: whole)))?.objects.count == 2)
    for length in 0..<whole.count { _ = try? RangeResponse(decoding: ByteBuffer(bytes: whole[..<length])) }
    for at in whole.indices {
      for bit in 0..<8 {
        var bytes = whole
        bytes[at] ^= 1 << UInt8(bit)
        _ = try? RangeResponse(decoding: ByteBuffer(bytes: bytes))
        _ = try? WatchResponse(decoding: ByteBuffer(bytes: bytes))
        _ = try? WriteResponse(decoding: ByteBuffer(bytes: bytes))
      }
    }
  }
}
