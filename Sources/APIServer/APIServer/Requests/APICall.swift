package import KubeAccess
package import KubeObject
package import HTTP

/// A request that was let in, with what its path and query say.
package final class APICall: Sendable {
  package let request: WebRequest
  package let info: RequestInfo
  package let query: QueryItems
  package let user: UserInfo

  package init(request: WebRequest, info: RequestInfo, query: QueryItems, user: UserInfo) {
    self.request = request
    self.info = info
    self.query = query
    self.user = user
  }

  /// Upstream's bound of a body.
  private static let maxBodyBytes = 3 * 1024 * 1024

  /// The whole body. Throws 413 for one that is too long, and 400 when the client went away in its middle.
  package func body() async throws(APIStatus) -> [UInt8] {
    do {
      return try await request.body.collect(upTo: Self.maxBodyBytes)
    } catch WebError.bodyTooLarge {
      throw .requestEntityTooLarge("limit is \(Self.maxBodyBytes)")
    } catch {
      throw .badRequest("the request's body ended early: \(error)")
    }
  }

  package var contentType: String? { request.headers["content-type"] }
  package var accept: String? { request.headers["accept"] }
  package var userAgent: String? { request.headers["user-agent"] }

  package func form(_ offer: Offer) throws(APIStatus) -> AnswerForm {
    try offer.choose(accept: accept, pretty: query["pretty"], userAgent: userAgent)
  }

  /// Whether the client takes a compressed answer.
  package var takesGzip: Bool { request.headers.has("accept-encoding", token: "gzip") }
}
