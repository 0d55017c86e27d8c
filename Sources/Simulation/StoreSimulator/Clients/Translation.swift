internal import Bytes
internal import Checkers
internal import EtcdAPI
internal import EtcdClient
internal import EtcdServer
internal import HTTP2
internal import Keyspace
internal import NIOCore
internal import SwiftProtobuf

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

// Between a history and etcd's messages. The generated code encodes and decodes them, so it also checks the
// server's own codec.

extension History.Request {
  var wire: (rpc: RPC, message: ByteBuffer) {
    switch self {
    case .put(let put): (RPC.KV.put, ProtobufBytes.encode(put.message))
    case .range(let range): (RPC.KV.range, ProtobufBytes.encode(range.message))
    case .deleteRange(let delete): (RPC.KV.deleteRange, ProtobufBytes.encode(delete.message))
    case .txn(let txn): (RPC.KV.txn, ProtobufBytes.encode(txn.message))
    case .compact(let revision):
      (RPC.KV.compact, ProtobufBytes.encode(Etcdserverpb_CompactionRequest.with { $0.revision = revision }))
    case .leaseGrant(let id, let ttl):
      (
        RPC.Lease.leaseGrant,
        ProtobufBytes.encode(Etcdserverpb_LeaseGrantRequest.with { ($0.id, $0.ttl) = (id, ttl) })
      )
    case .leaseRevoke(let id):
      (RPC.Lease.leaseRevoke, ProtobufBytes.encode(Etcdserverpb_LeaseRevokeRequest.with { $0.id = id }))
    case .leaseKeepAlive(let id):
      (RPC.Lease.leaseKeepAlive, ProtobufBytes.encode(Etcdserverpb_LeaseKeepAliveRequest.with { $0.id = id }))
    case .leaseTimeToLive(let id, let keys):
      (
        RPC.Lease.leaseTimeToLive,
        ProtobufBytes.encode(Etcdserverpb_LeaseTimeToLiveRequest.with { ($0.id, $0.keys) = (id, keys) })
      )
    }
  }

  /// Decodes the response to this request.
  func response(_ bytes: ByteBuffer) throws(CallFailure) -> History.Response {
    let (header, body): (Etcdserverpb_ResponseHeader, History.Body)
    switch self {
    case .put:
      let response = try ProtobufBytes.decode(Etcdserverpb_PutResponse.self, bytes)
      (header, body) = (response.header, .put(previous: response.previous))
    case .range:
      let response = try ProtobufBytes.decode(Etcdserverpb_RangeResponse.self, bytes)
      (header, body) = (response.header, .range(History.RangeResult(response)))
    case .deleteRange:
      let response = try ProtobufBytes.decode(Etcdserverpb_DeleteRangeResponse.self, bytes)
      (header, body) = (response.header, .deleteRange(History.DeleteResult(response)))
    case .txn:
      let response = try ProtobufBytes.decode(Etcdserverpb_TxnResponse.self, bytes)
      (header, body) = (response.header, .txn(History.TxnResult(response)))
    case .compact:
      (header, body) = (
        try ProtobufBytes.decode(Etcdserverpb_CompactionResponse.self, bytes).header, .compact
      )
    case .leaseGrant:
      let response = try ProtobufBytes.decode(Etcdserverpb_LeaseGrantResponse.self, bytes)
      (header, body) = (response.header, .leaseGrant(id: response.id, ttl: response.ttl))
    case .leaseRevoke:
      let response = try ProtobufBytes.decode(Etcdserverpb_LeaseRevokeResponse.self, bytes)
      (header, body) = (response.header, .leaseRevoke)
    case .leaseKeepAlive:
      let response = try ProtobufBytes.decode(Etcdserverpb_LeaseKeepAliveResponse.self, bytes)
      (header, body) = (response.header, .leaseKeepAlive(ttl: response.ttl))
    case .leaseTimeToLive:
      let response = try ProtobufBytes.decode(Etcdserverpb_LeaseTimeToLiveResponse.self, bytes)
      header = response.header
      body = .leaseTimeToLive(
        remaining: response.ttl, granted: response.grantedTtl, keys: response.keys.map { [UInt8]($0) })
    }
    return History.Response(revision: header.revision, body)
  }
}

extension History.Refusal {
  /// Returns nil for a status that is not the store's verdict on the request.
  init?(_ status: GRPCStatus) {
    switch status {
    case EtcdError.compacted: self = .compacted
    case EtcdError.futureRevision: self = .futureRevision
    case EtcdError.keyNotFound: self = .keyNotFound
    case EtcdError.leaseNotFound: self = .leaseNotFound
    case EtcdError.leaseExists: self = .leaseExists
    case EtcdError.leaseTTLTooLarge: self = .leaseTTLTooLarge
    case _ where status.message.hasSuffix("database space exceeded"): self = .unavailable
    case _ where status.code == .permissionDenied: self = .denied
    default: return nil
    }
  }
}

// MARK: Requests

extension History.Put {
  fileprivate var message: Etcdserverpb_PutRequest {
    .with {
      ($0.key, $0.value, $0.lease) = (Data(key), Data(value), lease)
      $0.prevKv = options.contains(.previous)
      $0.ignoreValue = options.contains(.ignoresValue)
      $0.ignoreLease = options.contains(.ignoresLease)
    }
  }
}

extension History.DeleteRange {
  fileprivate var message: Etcdserverpb_DeleteRangeRequest {
    .with { ($0.key, $0.rangeEnd, $0.prevKv) = (Data(keys.key), Data(keys.end), wantsPrevious) }
  }
}

extension History.Range {
  fileprivate var message: Etcdserverpb_RangeRequest {
    var request = Etcdserverpb_RangeRequest.with {
      ($0.key, $0.rangeEnd, $0.revision, $0.limit) = (Data(keys.key), Data(keys.end), revision, limit)
      $0.serializable = options.contains(.serializable)
      $0.countOnly = options.contains(.countOnly)
      $0.keysOnly = options.contains(.keysOnly)
      $0.sortOrder = .init(rawValue: Int(order.rawValue)) ?? .none
      $0.sortTarget = .init(rawValue: Int(target.rawValue)) ?? .key
    }
    for filter in filters {
      switch filter {
      case .minMod(let bound): request.minModRevision = bound
      case .maxMod(let bound): request.maxModRevision = bound
      case .minCreate(let bound): request.minCreateRevision = bound
      case .maxCreate(let bound): request.maxCreateRevision = bound
      }
    }
    return request
  }
}

extension History.Txn {
  fileprivate var message: Etcdserverpb_TxnRequest {
    .with {
      $0.compare = compares.map(\.message)
      ($0.success, $0.failure) = (success.map(\.message), failure.map(\.message))
    }
  }
}

extension History.Txn.Step {
  fileprivate var message: Etcdserverpb_RequestOp {
    .with {
      switch self {
      case .put(let put): $0.requestPut = put.message
      case .range(let range): $0.requestRange = range.message
      case .deleteRange(let delete): $0.requestDeleteRange = delete.message
      case .txn(let txn): $0.requestTxn = txn.message
      }
    }
  }
}

extension History.Compare {
  fileprivate var message: Etcdserverpb_Compare {
    .with {
      ($0.key, $0.rangeEnd) = (Data(keys.key), Data(keys.end))
      switch result {
      case .equal: $0.result = .equal
      case .greater: $0.result = .greater
      case .less: $0.result = .less
      case .notEqual: $0.result = .notEqual
      }
      switch target {
      case .version(let value): ($0.target, $0.version) = (.version, value)
      case .create(let value): ($0.target, $0.createRevision) = (.create, value)
      case .mod(let value): ($0.target, $0.modRevision) = (.mod, value)
      case .value(let value): ($0.target, $0.value) = (.value, Data(value))
      case .lease(let value): ($0.target, $0.lease) = (.lease, value)
      }
    }
  }
}

extension History.Watch {
  func createRequest(from revision: Int64, watchID: Int64 = 0) -> ByteBuffer {
    var create = Etcdserverpb_WatchCreateRequest()
    (create.key, create.rangeEnd, create.startRevision) = (Data(keys.key), Data(keys.end), revision)
    if options.contains(.skipsPuts) { create.filters.append(.noput) }
    if options.contains(.skipsDeletes) { create.filters.append(.nodelete) }
    create.prevKv = options.contains(.previous)
    (create.watchID, create.fragment) = (watchID, options.contains(.fragments))
    create.progressNotify = options.contains(.progress)
    return ProtobufBytes.encode(Etcdserverpb_WatchRequest.with { $0.createRequest = create })
  }
}

// MARK: Responses

extension History.KeyValue {
  init(_ version: Mvccpb_KeyValue) {
    self.init(
      [UInt8](version.key), [UInt8](version.value), create: version.createRevision, mod: version.modRevision,
      version: version.version, lease: version.lease)
  }

  init(_ version: KeyValue) {
    self.init(
      version.key, version.value.array, create: version.createRevision, mod: version.modRevision,
      version: version.version, lease: version.lease)
  }
}

extension Etcdserverpb_PutResponse {
  fileprivate var previous: History.KeyValue? { hasPrevKv ? History.KeyValue(prevKv) : nil }
}

extension History.RangeResult {
  fileprivate init(_ response: Etcdserverpb_RangeResponse) {
    self.init(response.kvs.map { History.KeyValue($0) }, more: response.more, count: response.count)
  }
}

extension History.DeleteResult {
  fileprivate init(_ response: Etcdserverpb_DeleteRangeResponse) {
    self.init(deleted: response.deleted, previous: response.prevKvs.map { History.KeyValue($0) })
  }
}

extension History.TxnResult {
  /// A step without a response is left out, which the checkers report.
  fileprivate init(_ response: Etcdserverpb_TxnResponse) {
    self.init(
      succeeded: response.succeeded,
      steps: response.responses.compactMap { step -> Step? in
        switch step.response {
        case .responseRange(let range): .range(History.RangeResult(range))
        case .responsePut(let put): .put(previous: put.previous)
        case .responseDeleteRange(let delete): .deleteRange(History.DeleteResult(delete))
        case .responseTxn(let txn): .txn(History.TxnResult(txn))
        case nil: nil
        }
      })
  }
}

extension History.Event {
  init(_ event: Mvccpb_Event) {
    self.init(
      isDelete: event.type == .delete, History.KeyValue(event.kv),
      previous: event.hasPrevKv ? History.KeyValue(event.prevKv) : nil)
  }

  /// An event of the log, which needs no previous version.
  init(_ event: Event) {
    self.init(isDelete: event.kind == .delete, History.KeyValue(event.keyValue))
  }
}
