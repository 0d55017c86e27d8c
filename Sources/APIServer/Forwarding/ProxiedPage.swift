internal import HTTP
internal import KubeObject

/// An HTML page from behind a `proxy` subresource, whose links must lead through the proxy too.
enum ProxiedPage {
  /// A larger page is passed on unchanged.
  private static let maxBytes = 4 << 20

  static func isRewritable(_ response: WebClientResponse) -> Bool {
    response.headers.has("content-type", token: "text/html") && ![204, 206, 304].contains(response.status)
      && [nil, "gzip"].contains(response.headers["content-encoding"])
  }

  static func response(
    _ response: WebClientResponse, headers: WebHeaders, rewrite: (String) -> String
  ) async throws(APIStatus) -> WebResponse {
    let body = response.body
    var bytes: [UInt8] = []
    do {
      while bytes.count <= maxBytes, let more = try await body.next() { bytes += more }
    } catch {
      throw .serviceUnavailable("error trying to reach service: unexpected EOF")
    }
    guard bytes.count <= maxBytes,
      let page = headers["content-encoding"] == nil ? bytes : Gzip.expand(bytes, upTo: maxBytes)
    else {
      return .stream(status: response.status, headers: headers) { [bytes] writer in
        try await writer.write(bytes)
        while let more = try await body.next() { try await writer.write(more) }
      }
    }
    var headers = headers
    headers["content-encoding"] = nil
    let rewritten = HTMLLinks.rewriting(page, upTo: 2 * maxBytes, with: rewrite)
    return .full(status: response.status, headers: headers, body: rewritten ?? page)
  }
}
