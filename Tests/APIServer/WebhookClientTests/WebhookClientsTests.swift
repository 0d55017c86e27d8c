import HTTP
import KubeClient
import KubeObject
import NIOCore
import NIOPosix
import Synchronization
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

  @Test(.timeLimit(.minutes(1)))
  func `a server that is late with its response is found alive by a second connection`() async throws {
    let group = MultiThreadedEventLoopGroup.singleton
    let (checks, checked) = AsyncStream.makeStream(of: Never.self)
    let server = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: nil) { _ in
      for await _ in checks {}
      return .full(status: 200, headers: [:], body: Array("1".utf8))
    }
    let clients = WebhookClients(group: group, services: NoServices())
    let address = ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false)

    let response = try await clients.post(
      WebhookEndpoint(KubeConfig(server: address)), [:], timeout: .seconds(300),
      check: ConnectionCheck(after: .milliseconds(10)) { checked.finish() })

    #expect(response.int == 1)
    clients.close()
    await server.drain(deadline: .now())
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

  @Test func `a 429 or 5xx with Retry-After is retried ten times, within the timeout`() async throws {
    let cases: [(status: Int, pause: String, calls: Int)] = [
      (429, "0", 11), (503, "0", 11), (400, "0", 1), (503, "soon", 1), (429, "300", 1),
    ]
    for (status, pause, expected) in cases {
      let calls = Mutex(0)
      _ = try await post { _ in
        calls.withLock { $0 += 1 }
        return .full(status: status, headers: ["retry-after": pause], body: [])
      }
      let count = calls.withLock { $0 }
      #expect(count == expected)
    }
  }

  @Test func `only 307 and 308 keep the method`() async throws {
    for (status, method) in [(301, "GET"), (303, "GET"), (307, "POST"), (308, "POST")] {
      let echo = try await post { request in
        guard request.path == "/hook/" else {
          return .full(status: status, headers: ["location": "hook/"], body: [])
        }
        return .full(status: 200, headers: [:], body: JSONValue.string(request.method).encoded())
      }
      #expect(echo == "\"\(method)\"")
    }
  }

  @Test func `a redirect keeps the credentials only on the same server, and never leaves HTTPS`() throws {
    var endpoint = try WebhookEndpoint(url: "https://a.test/x/y?q")
    endpoint.config.token = .text("secret")

    let paths = [
      "/z?a=/": "/z?a=/", "z": "/x/z", "../z/": "/z/", "?r#s": "/x/y?r", "https://A.test:443": "/",
    ]
    for (location, path) in paths {
      let next = try endpoint.redirected(to: location)
      #expect(next.path == path && next.config.token != nil)
    }
    let other = try endpoint.redirected(to: "//b.test/z")
    #expect(other.address.host == "b.test" && other.path == "/z" && other.config.token == nil)
    #expect(throws: WebhookError.self) { try endpoint.redirected(to: "http://a.test/") }
  }

  @Test func `a compressed response is expanded up to the limit`() async throws {
    for (padding, expected) in [(0, "[1]"), (100, "larger than 100 bytes")] {
      let body = try #require(Gzip.compress(Array(("[1]" + String(repeating: " ", count: padding)).utf8)))
      let result = try await post { _ in .full(status: 200, headers: ["content-encoding": "gzip"], body: body)
      }
      #expect(result.hasSuffix(expected))
    }
  }

  @Test func `only a response of 200 to 206 with JSON or no body succeeds`() async throws {
    let cases: [(status: Int, body: String, expected: String)] = [
      (201, #"{"a": 1}"#, #"{"a":1}"#),
      (200, "", "null"),
      (200, "{", "the response is not valid JSON"),
      (200, String(repeating: " ", count: 101), "the response is larger than 100 bytes"),
      (207, "{}", "the server responded with the status code 207"),
      (307, "", "stopped after 10 redirects"),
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
