internal import HTTP
internal import KubeAccess
internal import KubeObject

/// A request that was let in, with what its path and query say.
final class APICall: Sendable {
  let request: WebRequest
  let info: RequestInfo
  let query: QueryItems
  let user: UserInfo

  init(request: WebRequest, info: RequestInfo, query: QueryItems, user: UserInfo) {
    self.request = request
    self.info = info
    self.query = query
    self.user = user
  }

  /// Upstream's bound of a body.
  private static let maxBodyBytes = 3 * 1024 * 1024

  /// The whole body. Throws 413 for one that is too long, and 400 when the client went away in its middle.
  func body() async throws(APIStatus) -> [UInt8] {
    do {
      return try await request.body.collect(upTo: Self.maxBodyBytes)
    } catch WebError.bodyTooLarge {
      throw .requestEntityTooLarge("limit is \(Self.maxBodyBytes)")
    } catch {
      throw .badRequest("incomplete request body: \(error)")
    }
  }

  var contentType: String? { request.headers["content-type"] }
  var accept: String? { request.headers["accept"] }
  var userAgent: String? { request.headers["user-agent"] }

  func format(_ offer: Offer) throws(APIStatus) -> ResponseFormat {
    try offer.choose(accept: accept, pretty: query["pretty"], userAgent: userAgent)
  }

  /// Whether the client takes a compressed answer.
  var takesGzip: Bool { request.headers.has("accept-encoding", token: "gzip") }
}
