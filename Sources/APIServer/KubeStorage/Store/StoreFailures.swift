internal import Bytes
internal import EtcdClient
internal import HTTP2
internal import NIOCore

extension CallFailure {
  /// Whether a write that ended so may have been done, or may still be.
  var leavesOpen: Bool {
    switch status.code {
    case .unavailable, .deadlineExceeded, .unknown, .internalError, .cancelled, .aborted: !isSurelyUndone
    default: false
    }
  }
}

extension StoreFailure {
  /// etcd tells its errors apart by texts more than by codes.
  init(_ failure: CallFailure) {
    let text = failure.status.message
    switch failure.status.code {
    case .outOfRange where text.hasSuffix("has been compacted"): self = .compacted(oldest: 0)
    case .outOfRange where text.hasSuffix("is a future revision"): self = .futureRevision
    case .invalidArgument where text.hasSuffix("request is too large"): self = .tooLarge
    case .resourceExhausted where text.contains("larger than max"):
      self = .tooLarge
    case .cancelled where failure.isSurelyUndone: self = .cancelled
    case .unavailable, .deadlineExceeded, .unknown, .internalError, .cancelled, .aborted:
      self = .unavailable(failure.description)
    case .resourceExhausted where text.hasSuffix("too many requests"): self = .unavailable(text)
    default: self = .refused(text.isEmpty ? failure.description : text)
    }
  }
}

extension TransactionResult {
  init(_ failure: CallFailure) {
    let status = failure.status
    // After a whole timeout without a response, the search for the write would get none either.
    if failure.leavesOpen, status.code != .deadlineExceeded {
      self = .lost(cause: failure.description)
    } else if status.code == .resourceExhausted, status.message.hasSuffix("database space exceeded") {
      self = .noSpace(StoreFailure(failure))
    } else if case .unavailable(let cause) = StoreFailure(failure), failure.isSurelyUndone {
      self = .failed(.notWritten(cause))
    } else {
      self = .failed(StoreFailure(failure))
    }
  }
}

extension RangeResponse {
  /// For an answer's place in the code, where all that can go wrong is a `CallFailure`.
  init(_ bytes: ByteBuffer) throws(CallFailure) {
    do throws(WireError) { try self.init(decoding: bytes) } catch { throw .undecodable }
  }
}

extension WriteResponse {
  init(_ bytes: ByteBuffer) throws(CallFailure) {
    do throws(WireError) { try self.init(decoding: bytes) } catch { throw .undecodable }
  }
}

extension CallFailure {
  fileprivate static let undecodable = CallFailure(
    GRPCStatus(.internalError, "failed to decode the store's response"), isSurelyUndone: false)
}
