import Bytes
import EtcdAPI
import HTTP2
import Keyspace
import NIOCore

/// The KV service: a file for each method.
enum KVService {
  static let routes: [Route] = [
    // Its handler waits for the member to catch up, since that depends on the key.
    .unary(RPC.KV.range, .keys, onLearner: true, whileStarting: true, range),
    .unary(RPC.KV.put, .keys, put),
    .unary(RPC.KV.deleteRange, .keys, deleteRange),
    .unary(RPC.KV.txn, .keys, txn),
    .unary(RPC.KV.compact, .admin, compact),
  ]

  /// Throws what `TxnValidation` found.
  static func refuse(_ error: KeyspaceError?) throws(GRPCStatus) {
    if let error { throw GRPCStatus(error) }
  }
}

/// Reads a whole request; what does not decode is the client's fault.
func decode(
  _ message: ByteBuffer, _ body: (inout WireReader) throws(WireError) -> Void
) throws(GRPCStatus) {
  switch WireReader.read(message, body) {
  case .success: return
  case .failure(.tooManyOperations): throw EtcdError.tooManyOperations
  case .failure(let error): throw EtcdError.malformed(error)
  }
}
