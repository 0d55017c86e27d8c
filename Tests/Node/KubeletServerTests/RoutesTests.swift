import HTTP
import KubeObject
import Synchronization
import Testing

@testable import KubeletServer

@Suite(.timeLimit(.minutes(1))) struct RoutesTests {
  @Test("given a node, when its pages are asked for, then they have upstream's shape")
  func pages() async throws {
    try await TestNode.with { node in
      let pods = try JSONValue.parse(Array(try await node.get("/pods").utf8.dropFirst(4)))
      #expect(pods.kind == "PodList" && pods.array(at: "items").map(\.name) == ["web"])
      node.backend.problems.withLock { $0 = ["runtime is down"] }
      let responses = [
        try await node.get("/configz"), try await node.get("/healthz"),
        try await node.get("/pods", method: "DELETE"),
      ]
      #expect(
        responses == [
          #"200 {"kubeletconfig":{"maxPods":7}}"#, "500 [-]runtime is down\nhealthz check failed\n",
          "405 405: Method Not Allowed",
        ])
    }
  }

  @Test("given a scraper that accepts gzip, when it asks for the containers' page, then that is compressed")
  func compression() async throws {
    try await TestNode.with { node in
      let plain = try await node.get("/metrics/cadvisor")
      let response = try await node.open("/metrics/cadvisor", headers: ["accept-encoding": "gzip"]).response
      let body = try await response.body.collect(upTo: 1 << 20)
      #expect(response.headers["content-encoding"] == "gzip" && plain.contains("container_scrape_error"))
      #expect("200 " + text(Gzip.expand(body, upTo: 1 << 20)) == plain)
    }
  }

  @Test("given a check that passed and now fails, when the SLIs are scraped, then they have both results")
  func healthMetrics() async throws {
    try await TestNode.with { node in
      _ = try await node.get("/healthz")
      node.backend.problems.withLock { $0 = ["stuck"] }
      let lines = try await node.get("/metrics/slis").split(separator: "\n").filter {
        $0.contains("syncloop")
      }
      #expect(
        Set(lines) == [
          #"kubernetes_healthcheck{name="syncloop",type="healthz"} 0"#,
          #"kubernetes_healthchecks_total{name="syncloop",status="error",type="healthz"} 1"#,
          #"kubernetes_healthchecks_total{name="syncloop",status="success",type="healthz"} 1"#,
        ])
    }
  }

  @Test(
    "given a SPDY client, when it runs a command, then bytes are relayed and the runtime sees no credential")
  func relay() async throws {
    try await TestNode.with { node in
      let path = "/exec/default/web/u1/app?command=sh&command=a+b%26&output=1&error=1&tty=1"
      let tunnel = try #require(try await node.open(path, method: "POST", headers: .spdy).tunnel)
      try await tunnel.write([1, 2, 3])
      let echoed = try await tunnel.read()
      #expect(echoed == [1, 2, 3])
      #expect(node.backend.calls.withLock { $0 } == [#"exec c1 ["sh", "a b&"] stderr=false"#])
      #expect(node.peers.streamHeaders.withLock { $0["authorization"] } == nil)
      await tunnel.close()
    }
  }

  @Test(
    "given a WebSocket client, when the runtime lacks its protocol, then the runtime is spoken to in SPDY",
    arguments: [
      ["/attach/default/web/app?output=1", "v5.channel.k8s.io", "SPDY/3.1", "attach c1 tty=true"],
      ["/attach/default/web/app?output=1", "v4.channel.k8s.io", "websocket", "attach c1 tty=true"],
      ["/portForward/default/web", "SPDY/3.1+portforward.k8s.io", "SPDY/3.1", "forward u1 []"],
      ["/portForward/default/web?port=80,81", "v4.channel.k8s.io", "websocket", "forward u1 [80, 81]"],
    ])
  func webSocket(row: [String]) async throws {
    try await TestNode.with { node in
      let (response, tunnel) = try await node.open(row[0], headers: .webSocket(row[1]))
      #expect(response.status == 101 && response.headers["upgrade"] == "websocket")
      #expect(node.peers.streamHeaders.withLock { $0["upgrade"] } == row[2])
      #expect(node.backend.calls.withLock { $0 } == [row[3]])
      await tunnel?.close()
    }
  }

  @Test("given a request for a stream that cannot be, when it is made, then the runtime is not asked")
  func refusals() async throws {
    try await TestNode.with { node in
      let cases: [(String, WebHeaders, String)] = [
        ("/exec/default/web/app", .spdy, "400 you must specify at least 1 of stdin, stdout, stderr"),
        ("/exec/default/web/app?output=1", [:], "400 Upgrade request required"),
        ("/exec/default/web/late?output=1", .spdy, #"500 container not found ("late")"#),
        ("/exec/default/web/u2/app?output=1", .spdy, #"404 pod "web" does not exist"#),
        ("/portForward/other/web", .spdy, #"404 pod "web" does not exist"#),
        ("/portForward/default/web", .webSocket(""), #"400 query parameter "port" is required"#),
        ("/portForward/default/web?port=0", .webSocket(""), #"400 unable to parse "0" as a port"#),
      ]
      for (path, headers, expected) in cases {
        let response = try await node.get(path, headers: headers)
        #expect(response == expected)
      }
      #expect(node.backend.calls.withLock { $0.isEmpty })
    }
  }

  @Test("given debugging handlers that are off, then not even an administrator reaches a container")
  func withoutDebugging() async throws {
    try await TestNode.with {
      $0.servesDebugging = false
    } body: { node in
      for path in ["exec", "attach", "portForward", "containerLogs", "logs"] {
        let response = try await node.get("/\(path)/default/web/app?output=1", headers: .spdy)
        #expect(response == "405 Debug endpoints are disabled.")
      }
      let running = try await node.get("/runningpods/")
      #expect(running == "405 Debug endpoints are disabled.")
      let others = [try await node.get("/configz"), try await node.get("/healthz")]
      #expect(others == ["404 404 page not found", "200 ok"])
      #expect(node.backend.calls.withLock { $0.isEmpty })
    }
  }

  @Test("given short lifetimes of reviews, then the API server is asked again")
  func reviewLifetimes() async throws {
    try await TestNode.with { settings in
      settings.tokenLifetime = .nanoseconds(1)
      settings.decisionLifetime.allowed = .nanoseconds(1)
    } body: { node in
      for _ in 0..<2 { _ = try await node.get("/healthz") }
      #expect(node.peers.reviews.withLock { $0.count } == 4)
    }
  }

  @Test("given a runtime's URL, when it is parsed, then only plain HTTP with a port and a path is taken")
  func urls() throws {
    let request = try StreamEndpoints.request(to: "http://[::1]:4711/exec/abc")
    #expect(request.host == "::1" && request.port == 4711 && request.path == "/exec/abc")
    for url in ["", "https://a:1/x", "http://a/x", "http://a:1", "http://a:99999/x"] {
      #expect(throws: RequestFailure.self) { try StreamEndpoints.request(to: url) }
    }
  }
}
