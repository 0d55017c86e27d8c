import HTTP
import KubeClient
import KubeObject
import NIOCore
import NIOPosix
import Testing
import WebhookClient

private struct NoServices: ServiceResolver {
  func resolve(_ service: ServiceReference) throws(WebhookError) -> (host: String, port: Int) {
    throw WebhookError("no services")
  }
}

@Suite struct WebhookClientsTests {
  /// Posts to a server on loopback, and returns the response as JSON, or the error's message.
  private func post(to handler: @escaping @Sendable (WebRequest) -> WebResponse) async throws -> String {
    let group = MultiThreadedEventLoopGroup.singleton
    let server = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: nil) { handler($0) }
    let clients = WebhookClients(group: group, services: NoServices())
    let address = ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false, prefix: "/hook")
    let endpoint = WebhookEndpoint(KubeConfig(server: address, token: .text("secret")))
    let result: String
    do {
      let response = try await clients.post(endpoint, [:], timeout: .milliseconds(299_500), limit: 100)
      result = String(decoding: response.encoded(), as: UTF8.self)
    } catch {
      result = error.message
    }
    clients.close()
    await server.drain(deadline: .now())
    return result
  }

  @Test func `a request has the token, and the timeout rounded up`() async throws {
    let echo = try await post { request in
      let parts: [String] = [
        request.method, request.path, request.query ?? "", request.headers["authorization"] ?? "",
      ]
      return .full(status: 200, headers: [:], body: JSONValue.strings(parts).encoded())
    }
    #expect(echo == #"["POST","/hook","timeout=300s","Bearer secret"]"#)
  }

  @Test func `only a 2xx response with JSON or no body succeeds`() async throws {
    let cases: [(status: Int, body: String, expected: String)] = [
      (201, #"{"a": 1}"#, #"{"a":1}"#),
      (200, "", "null"),
      (200, "{", "the response is not valid JSON"),
      (200, String(repeating: " ", count: 101), "the response is larger than 100 bytes"),
      (307, "", "the server responded with the status code 307"),
      (401, "", "provide credentials"),
      (
        404, #"{"kind":"Status","apiVersion":"v1","status":"Failure","code":404,"message":"its own"}"#,
        "its own"
      ),
      (500, "oops", #"an error on the server ("oops")"#),
    ]
    for (status, body, expected) in cases {
      let result = try await post { _ in
        .full(status: status, headers: ["location": "/other"], body: Array(body.utf8))
      }
      #expect(result.contains(expected))
    }
  }
}
