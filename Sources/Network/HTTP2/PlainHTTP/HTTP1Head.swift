internal import NIOHTTP1

/// Why an HTTP/1.1 message is refused.
package struct HTTP1Error: Error, Hashable {
  /// The status with which a server responds.
  package var status: Int
  package var reason: String

  package init(status: Int = 400, reason: String) {
    self.status = status
    self.reason = reason
  }
}

/// The head of an HTTP/1.1 request or response.
package struct HTTP1Head {
  /// How the head says that the body ends (RFC 9112 §6.3).
  package enum Framing: Hashable {
    case none
    case length(Int)
    case chunked
    case untilClose

    package var length: Int? { if case .length(let length) = self { length } else { nil } }
  }

  /// The method and the target are empty in a response, and the status is zero in a request.
  package private(set) var method = ""
  package private(set) var target = ""
  package private(set) var status = 0
  package let isVersion11: Bool
  package let keepsAlive: Bool
  /// Names are in lower case.
  package let headers: Headers
  package private(set) var framing = Framing.none

  init(_ request: HTTPRequestHead) throws(HTTP1Error) {
    try self.init(request.version, request.headers, keepsAlive: request.isKeepAlive, defaultFraming: .none)
    method = request.method.rawValue
    target = request.uri
    // §6.1: whoever sends this has forwarded a message that it did not understand.
    guard isVersion11 || framing != .chunked else {
      throw HTTP1Error(reason: "transfer encoding in HTTP/1.0")
    }
  }

  init(_ response: HTTPResponseHead) throws(HTTP1Error) {
    try self.init(
      response.version, response.headers, keepsAlive: response.isKeepAlive, defaultFraming: .untilClose)
    status = Int(response.status.code)
    guard status >= 100 else { throw HTTP1Error(reason: "malformed status line") }
  }

  private init(
    _ version: HTTPVersion, _ fields: HTTPHeaders, keepsAlive: Bool, defaultFraming: Framing
  ) throws(HTTP1Error) {
    isVersion11 = version == .http1_1
    self.keepsAlive = keepsAlive
    headers = Headers(fields.map { (name: $0.name.lowercased(), value: Self.trimmed($0.value)) })
    let codings = headers.fields.filter { $0.name == "transfer-encoding" }
    if !codings.isEmpty {
      guard codings.count == 1, codings[0].value.lowercased() == "chunked" else {
        throw HTTP1Error(status: 501, reason: "unsupported transfer encoding")
      }
      framing = .chunked
    } else if let text = headers.first("content-length") {
      guard let length = Int(text) else { throw HTTP1Error(reason: "bad Content-Length") }
      framing = length == 0 ? .none : .length(length)
    } else {
      framing = defaultFraming
    }
  }

  /// Whether another protocol may follow the message.
  package var mayUpgrade: Bool { method == "CONNECT" || headers.first("upgrade") != nil }

  /// The decoder keeps the whitespace behind a value.
  private static func trimmed(_ value: String) -> String {
    var rest = value.utf8[...]
    while rest.last == UInt8(ascii: " ") || rest.last == UInt8(ascii: "\t") { rest.removeLast() }
    return rest.endIndex == value.endIndex ? value : String(decoding: rest, as: UTF8.self)
  }
}
