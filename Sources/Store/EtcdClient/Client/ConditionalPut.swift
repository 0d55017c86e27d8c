internal import EtcdAPI
package import FoundationEssentials
internal import SwiftProtobuf

extension EtcdClient {
  /// Returns false, and writes nothing, if the key has changed since `modRevision`. That is 0 for a missing key.
  package func put(_ key: Data, _ value: Data, lease: Int64 = 0, ifUnchangedSince modRevision: Int64)
    async throws -> Bool
  {
    try await put(key, value, lease: lease, if: key, isUnchangedSince: modRevision) != nil
  }

  /// The same with the condition on any key. Returns the revision of the write, or nil.
  package func put(
    _ key: Data, _ value: Data, lease: Int64 = 0, if other: Data, isUnchangedSince modRevision: Int64
  ) async throws -> Int64? {
    var request = Etcdserverpb_TxnRequest()
    request.compare = [.with { ($0.key, $0.target, $0.modRevision) = (other, .mod, modRevision) }]
    request.success = [.with { $0.requestPut = .with { ($0.key, $0.value, $0.lease) = (key, value, lease) } }]
    let response = try await txn(request)
    return response.succeeded ? response.header.revision : nil
  }
}
