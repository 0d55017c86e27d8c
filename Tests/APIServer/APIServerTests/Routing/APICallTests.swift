import KubeAccess
import KubeObject
import NIOCore
import NIOPosix
import Testing

@testable import APIServer
@testable import HTTP

struct APICallTests {
  private let loop = MultiThreadedEventLoopGroup.singleton.any()

  /// A create whose client has sent a part of its body, and has then stalled.
  private func stalledCall(sent bytes: Int, chargedTo budget: UploadBudget) async throws -> APICall {
    let body = try await loop.submit { [loop] in
      let body = WebBody(loop: loop)
      body.feed([UInt8](repeating: 0, count: bytes))
      return body
    }.get()
    body.charge(to: budget, as: "hoarder")
    let request = WebRequest(method: "POST", path: "/api/v1/namespaces/default/configmaps", body: body)
    let query = QueryItems(nil)
    let info = RequestInfo(method: request.method, path: request.path, query: query)
    return APICall(request: request, info: info, query: query, user: .anonymous, fence: nil)
  }

  @Test(.timeLimit(.minutes(1)))
  func `a call whose upload is dropped ends at once, and tells its client to retry`() async throws {
    let call = try await stalledCall(sent: 64 << 10, chargedTo: UploadBudget(bytes: 32 << 10))

    let status = try await #require(throws: APIStatus.self) { try await call.body() }

    #expect(status.code == 429)
    #expect(status.details?.retryAfterSeconds == 1)
    #expect(status.message.hasPrefix("Too many uploads"))
  }
}
