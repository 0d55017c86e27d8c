import HTTP2
import NIOCore
import SwiftProtobuf

/// A gRPC status as the gateway reports it.
extension GRPCStatus {
  /// The JSON form of `google.rpc.Status`.
  var json: String {
    let text = (try? Google_Protobuf_StringValue(message).jsonString()) ?? "\"\""
    return "{\"code\":\(code.rawValue),\"message\":\(text)}"
  }

  var response: PlainResponse {
    PlainResponse(status: httpStatus, contentType: "application/json", text: json)
  }

  /// The mapping is that of `google.rpc.Code`.
  var httpStatus: Int {
    switch code {
    case .ok: 200
    case .invalidArgument, .failedPrecondition, .outOfRange: 400
    case .unauthenticated: 401
    case .permissionDenied: 403
    case .notFound: 404
    case .alreadyExists, .aborted: 409
    case .resourceExhausted: 429
    case .cancelled: 499
    case .unknown, .internalError, .dataLoss: 500
    case .unimplemented: 501
    case .unavailable: 503
    case .deadlineExceeded: 504
    }
  }
}
