import HTTP
import Testing

@testable import Dashboard

@Suite struct RequestHandlerTests {
  private let handler = RequestHandler(
    policy: AccessPolicy(token: "secret", hostNames: []), cluster: ObservedCluster())
  private let start = ContinuousClock.now

  private func send(_ method: String, _ path: String, token: String = "secret", after time: Duration = .zero)
    -> (status: Int, headers: WebHeaders)
  {
    let request = WebRequest(
      method: method, path: path, headers: ["authorization": "Bearer \(token)"], authority: "localhost")
    guard case .full(let status, let headers, _) = handler.respond(to: request, at: start + time) else {
      return (0, [:])
    }
    return (status, headers)
  }

  @Test func `the page needs no token, and may load nothing from outside`() {
    let page = send("GET", "/", token: "")

    #expect(page.status == 200)
    #expect(page.headers["content-type"] == "text/html; charset=utf-8")
    #expect(page.headers["content-security-policy"]?.hasPrefix("default-src 'none';") == true)
    #expect(send("GET", "/missing.js").status == 404)
  }

  @Test(arguments: ["/api/processes/a/kill", "/api/machines/a/take-away", "/api/load/start"])
  func `actions need the token, and exist only under tern up`(path: String) {
    #expect(send("POST", path, token: "wrong").status == 401)
    #expect(send("POST", path).status == 404)
  }

  @Test func `requests are limited in rate, and those without the token do not use up the limit`() {
    for _ in 0..<400 {
      _ = send("GET", "/api/state", token: "wrong")
      _ = send("GET", "/icon.svg", token: "wrong")
    }

    let statuses = (0..<61).map { _ in send("GET", "/api/state").status }

    #expect(statuses == Array(repeating: 200, count: 60) + [429])
    #expect(send("GET", "/api/state", after: .seconds(1)).status == 200)
  }
}
