package import Sockets

/// A gRPC status (https://grpc.github.io/grpc/core/md_doc_statuscodes.html).
package struct GRPCStatus: Hashable, Sendable, Error {
  package enum Code: Int, Sendable {
    case ok = 0, cancelled, unknown, invalidArgument, deadlineExceeded, notFound, alreadyExists
    case permissionDenied, resourceExhausted, failedPrecondition, aborted, outOfRange, unimplemented
    case internalError, unavailable, dataLoss, unauthenticated
  }

  package var code: Code
  package var message: String
  /// Whether it is certain that no server acted on the call, so that any call may be tried again. A server's
  /// `ServerRotation` decides how its client learns that.
  package var isUnprocessed = false
  /// A client's: set if the call has failed with its connection, and not by the server's response.
  package var connectionFailure: ConnectionFailure?

  package init(_ code: Code, _ message: String = "", isUnprocessed: Bool = false) {
    self.code = code
    self.message = message
    self.isUnprocessed = isUnprocessed
  }

  package static let ok = GRPCStatus(.ok)

  /// As Go's gRPC prints an error. The text ends up in logs, statuses and Events, and the server decides how long its
  /// message is, so that is truncated.
  package var goDescription: String {
    "rpc error: code = \(code.goName) desc = \(String(decoding: message.utf8.prefix(1024), as: UTF8.self))"
  }

  func caused(by failure: ConnectionFailure) -> GRPCStatus {
    var status = self
    status.connectionFailure = failure
    return status
  }
}

extension GRPCStatus.Code {
  /// As Go's gRPC names it, and dashboards expect it.
  package var goName: String {
    switch self {
    case .ok: "OK"
    case .cancelled: "Canceled"
    case .unknown: "Unknown"
    case .invalidArgument: "InvalidArgument"
    case .deadlineExceeded: "DeadlineExceeded"
    case .notFound: "NotFound"
    case .alreadyExists: "AlreadyExists"
    case .permissionDenied: "PermissionDenied"
    case .resourceExhausted: "ResourceExhausted"
    case .failedPrecondition: "FailedPrecondition"
    case .aborted: "Aborted"
    case .outOfRange: "OutOfRange"
    case .unimplemented: "Unimplemented"
    case .internalError: "Internal"
    case .unavailable: "Unavailable"
    case .dataLoss: "DataLoss"
    case .unauthenticated: "Unauthenticated"
    }
  }
}
