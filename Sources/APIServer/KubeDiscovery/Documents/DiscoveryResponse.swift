internal import Synchronization

/// What a client gets for a path of discovery or OpenAPI.
package struct DiscoveryResponse: Sendable {
  /// 200, or 304 where the client has it already.
  package var code = 200
  package var contentType: String
  /// With its quotes; empty where there is none.
  package var tag = ""
  /// Empty where the answer is as private and short-lived as all others of the API.
  package var cacheControl = ""
  package var body: [UInt8] { didSet { compressed = CompressedBody() } }
  /// Shared by all copies with this body.
  var compressed = CompressedBody()

  final class CompressedBody: Sendable {
    /// It is not locked during compression. Callers that race compute the same bytes.
    let bytes = Mutex<[UInt8]?>(nil)
  }

  /// Keeps the result of `compress` for as long as the document is cached.
  package func compressedBody(by compress: ([UInt8]) -> [UInt8]?) -> [UInt8]? {
    if let known = compressed.bytes.withLock({ $0 }) { return known }
    let made = compress(body)
    compressed.bytes.withLock { $0 = made }
    return made
  }

  /// Without a body for a client that has it already.
  /// - known: the value of `If-None-Match`.
  func unless(_ known: String) -> DiscoveryResponse {
    guard !tag.isEmpty, !known.isEmpty else { return self }
    let isKnown = known.split(separator: ",").contains { part in
      var part = part.drop { $0 == " " }
      while part.last == " " { part.removeLast() }
      return part == "*" || (part.hasPrefix("W/") ? part.dropFirst(2) : part) == tag
    }
    guard isKnown else { return self }
    var response = self
    response.code = 304
    response.body = []
    return response
  }
}
