import Bytes
import Failpoints
import HTTP2
import Keyspace
import Member
import NIOCore

extension KVService {
  /// `KV/Compact`. Reads below the revision are refused as soon as it is applied; the space comes free in the
  /// background, and `physical` waits for that on this member.
  static let compact: UnaryBody = { call, message throws(GRPCStatus) in
    var revision: Int64 = 0
    var isPhysical = false
    try decode(message) { (reader) throws(WireError) in
      while let field = try reader.field() {
        switch (field.number, field.type) {
        case (1, 0): revision = try reader.int64()
        case (2, 0): isPhysical = try reader.bool()
        default: try reader.skip(field)
        }
      }
    }
    Failpoints.reach(.compactionAsked)
    let waitsForSpace = isPhysical
    call.submit(.compact(revision: revision)) { call, result, header throws(GRPCStatus) in
      Failpoints.reach(.compactionAnswered)
      guard case .compact = result else { throw UnaryCall.mismatch(result) }
      guard waitsForSpace else { return call.respond(KVEncoding.header(header)) }
      let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
      call.context.member.awaitCompaction(timeout: physicalCompactionTimeout, on: call.eventLoop) { result in
        switch result {
        case .success: bound.value.respond(KVEncoding.header(header))
        case .failure(let error): bound.value.fail(GRPCStatus(error))
        }
      }
    }
  }

  private static let physicalCompactionTimeout = TimeAmount.seconds(60)
}
