import EtcdAPI
import EtcdClient
import Foundation
import NIOCore
import SwiftProtobuf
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

  @Test(arguments: [true, false]) func `A range and a receipt have each of their fields`(flag: Bool) throws {
    let range = StoreRequests.range(
      [1], end: [2], limit: 3, revision: 4, countsOnly: flag, isSerializable: !flag)
    let write = StoreRequests.write(
      StoreWrite(key: [1], value: nil, modRevision: 1), lease: 0, receipt: ([2], [3]))

    var expected = Etcdserverpb_RangeRequest()
    (expected.key, expected.rangeEnd, expected.limit, expected.revision) = (Data([1]), Data([2]), 3, 4)
    (expected.countOnly, expected.serializable) = (flag, !flag)
    #expect(range == ProtobufBytes.encode(expected))
    let receipt = try ProtobufBytes.decode(Etcdserverpb_TxnRequest.self, write).success.last?.requestPut
    #expect(receipt?.key == Data([2]) && receipt?.value == Data([3]))
    #expect([[1, 2], [1, 0xFF], [0xFF], []].map(KeyRange.end) == [[1, 3], [2], [0], [0]])
  }

  @Test func `An event whose default type is written out is a put`() throws {
    let response = try WatchResponse(decoding: ByteBuffer(bytes: [0x5A, 2, 0x08, 0]))

    #expect(response.changes.map(\.kind) == [.put])
  }

  /// Adds field 15 of a later etcd. Its content is no valid field, so a reader fails unless it skips that.
  private func extended<Value: Message>(_: Value.Type, _ fill: (inout Value) -> Void) throws -> Value {
    var message = try Value(serializedBytes: [0x7A, 1, 0xFF] as [UInt8])
    fill(&message)
    return message
  }

  @Test func `Responses are read exactly, and unknown fields are skipped at every level`() throws {
    let object = StoredObject(key: [1], value: [2], modRevision: 4, createRevision: 3)
    let header = try extended(Etcdserverpb_ResponseHeader.self) { ($0.revision, $0.raftTerm) = (9, 8) }
    let pair = try extended(Mvccpb_KeyValue.self) {
      ($0.key, $0.value, $0.createRevision, $0.modRevision) = (Data([1]), Data([2]), 3, 4)
    }
    let range = try extended(Etcdserverpb_RangeResponse.self) { $0.kvs = [pair] }
    let operation = try extended(Etcdserverpb_ResponseOp.self) { $0.responseRange = range }
    let transaction = try extended(Etcdserverpb_TxnResponse.self) {
      ($0.header, $0.responses) = (header, [operation])
    }
    let events = try [Mvccpb_Event.EventType.put, .delete].map { type in
      try extended(Mvccpb_Event.self) { ($0.type, $0.kv, $0.prevKv) = (type, keyValue([1], at: 4), pair) }
    }
    let watch = try extended(Etcdserverpb_WatchResponse.self) { $0.events = events }

    let write = try WriteResponse(decoding: ProtobufBytes.encode(transaction))
    let changes = try WatchResponse(decoding: ProtobufBytes.encode(watch)).changes

    #expect(write.revision == 9 && write.found == [object] && changes.map(\.kind) == [.put, .delete])
    #expect(
      changes.map(\.object) == [StoredObject(key: [1], value: [], modRevision: 4, createRevision: 0), object])
  }
}
