internal import HTTP
package import KubeObject

/// What failed without a word from a server is told as a Status, too, so that callers know one kind of error.
extension APIStatus {
  private static let unreachableReason = "Unreachable"
  private static let cancelledReason = "Cancelled"

  static func unreachable(
    _ server: ServerAddress, _ why: String, mayBeDone: Bool, timedOut: Bool = false
  ) -> APIStatus {
    var status = APIStatus(
      code: timedOut ? 504 : 503, reason: unreachableReason,
      message: timedOut
        ? "the server \(server) did not respond in time"
        : "the connection to the server \(server) failed: \(why)")
    status.isUnknownOutcome = mayBeDone
    return status
  }

  /// The request never left this process.
  package static func notSent(_ why: String) -> APIStatus {
    APIStatus(code: 503, reason: unreachableReason, message: why)
  }

  static func brokenWatch(_ why: String) -> APIStatus {
    APIStatus(code: 503, reason: unreachableReason, message: "the watch connection was lost: \(why)")
  }

  package static var cancelled: APIStatus {
    APIStatus(code: 499, reason: cancelledReason, message: "the request was cancelled")
  }

  /// No server answered.
  package var isUnreachable: Bool { reason == Self.unreachableReason }
  /// The task that asked was cancelled.
  package var isCancelled: Bool { reason == Self.cancelledReason }
  package var isNotFound: Bool { code == 404 }
  package var isConflict: Bool { reason == "Conflict" }
  package var isAlreadyExists: Bool { reason == "AlreadyExists" }
  /// What was asked for is older than what the server keeps.
  package var isExpired: Bool { code == 410 }
  /// The server doesn't know of the resource version yet, and didn't get to know of it in time.
  package var isVersionTooLarge: Bool {
    details?.causes.contains { $0.reason == "ResourceVersionTooLarge" } ?? false
  }

  /// Objects are no longer created there.
  package var isNamespaceTerminating: Bool {
    details?.causes.contains { $0.reason == "NamespaceTerminating" } ?? false
  }
}

enum ResponseErrors {
  private static let limit = 3 << 20

  /// The Status in an answer's body, or else one that its code stands for.
  static func status(_ response: WebClientResponse, _ call: Call) async -> APIStatus {
    let body = (try? await response.body.collect(upTo: limit)) ?? []
    if let json = try? ObjectDecoder().object(body), let status = APIStatus(json: json) { return status }
    let (reason, message) = generic(response.status, call.method)
    let text = String(decoding: body.prefix(2048), as: UTF8.self)
    var details = APIStatus.Details()
    details.retryAfterSeconds = response.headers["retry-after"].flatMap { Int($0) } ?? 0
    if !text.isEmpty {
      details.causes = [.init(reason: "UnexpectedServerResponse", message: text, field: "")]
    }
    return APIStatus(
      code: response.status, reason: reason,
      message: text.isEmpty ? message : "\(message) (\(text.prefix(200)))", details: details)
  }

  private static func generic(_ code: Int, _ method: String) -> (reason: String, message: String) {
    switch code {
    case 400: ("BadRequest", "the server rejected our request for an unknown reason")
    case 401: ("Unauthorized", "the server has asked for the client to provide credentials")
    case 403: ("Forbidden", "the server does not allow access to the requested resource")
    case 404: ("NotFound", "the server could not find the requested resource")
    case 405: ("MethodNotAllowed", "the server does not allow this method on the requested resource")
    case 409:
      method == "POST"
        ? ("AlreadyExists", "the server reported a conflict")
        : ("Conflict", "the server reported a conflict")
    case 410: ("Gone", "the resource is no longer available at the server")
    case 415: ("UnsupportedMediaType", "the server does not support the media type of the request")
    case 422: ("Invalid", "the server rejected our request due to an error in our request")
    case 429:
      ("TooManyRequests", "the server has received too many requests and has asked us to try again later")
    case 500: ("InternalError", "an error on the server has prevented the request from succeeding")
    case 503: ("ServiceUnavailable", "the server is currently unable to handle the request")
    case 504: ("Timeout", "the server was unable to return a response in the time allotted")
    default: ("", "the server responded with the status code \(code)")
    }
  }
}
