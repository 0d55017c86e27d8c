extension WebHeaders {
  /// Declares that the body is compressed because the client accepts gzip.
  package mutating func declareGzip() {
    self["content-encoding"] = "gzip"
    add("vary", "Accept-Encoding")
  }
}

extension WebResponse {
  /// Whether this is a full response that is long enough for gzip, and not encoded yet.
  package var isCompressible: Bool {
    guard case .full(_, let headers, let body) = self else { return false }
    return body.count > Gzip.threshold && headers["content-encoding"] == nil
  }

  /// Returns the response for a client that accepts gzip. Do not call it on an event loop.
  /// - compress: may return the result of an earlier call for the same body.
  package func compressed(by compress: ([UInt8]) -> [UInt8]? = Gzip.compress) -> WebResponse {
    guard isCompressible, case .full(let status, var headers, let body) = self, let packed = compress(body)
    else { return self }
    headers.declareGzip()
    return .full(status: status, headers: headers, body: packed)
  }
}
