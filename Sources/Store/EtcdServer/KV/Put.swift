import Bytes
import HTTP2
import Keyspace
import NIOCore

extension KVService {
  /// `KV/Put`. The key and the value are copied once, from the client's frame into the command.
  static let put: UnaryBody = { call, message throws(GRPCStatus) in
    var (fields, places) = (PutFields(), (key: Range<Int>?.none, value: Range<Int>?.none))
    try decode(message) { (reader) throws(WireError) in
      try fields.merge(&reader, key: &places.key, value: &places.value)
    }
    let (key, value) = (places.key ?? 0..<0, places.value ?? 0..<0)
    func withPut<Value>(_ body: (BorrowedPut) -> Value) -> Value {
      message.withUnsafeReadableBytes { bytes in
        body(
          BorrowedPut(
            key: UnsafeRawBufferPointer(rebasing: bytes[key]),
            value: UnsafeRawBufferPointer(rebasing: bytes[value]),
            lease: fields.lease, wantsPrevious: fields.wantsPrevious, ignoresValue: fields.ignoresValue,
            ignoresLease: fields.ignoresLease))
      }
    }
    try refuse(withPut(TxnValidation.check))
    guard call.admits(cost: Quota.cost(ofPut: key.count + value.count)) else { return }
    let command = withPut { CommandCodec.encode($0, by: call.caller) }
    call.replicate(encoded: command, retriesAsUser: call.isAnonymous) {
      call, result, header throws(GRPCStatus) in
      guard case .put(let previous) = result else { throw UnaryCall.mismatch(result) }
      call.respond(size: PutEncoding.size(header, previous: previous)) {
        PutEncoding.write(header, previous: previous, to: &$0)
      }
    }
  }
}
