import FailureDetection
import Foundation
import HTTP
import Host
import KubeObject
import Logging
import NIOCore
import NIOPosix
import PKI
import Synchronization
import TLS
import TestSupport
import Testing

@testable import KubeClient

@Suite("A server that falls silent")
struct SilentServerTests {
  private let certificate: Certificate
  private let tls: TLSServerContext

  init() throws {
    let key = try PrivateKey.generateP256()
    certificate = try CertificateTemplate(
      subject: DistinguishedName(commonName: "server"),
      alternativeNames: AlternativeNames(addresses: [[127, 0, 0, 1]]), notBefore: 0, notAfter: 1 << 33,
      forServer: true
    ).selfSigned(with: key)
    tls = try TLSServerContext(chain: [certificate], key: key)
  }

  @Test(
    "given a server that pauses, when it is avoided, then a read moves on, and a write still succeeds there",
    .timeLimit(.minutes(1)), arguments: [false, true])
  func pause(inResponseBody: Bool) async throws {
    let (arrivals, isPaused) = (Shared(0), Shared(true))
    let pause: @Sendable () async -> Void = {
      arrivals.withLock { $0 += 1 }
      try? await eventually { !isPaused.withLock { $0 } }
    }
    let paused = try await WebServer.start(host: "127.0.0.1", port: 0, group: serverGroup, tls: tls) { _ in
      if !inResponseBody { await pause() }
      return .stream(status: 200, headers: [:]) { writer in
        try await writer.write([0])
        if inResponseBody { await pause() }
      }
    }
    let healthy = try await WebServer.start(host: "127.0.0.1", port: 0, group: serverGroup, tls: tls) { _ in
      .full(status: 200, headers: [:], body: [1])
    }
    let servers = [paused, healthy].map { ServerAddress(host: "127.0.0.1", port: $0.port) }
    let client = try KubeClient(
      KubeConfig(
        server: servers[0], more: [servers[1]], trust: .caBundle(.bytes(Array(certificate.pem.utf8)))),
      group: clientGroup)
    let (read, write) = (Task { try await client.raw("GET", "/") }, Task { try await client.raw("PUT", "/") })
    try await eventually { arrivals.withLock { $0 == 2 } }

    client.transport.servers.follow(.avoid, on: 0, in: client.transport.clients)

    #expect(try await read.value.body == [1])
    #expect(try await client.raw("POST", "/").body == [1])
    isPaused.withLock { $0 = false }
    #expect(try await write.value.body == [0])
    client.close()
    for server in [paused, healthy] { await server.drain(deadline: .now()) }
  }

  @Test(
    "given a balancer before two masters, when those begin to respond to pings, then requests go to them",
    .timeLimit(.minutes(1)))
  func balancer() async throws {
    var listeners: [WebServer] = []
    for number: UInt8 in 0..<3 {
      listeners.append(
        try await WebServer.start(host: "127.0.0.1", port: 0, group: serverGroup, tls: tls) { _ in
          .full(status: 200, headers: [:], body: [number])
        })
    }
    let servers = listeners.map { ServerAddress(host: "127.0.0.1", port: $0.port) }
    var options = KubeClient.Options()
    options.monitorsServers = true
    let client = try KubeClient(
      KubeConfig(
        server: servers[0], more: [servers[1], servers[2]],
        trust: .caBundle(.bytes(Array(certificate.pem.utf8)))), group: clientGroup, options: options)
    #expect(try await client.raw("GET", "/").body == [0])

    let pings = await PingResponder.start(
      on: [listeners[1].address, listeners[2].address], logger: Logger(label: "test"))

    try await eventually { try await client.raw("GET", "/").body != [0] }
    client.close()
    await pings.stop()
    for server in listeners { await server.drain(deadline: .now()) }
  }

  @Test(
    "given a read at a client's only server, when the kubeconfig names another, then the read moves there",
    .timeLimit(.minutes(1)), arguments: [false, true])
  func newServer(monitorsServers: Bool) async throws {
    let hasArrived = Shared(false)
    let old = try await WebServer.start(host: "127.0.0.1", port: 0, group: serverGroup, tls: tls) { _ in
      hasArrived.withLock { $0 = true }
      try? await Task.sleep(for: .seconds(3600))
      return .full(status: 500, headers: [:], body: [])
    }
    let new = try await WebServer.start(host: "127.0.0.1", port: 0, group: serverGroup, tls: tls) { _ in
      .full(status: 200, headers: [:], body: [1])
    }
    let file = NSTemporaryDirectory() + "tern-kubeconfig-\(UUID())"
    defer { unlink(file) }
    func list(_ server: WebServer) throws {
      let config = KubeConfig(
        server: ServerAddress(host: "127.0.0.1", port: server.port),
        trust: .caBundle(.bytes(Array(certificate.pem.utf8))), token: .text("token"))
      try SmallFile.replace(file, with: config.fileContents(user: "user"))
    }
    try list(old)
    var options = KubeClient.Options()
    options.monitorsServers = monitorsServers
    let client = try KubeClient(.load(path: file), group: clientGroup, options: options)
    let read = Task { try await client.raw("GET", "/") }
    try await eventually { hasArrived.withLock { $0 } }

    try list(new)
    // A client without pings needs a failure to look at its file.
    if !monitorsServers { await old.drain(deadline: .now()) }

    #expect(try await read.value.body == [1])
    #expect(client.servers.map(\.port) == [new.port])
    client.close()
    for server in monitorsServers ? [old, new] : [new] { await server.drain(deadline: .now()) }
  }

  /// The first server takes requests and responds to none. Its clients wait an hour, unless pings tell them to leave.
  @Test(
    "given requests that wait, when pings fail, then a read moves on, and a write's outcome is unknown",
    .timeLimit(.minutes(1)), arguments: [(true, false), (false, false), (true, true)])
  func silence(completesHandshake: Bool, renewsCertificates: Bool) async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let arrivals = Mutex(0)
    let hanging = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: tls) {
      if $0.method == "HEAD" { return .full(status: 401, headers: [:], body: []) }
      arrivals.withLock { $0 += 1 }
      try? await Task.sleep(for: .seconds(3600))
      return .full(status: 500, headers: [:], body: [])
    }
    let frozen = try await ServerBootstrap(group: group)
      .childChannelInitializer { channel in
        arrivals.withLock { $0 += 2 }
        return channel.eventLoop.makeSucceededVoidFuture()
      }
      .bind(host: "127.0.0.1", port: 0).get()
    let healthy = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: tls) {
      .full(status: 200, headers: [:], body: Array($0.method.utf8))
    }
    let addresses = [
      try #require(completesHandshake ? hanging.address : frozen.localAddress), healthy.address,
    ]
    let first = await PingResponder.start(on: [addresses[0]], logger: Logger(label: "test"))
    let second = await PingResponder.start(on: [addresses[1]], logger: Logger(label: "test"))
    let servers = addresses.map { ServerAddress(host: "127.0.0.1", port: $0.port ?? 0) }
    var options = KubeClient.Options()
    (options.monitorsServers, options.pingAfter) = (true, .seconds(3600))
    let trust = "/tmp/tern-trust-\(UUID())"
    try certificate.pem.write(toFile: trust, atomically: true, encoding: .utf8)
    defer { unlink(trust) }
    let client = try KubeClient(
      KubeConfig(server: servers[0], more: [servers[1]], trust: .caBundle(.file(trust))), group: group,
      options: options)
    let monitor = PeerMonitor.shared(servers.map { .init(host: $0.host, port: $0.port) })
    try await eventually { monitor.timeout(of: 0) != nil }
    let outcomes = ["GET", "POST"].map { method in
      Task {
        do throws(APIStatus) {
          return String(decoding: try await client.raw(method, "/").body, as: UTF8.self)
        } catch {
          return error.isUnknownOutcome ? "unknown" : error.message
        }
      }
    }
    try await eventually { arrivals.withLock { $0 >= 2 } }
    if renewsCertificates {
      try (certificate.pem + "\n").write(toFile: trust, atomically: true, encoding: .utf8)
      // A 401 makes the client read the files again.
      _ = try? await client.raw("HEAD", "/")
    }

    await first.stop()

    #expect(await outcomes[0].value == "GET")
    // Without a handshake the write was never sent, so it moves on too.
    #expect(await outcomes[1].value == (completesHandshake ? "unknown" : "POST"))
    #expect(try await client.raw("PUT", "/").body == Array("PUT".utf8))
    client.close()
    await second.stop()
    for server in [hanging, healthy] { await server.drain(deadline: .now()) }
    try await group.shutdownGracefully()
  }
}
