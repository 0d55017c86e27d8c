internal import HTTP
internal import KubeObject
internal import Sockets

extension APIStatus {
  /// What upstream answers for an error that has no reason of its own.
  static func unspecified(_ message: String) -> APIStatus {
    APIStatus(code: 500, reason: "", message: message)
  }

  /// What a kubelet's refusal becomes. `resource` and `name` are what was asked of the API server.
  static func kubeletRefused(
    _ code: Int, _ text: String, resource: String, name: String
  ) -> APIStatus {
    var (reason, message) = (
      "", "the server responded with the status code \(code) but did not return more information"
    )
    switch code {
    case 400: return .badRequest(text)
    case 500: return .internalError(text)
    case 401:
      (reason, message) = ("Unauthorized", "the server has asked for the client to provide credentials")
    case 403: (reason, message) = ("Forbidden", text)
    case 404: (reason, message) = ("NotFound", "the server could not find the requested resource")
    case 405:
      (reason, message) = (
        "MethodNotAllowed", "the server does not allow this method on the requested resource"
      )
    case 429:
      reason = "TooManyRequests"
      message = "the server has received too many requests and has asked us to try again later"
    case 503:
      (reason, message) = ("ServiceUnavailable", "the server is currently unable to handle the request")
    case 504:
      reason = "Timeout"
      message =
        "the server was unable to return a response in the time allotted, "
        + "but may still be processing the request"
    case 501...:
      reason = "InternalError"
      message = "an error on the server (\(goQuoted(text))) has prevented the request from succeeding"
    default: break
    }
    var details = Details()
    details.kind = resource
    details.name = name
    return APIStatus(
      code: code, reason: reason, message: "\(message) ( \(resource) \(name))", details: details)
  }
}

/// Why a backend could not be asked, with the phrases of Go's network library, which users search for.
package enum DialFailure {
  package static func text(_ error: any Error, _ backend: Backend) -> String {
    let dial = "dial tcp \(backend.address): "
    switch error as? WebError {
    case .connect(let failure):
      if failure.cause == .unknownHost { return "dial tcp: lookup \(backend.host): no such host" }
      return dial + (failure.goText ?? "connect: \(failure)")
    // The connection, the TLS handshake or the response may have been late.
    case .timeout: return "no response from \(backend.address): i/o timeout"
    case .tls(let reason): return "tls: \(reason)"
    case .disconnected, .refused: return "EOF"
    case .malformed(let reason): return "malformed HTTP response: \(reason)"
    case .bodyTooLarge, .notUpgraded, .serverAbandoned, nil: return "\(error)"
    }
  }
}
