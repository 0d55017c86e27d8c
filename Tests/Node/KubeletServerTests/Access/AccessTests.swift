import HTTP
import KubeObject
import NIOCore
import Synchronization
import TLS
import Testing

@testable import KubeletServer

@Suite(.timeLimit(.minutes(1))) struct AccessTests {
  @Test("given no valid credential, when anything is asked for, then it is 401 and nothing is authorized")
  func unauthenticated() async throws {
    try await TestNode.with { node in
      let foreign = try TestNode.identity("admin", by: try TestNode.authority())
      let forServers = try TestNode.identity("admin", by: node.authority, forServer: true)
      let responses = [
        try await node.get("/healthz", token: nil), try await node.get("/nothing", token: "invalid"),
        try await node.get("/pods", token: nil, identity: foreign),
        try await node.get("/pods", token: nil, identity: forServers),
        try await node.get("/pods", token: String(repeating: "x", count: 20_000)),
      ]
      #expect(Set(responses) == ["401 Unauthorized"])
      #expect(node.peers.reviews.withLock { $0 } == [["token": "invalid"]])
    }
  }

  @Test("given a client certificate, when it is used, then its name and groups are reviewed for this Node")
  func certificate() async throws {
    try await TestNode.with { node in
      let identity = try TestNode.identity("admin", by: node.authority)
      let response = try await node.get("/metrics", token: nil, identity: identity)
      #expect(response == "200 up 1\n")
      let expected = try YAML.parse(
        Array(
          """
          resourceAttributes: {verb: get, version: v1, resource: nodes, subresource: metrics, name: n1}
          user: admin
          groups: [team, "system:authenticated"]
          """.utf8))
      #expect(node.peers.reviews.withLock { $0 } == [expected])
    }
  }

  @Test("given a token, when it is used twice, then it and its access are each reviewed once")
  func cached() async throws {
    try await TestNode.with { node in
      let responses = [try await node.get("/healthz"), try await node.get("/healthz")]
      #expect(responses == ["200 ok", "200 ok"])
      let reviews = node.peers.reviews.withLock { $0 }
      #expect(reviews.count == 2)
      #expect(reviews.last?["uid"] == "7" && reviews.last?["extra"] == ["scope": ["a"]])
    }
  }

  @Test("given narrow permissions, when routes are asked for, then each needs its own subresource")
  func subresources() async throws {
    try await TestNode.with { node in
      let cases = [
        ("/pods", "get:pods", 200), ("/pods", "get:proxy", 200), ("/pods", "get:stats", 403),
        ("/stats/summary", "get:stats", 200), ("/stats/summary", "get:proxy", 403),
        ("/metrics/resource", "get:metrics", 200), ("/metrics/cadvisor", "get:metrics", 200),
        ("/metrics/probes", "get:metrics", 200), ("/metrics/slis", "get:metrics", 200),
        ("/metrics/cadvisor", "get:stats", 403), ("/metrics/other", "get:metrics", 404),
        ("/logs/", "get:log", 200), ("/logs/0.log", "get:proxy", 403), ("/runningpods/", "get:pods", 200),
        ("/runningpods", "get:proxy", 200), ("/runningpods", "get:log", 403),
        ("/metrics/../pods", "get:metrics", 404), ("/configz", "get:configz", 200),
        ("/containerLogs/default/web/app", "get:proxy", 200),
        ("/containerLogs/default/web/app", "get:pods", 403),
        ("/healthz", "broken", 500),
      ]
      for (path, user, status) in cases {
        let response = try await node.get(path, token: user)
        #expect(response.hasPrefix("\(status) "), "\(path) as \(user)")
      }
    }
  }

  @Test("given permission to get alone, when a stream is opened by WebSocket, then it is forbidden")
  func webSocketNeedsCreate() async throws {
    try await TestNode.with { node in
      for path in ["/exec/default/web/app", "/attach/default/web/app", "/%70ortForward/default/web"] {
        let response = try await node.get(
          path + "?output=1&port=80", token: "get:proxy", headers: .webSocket("v4.channel.k8s.io"))
        #expect(
          response == "403 Forbidden (user=get:proxy, verb=create, resource=nodes, subresource(s)=[proxy])")
      }
      #expect(node.backend.calls.withLock { $0.isEmpty })
    }
  }

  @Test("given that anonymous requests are allowed, when a credential is invalid, then it is still 401")
  func anonymous() async throws {
    try await TestNode.with {
      $0.allowsAnonymous = true
    } body: { node in
      let foreign = try TestNode.identity("admin", by: try TestNode.authority())
      let responses = [
        try await node.get("/metrics", token: nil), try await node.get("/metrics", token: "invalid"),
        try await node.get("/metrics", token: nil, identity: foreign),
      ]
      #expect(responses[0].hasPrefix("403 Forbidden (user=system:anonymous,"))
      #expect(responses[1...] == ["401 Unauthorized", "401 Unauthorized"])
    }
  }

  @Test("given an accepted token, when refusals flood the cache, then it stays until it expires")
  func cache() {
    var cache = ReviewCache<Int>(capacity: 2)
    for key: UInt8 in 1...9 {
      cache.insert(Int(key), for: [key], isRefusal: key > 1, until: .uptimeNanoseconds(20))
    }
    let keys: [UInt8] = [1, 2, 9]
    let values = keys.map { cache.value(for: [$0], now: .uptimeNanoseconds(0)) }
    #expect(values == [1, nil, 9])
    let expired = cache.value(for: [1], now: .uptimeNanoseconds(20))
    #expect(expired == nil)
  }

  @Test("given two reviews of one key, when both are cached, then only the later result counts")
  func laterResultWins() {
    var cache = ReviewCache<String>()
    cache.insert("refused", for: [1], isRefusal: true, until: .uptimeNanoseconds(30))
    cache.insert("accepted", for: [1], isRefusal: false, until: .uptimeNanoseconds(300))
    cache.insert("accepted", for: [2], isRefusal: false, until: .uptimeNanoseconds(300))
    cache.insert("refused", for: [2], isRefusal: true, until: .uptimeNanoseconds(30))

    let afterRefusal = cache.value(for: [1], now: .uptimeNanoseconds(10))
    let afterRefusalExpired = cache.value(for: [2], now: .uptimeNanoseconds(40))

    #expect(afterRefusal == "accepted")
    #expect(afterRefusalExpired == nil)
  }
}
