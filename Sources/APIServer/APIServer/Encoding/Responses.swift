internal import HTTP
internal import KubeObject

/// Builds HTTP responses.
enum Responses {
  /// Of what may change at any moment, so that nothing on the way keeps it.
  private static let uncached = "no-cache, private"

  static func body(
    _ status: Int, contentType: String, _ bytes: [UInt8], warnings: [String] = []
  ) -> WebResponse {
    .full(status: status, headers: headers(contentType, warnings), body: bytes)
  }

  static func headers(_ contentType: String, _ warnings: [String] = []) -> WebHeaders {
    var headers: WebHeaders = ["cache-control": uncached, "content-type": contentType]
    for warning in bounded(warnings) { headers.add("warning", header(warning)) }
    return headers
  }

  private static func header(_ warning: String) -> String { "299 - \(quoted(warning))" }

  /// An answer with one more warning.
  static func warned(_ response: WebResponse, _ warning: String) -> WebResponse {
    switch response {
    case .full(let status, var headers, let body):
      headers.add("warning", header(warning))
      return .full(status: status, headers: headers, body: body)
    case .stream(let status, var headers, let produce):
      headers.add("warning", header(warning))
      return .stream(status: status, headers: headers, produce)
    case .tunnel: return response
    }
  }

  static func text(_ status: Int, _ text: String) -> WebResponse {
    var headers = headers("text/plain; charset=utf-8")
    headers["x-content-type-options"] = "nosniff"
    return .full(status: status, headers: headers, body: Array(text.utf8))
  }

  /// A failure, in the form that the client takes if that can carry it.
  static func failure(_ error: APIStatus, _ request: WebRequest) -> WebResponse {
    let format = try? Offer(.objectAlone).choose(
      accept: request.headers["accept"], pretty: nil, userAgent: nil)
    let (contentType, body) = ResponseEncoding.status(error.truncated, format)
    var headers = headers(contentType)
    if let seconds = error.details?.retryAfterSeconds, seconds > 0 {
      headers["retry-after"] = String(seconds)
    }
    return .full(status: error.code, headers: headers, body: body)
  }

  /// Upstream's bounds: some 4 KiB of warnings in all.
  static func bounded(_ warnings: [String]) -> [String] {
    var remainingBytes = 4096
    var included: [String] = []
    var seen: Set<ExactText> = []
    for warning in warnings where seen.insert(ExactText(warning)).inserted {
      remainingBytes -= warning.utf8.count
      guard remainingBytes >= 0 else { break }
      included.append(warning)
    }
    return included
  }

  /// A quoted string of RFC 9110 §5.6.4; control characters can't stand in one.
  private static func quoted(_ text: String) -> String {
    var bytes: [UInt8] = [UInt8(ascii: "\"")]
    for byte in text.utf8 {
      switch byte {
      case UInt8(ascii: "\""), UInt8(ascii: "\\"): bytes += [UInt8(ascii: "\\"), byte]
      case 0..<0x20, 0x7F: bytes.append(UInt8(ascii: " "))
      default: bytes.append(byte)
      }
    }
    bytes.append(UInt8(ascii: "\""))
    return String(decoding: bytes, as: UTF8.self)
  }
}
