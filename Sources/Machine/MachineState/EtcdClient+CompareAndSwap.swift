internal import EtcdAPI
package import EtcdClient
package import FoundationEssentials
internal import SwiftProtobuf

extension EtcdClient {
  /// Returns false, and writes nothing, if the key has changed since `modRevision`. That is 0 for a missing key.
  package func put(_ key: Data, _ value: Data, lease: Int64 = 0, ifUnchangedSince modRevision: Int64)
    async throws -> Bool
  {
    var request = Etcdserverpb_TxnRequest()
    request.compare = [.with { ($0.key, $0.target, $0.modRevision) = (key, .mod, modRevision) }]
    request.success = [.with { $0.requestPut = .with { ($0.key, $0.value, $0.lease) = (key, value, lease) } }]
    return try await txn(request).succeeded
  }
}
