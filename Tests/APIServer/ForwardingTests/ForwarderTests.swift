import HTTP
import KubeObject
import PKI
import Synchronization
import Testing

@testable import Forwarding

@Suite("Requests that a node or a pod answers")
struct ForwarderTests {
  @Test("given a container that goes on writing, when its log is followed, then each piece comes at once")
  func followedLog() async throws {
    let world = try await World()
    let answer = try await world.client.send(
      world.request("/pods/web/log?container=app&follow=true&tailLines=5"))
    #expect(answer.status == 200)
    #expect(answer.headers["content-type"] == "text/plain")
    #expect(text(try await answer.body.next()) == "one\n")
    world.kubelet.mayGoOn.withLock { $0 = true }
    #expect(text(try await answer.body.collect(upTo: 100)) == "two\n")
    #expect(
      world.kubelet.asked.withLock { $0 }
        == ["GET /containerLogs/default/web/app?follow=true&tailLines=5 apiserver-kubelet-client"])
    await world.stop()
  }

  @Test("given a followed log, when the credentials are reloaded, then it goes on and new requests use them")
  func reload() async throws {
    let world = try await World()
    let request = world.request("/pods/web/log?container=app&follow=true")
    let followed = try await world.client.send(request)
    #expect(text(try await followed.body.next()) == "one\n")

    try world.forwarder.reload(kubeletCAs: [try Trust().authority.certificate], kubeletIdentity: nil)

    #expect(try await world.client.send(request).status == 500)
    world.kubelet.mayGoOn.withLock { $0 = true }
    #expect(text(try await followed.body.collect(upTo: 100)) == "two\n")
    await world.stop()
  }

  @Test(
    "given a log that can't be had, when it is asked for, then the answer says why as upstream does",
    arguments: [
      (
        "container=side", 400,
        "BadRequest: container \"side\" in pod \"web\" is waiting to start: ContainerCreating"
      ),
      (
        "", 400,
        "BadRequest: a container name must be specified for pod web, choose one of: [first app side]"
      ),
      ("container=no", 400, "BadRequest: container no is not valid for pod web"),
      (
        "container=app&tailLines=-1", 422,
        "Invalid: PodLogOptions \"web\" is invalid: tailLines: Invalid value: -1: "
          + "must be greater than or equal to 0"
      ),
      ("container=app&tailLines=x", 400, "BadRequest: strconv.ParseInt: parsing \"x\": invalid syntax"),
    ])
  func refusedLog(query: String, status: Int, message: String) async throws {
    let world = try await World()
    let answer = try await world.client.send(world.request("/pods/web/log?\(query)"))
    #expect(answer.status == status)
    #expect(text(try await answer.body.collect(upTo: 1000)) == message)
    await world.stop()
  }

  @Test(
    "given a client that upgrades, when the kubelet agrees, then bytes go both ways but no credential",
    arguments: ["websocket", "SPDY/3.1"])
  func exec(upgrade: String) async throws {
    let world = try await World()
    let (response, tunnel) = try await world.client.tunnel(
      world.request(
        "/pods/web/exec?container=app&command=ls&command=-l&stdin=true&stdout=true",
        method: upgrade == "websocket" ? "GET" : "POST",
        headers: [
          "connection": "Upgrade", "upgrade": upgrade, "authorization": "Bearer secret",
          "sec-websocket-protocol": "v5.channel.k8s.io, base64url.bearer.authorization.k8s.io.c2VjcmV0",
        ]))
    #expect(response.status == 101)
    #expect(response.headers["upgrade"] == upgrade)
    let carried = try #require(tunnel)
    for word in ["one", "two"] {
      try await carried.write(Array(word.utf8))
      #expect(text(try await carried.read()) == word)
    }
    await carried.close()
    let asked = try #require(world.kubelet.asked.withLock { $0.first })
    #expect(asked.contains("/exec/default/web/app?command=ls&command=-l&input=1&output=1 "))
    let seen = world.kubelet.headers.withLock { $0 }
    #expect(seen["authorization"] == nil)
    #expect(seen["sec-websocket-protocol"] == "v5.channel.k8s.io")
    #expect(seen["x-forwarded-for"] == "127.0.0.1")
    await world.stop()
  }

  @Test(
    "given a WebSocket v5 client, when its node doesn't declare that it translates, then the kubelet gets SPDY",
    arguments: [false, true])
  func translation(isDeclared: Bool) async throws {
    let world = try await World(nodeFeatures: isDeclared ? ["ExtendWebSocketsToKubelet"] : [])
    let (response, tunnel) = try await world.client.tunnel(
      world.request(
        "/pods/web/exec?container=app&command=ls&stdout=true",
        headers: [
          "connection": "Upgrade", "upgrade": "websocket", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
          "sec-websocket-protocol": "v5.channel.k8s.io",
        ]))
    #expect(response.headers["upgrade"] == "websocket")
    #expect(response.headers["sec-websocket-protocol"] == "v5.channel.k8s.io")
    #expect(world.kubelet.headers.withLock { $0["upgrade"] } == (isDeclared ? "websocket" : "SPDY/3.1"))
    await tunnel?.close()
    await world.stop()
  }

  @Test(
    "given an HTML page behind a proxy, when it is asked for, then its links lead through the proxy",
    arguments: ["page", "packed"])
  func links(path: String) async throws {
    let world = try await World()
    let page = try await world.client.send(world.request("/pods/web/proxy/\(path)"))
    #expect(page.headers["content-encoding"] == nil)
    #expect(text(try await page.body.collect(upTo: 100)) == #"<a href="/pods/web/proxy/next">test</a>"#)
    await world.stop()
  }

  @Test("given a client that doesn't upgrade, when it asks for a stream, then it is told to")
  func execWithoutUpgrade() async throws {
    let world = try await World()
    let answer = try await world.client.send(world.request("/pods/web/exec?container=app", method: "POST"))
    #expect(answer.status == 400)
    #expect(text(try await answer.body.collect(upTo: 100)) == "BadRequest: Upgrade request required")
    await world.stop()
  }

  @Test("given a node without a kubelet, when it is needed, then the answer names it and what is wrong")
  func deadNode() async throws {
    let world = try await World(kubeletIsAlive: false)
    let port = world.servers[0].port
    let refused = "dial tcp 127.0.0.1:\(port): connect: connection refused"
    let log = try await world.client.send(world.request("/pods/web/log?container=app"))
    #expect(log.status == 500)
    #expect(
      text(try await log.body.collect(upTo: 1000))
        == ": Get \"https://127.0.0.1:\(port)/containerLogs/default/web/app\": \(refused)")
    let (exec, tunnel) = try await world.client.tunnel(
      world.request(
        "/pods/web/exec?container=app", headers: ["connection": "Upgrade", "upgrade": "websocket"]))
    #expect(exec.status == 500 && tunnel == nil)
    #expect(text(try await exec.body.collect(upTo: 1000)) == ": error dialing backend: \(refused)")
    let proxy = try await world.client.send(world.request("/pods/web/proxy/"))
    #expect(proxy.status == 503)
    #expect(
      text(try await proxy.body.collect(upTo: 1000))
        == "ServiceUnavailable: error trying to reach service: \(refused)")
    await world.stop()
  }

  @Test("given a page behind a proxy, when it is asked for, then paths and headers are those of each side")
  func proxy() async throws {
    let world = try await World()
    var request = world.request(
      "/pods/web/proxy/a/../b%2Fc/?q=1", method: "POST",
      headers: ["authorization": "Bearer secret", "x-mine": "1"])
    request.body = Array("!".utf8)
    let page = try await world.client.send(request)
    #expect(page.status == 200)
    #expect(page.headers["x-own"] == "yes")
    #expect(text(try await page.body.collect(upTo: 100)) == "/b%2Fc/!")
    let seen = world.kubelet.headers.withLock { $0 }
    #expect(seen["authorization"] == nil && seen["x-mine"] == "1")
    #expect(seen["x-forwarded-uri"] == "/pods/web/proxy/b%2Fc/")
    // A pod is shown no certificate.
    #expect(world.kubelet.asked.withLock { $0 } == ["POST /b%2Fc/?q=1 "])
    let moved = try await world.client.send(world.request("/pods/web/proxy/moved"))
    #expect(moved.status == 302)
    #expect(moved.headers["location"] == "/pods/web/proxy/here")
    #expect(moved.headers["access-control-allow-origin"] == nil)
    let bare = try await world.client.send(world.request("/pods/web/proxy?q=1"))
    #expect(bare.status == 301)
    #expect(bare.headers["location"] == "/pods/web/proxy/?q=1")
    await world.stop()
  }
}
