import CRI
import HTTP
import HTTP2
import KubeObject
import KubeTypes
import Kubelet
import NIOCore
import NIOPosix
import PKI
import ProtobufRPC
import TLS
import Testing

@testable import ContainerRuntime

@Suite struct ProberTests {
  private let group = MultiThreadedEventLoopGroup.singleton

  private func prober(port: Int) throws -> Prober {
    Prober(
      client: CRIClient(.unixSocket("/nonexistent/cri.sock"), on: group.next()), eventLoop: group.next(),
      userAgent: "kube-probe/1.36", container: try parse("{ports: [{name: web, containerPort: \(port)}]}"),
      containerID: "c", podIP: IPAddress("127.0.0.1"))
  }

  /// "ok", the warning, or the failure.
  private func outcome(_ probe: String, port: Int, timeoutSeconds: Int = 60) async throws -> String {
    do {
      return try await prober(port: port).probe(parse("{timeoutSeconds: \(timeoutSeconds), \(probe)}"))
        ?? "ok"
    } catch let failure as RuntimeFailure {
      return (failure.reason == .probeError ? "error: " : "failed: ") + failure.description
    }
  }

  private func serve(tls: TLSServerContext? = nil) async throws -> WebServer {
    try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: tls) { request in
      switch request.path {
      case "/ok": return .full(status: 200, headers: [:], body: [])
      case "/a/local": return .full(status: 302, headers: ["location": "../ok"], body: [])
      case "/loop": return .full(status: 302, headers: ["location": "/loop"], body: [])
      case "/away":
        return .full(status: 302, headers: ["location": "http://127.0.0.2:1/"], body: Array("moved".utf8))
      case "/endless":
        return .stream(status: 200, headers: [:]) {
          while true { try await $0.write(Array(repeating: 0, count: 4096)) }
        }
      case "/slow": try? await Task.sleep(for: .seconds(600))
      case "/headers":
        let seen = ["host", "user-agent", "accept"].map { request.headers[$0] ?? "none" }.joined(
          separator: " ")
        return .full(status: 300, headers: [:], body: Array(seen.utf8))
      default: break
      }
      return .full(status: 500, headers: [:], body: [])
    }
  }

  @Test(arguments: [
    ("path: ok", "ok"), ("path: /a/local", "ok"), ("path: /endless", "ok"),
    ("path: /bad", "failed: HTTP probe failed with statuscode: 500"),
    ("path: /loop", "stopped after 10 redirects"),
    ("path: /away", "Probe terminated redirects, Response body: moved"),
    (
      #"path: /headers, httpHeaders: [{name: Host, value: h}, {name: Accept, value: ""}]"#,
      "h kube-probe/1.36 none"
    ),
    (#"path: /ok, httpHeaders: [{name: A, value: "1\r\nB: 2"}]"#, #"invalid header field value for "A""#),
  ])
  func `an HTTP probe judges as upstream`(action: String, expected: String) async throws {
    let server = try await serve()
    let seen = try await outcome("httpGet: {port: web, \(action)}", port: server.port)
    await server.drain(deadline: .now())
    #expect(seen.hasSuffix(expected))
  }

  @Test func `an HTTP probe times out`() async throws {
    let server = try await serve()
    let seen = try await outcome("httpGet: {port: web, path: /slow}", port: server.port, timeoutSeconds: 1)
    await server.drain(deadline: .now())
    #expect(seen.hasSuffix("timed out after 1s"))
  }

  @Test func `an HTTPS probe takes any certificate`() async throws {
    let authority = try CertificateAuthority.make(commonName: "expired", notBefore: 0, notAfter: 1)
    let server = try await serve(tls: TLSServerContext(chain: [authority.certificate], key: authority.key))
    let seen = try await outcome("httpGet: {port: web, path: /ok, scheme: HTTPS}", port: server.port)
    await server.drain(deadline: .now())
    #expect(seen == "ok")
  }

  @Test func `a TCP probe needs a listener`() async throws {
    let server = try await serve()
    #expect(try await outcome("tcpSocket: {port: web}", port: server.port) == "ok")
    await server.drain(deadline: .now())
    #expect(try await outcome("tcpSocket: {port: web}", port: 1).hasSuffix("connection refused"))
  }

  @Test(arguments: ["exec: {command: [a]}", "tcpSocket: {port: unknown}"])
  func `a probe that cannot be run does not count`(probe: String) async throws {
    #expect(try await outcome(probe, port: 1).hasPrefix("error: "))
  }

  @Test func `a gRPC probe asks for the service's health`() async throws {
    let server = try await GRPCServer.bind(host: "127.0.0.1", port: 0, group: group, router: Health()).get()
    let port = try #require(server.localAddress.port)

    #expect(try await outcome("grpc: {port: \(port)}", port: port) == "ok")
    #expect(try await outcome("grpc: {port: \(port), service: other}", port: port).contains("NOT_SERVING"))
    try await server.shutdown(within: .zero).get()
    #expect(try await outcome("grpc: {port: 1}", port: 1).hasPrefix("failed: "))
  }

  @Test func `an HTTP hook takes any response, also without TLS`() async throws {
    let server = try await serve()
    let prober = try prober(port: server.port)
    await #expect(throws: Never.self) {
      try await prober.run(hook: parse("{httpGet: {port: web, path: /bad, scheme: HTTPS}}"), timeout: nil)
    }
    await server.drain(deadline: .now())
  }

  @Test func `a hook ends with the grace period`() async throws {
    await #expect(throws: TimeoutError.self) {
      try await prober(port: 1).run(
        hook: parse("{sleep: {seconds: 9223372036854775807}}"), timeout: .milliseconds(1))
    }
  }

  @Test(arguments: [
    ("c", "http://h:80/a/c"), ("?x=1", "http://h:80/a/b?x=1"), ("/../../c d#e", "http://h:80/c%20d"),
    ("//g:81", "http://g:81/"), ("HTTPS://u@[::1]/x?y", "https://[::1]:443/x?y"), ("ftp://h/", nil),
    ("http://h:99999/", nil),
  ])
  func `a location is resolved`(location: String, expected: String?) {
    #expect(
      ProbeURL(isSecure: false, host: "h", port: 80, path: "a/b?q").following(location)?.description
        == expected)
  }
}

/// Only the service without a name is serving.
private struct Health: CallRouter {
  final class Handler: CallHandler {
    let call: any ServerCall

    init(_ call: any ServerCall) { self.call = call }

    func received(_ message: ByteBuffer) {
      call.finish(with: ByteBuffer(bytes: [8, message.readableBytes == 0 ? 1 : 2]))
    }
    func receivedEnd() {}
    func writable() {}
    func cancelled() {}
  }

  func handler(for call: any ServerCall) -> (any CallHandler)? { Handler(call) }
}
