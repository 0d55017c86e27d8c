import EtcdAPI
import FoundationEssentials
import SwiftProtobuf

/// The keys of one lock or election. Each candidate has the key `NAME/LEASE`, and the oldest key wins.
///
/// The layout is that of etcd's Go package `concurrency`, so that its clients and ours exclude each other.
struct WaitQueue {
  let name: Data

  var prefix: Data { name + [UInt8(ascii: "/")] }
  /// The digit follows the slash in ASCII.
  var end: Data { name + [UInt8(ascii: "0")] }

  func key(of lease: Int64) -> Data {
    prefix + String(lease, radix: 16).utf8
  }

  var first: Etcdserverpb_RangeRequest { one(.ascend) }

  /// Finds the candidate that is right ahead of the one created at `revision`.
  func predecessor(of revision: Int64) -> Etcdserverpb_RangeRequest {
    var range = one(.descend)
    range.maxCreateRevision = revision - 1
    range.keysOnly = true
    return range
  }

  private func one(_ order: Etcdserverpb_RangeRequest.SortOrder) -> Etcdserverpb_RangeRequest {
    .with {
      ($0.key, $0.rangeEnd) = (prefix, end)
      ($0.sortTarget, $0.sortOrder, $0.limit) = (.create, order, 1)
    }
  }
}

extension Etcdserverpb_RequestOp {
  static func get(_ range: Etcdserverpb_RangeRequest) -> Self {
    .with { $0.requestRange = range }
  }

  /// Without a lease, the key keeps the one that it has.
  static func put(_ key: Data, _ value: Data, lease: Int64) -> Self {
    .with {
      $0.requestPut = .with { ($0.key, $0.value, $0.lease, $0.ignoreLease) = (key, value, lease, lease == 0) }
    }
  }

  /// Changes only the key's revision and version.
  static func touch(_ key: Data) -> Self {
    .with { $0.requestPut = .with { ($0.key, $0.ignoreValue, $0.ignoreLease) = (key, true, true) } }
  }

  static func delete(_ key: Data) -> Self {
    .with { $0.requestDeleteRange.key = key }
  }
}

extension Etcdserverpb_TxnRequest {
  /// Runs `operations` if `key` was created at `revision`. Zero stands for a key that does not exist.
  init(if key: Data, createdAt revision: Int64, then operations: [Etcdserverpb_RequestOp]) {
    self.init()
    compare = [.with { ($0.key, $0.target, $0.createRevision) = (key, .create, revision) }]
    success = operations
  }

  init(if key: Data, modifiedAt revision: Int64, then operations: [Etcdserverpb_RequestOp]) {
    self.init()
    compare = [.with { ($0.key, $0.target, $0.modRevision) = (key, .mod, revision) }]
    success = operations
  }
}

extension Etcdserverpb_TxnResponse {
  /// Returns the first key that the operation at `index` has read.
  func keyValue(at index: Int) -> Mvccpb_KeyValue? {
    responses.dropFirst(index).first?.responseRange.kvs.first
  }
}
