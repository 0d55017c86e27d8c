import Foundation
import Logging
import StoreConfiguration
import TLS
import Testing

@testable import Member

@Suite final class PeerTLSTests {
  private let folder = NSTemporaryDirectory() + "tern-test-\(UUID())"

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  private func makeTLS(_ adjust: (inout ServerTLS.Options) -> Void = { _ in }) throws -> PeerTLS {
    var server = ServerTLS.Options(files: try .selfSigned(in: folder, hosts: ["127.0.0.1"], years: 1))
    adjust(&server)
    var client = ClientTLS.Options()
    client.verifiesServer = false
    let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    return try PeerTLS(server: ServerTLS(server, logger: logger), client: ClientTLS(client))
  }

  @Test(arguments: [false, true], [false, true])
  func `a listener serves the scheme of its URL, or both while a cluster moves to TLS`(
    isHTTPS: Bool, servesBoth: Bool
  ) async throws {
    let tls = try makeTLS { $0.acceptsPlain = servesBoth }
    try await PeerServer.with(tls: tls, usingTLS: isHTTPS) { server in
      let plain = try await server.ping(tls: tls)

      #expect(
        plain == [isHTTPS && !servesBoth ? "the peer requires TLS, but its URL here is http" : "ping(1)"])
      if isHTTPS || servesBoth { #expect(try await server.ping(tls: tls, usingTLS: true) == ["ping(1)"]) }
    }
  }

  @Test func `a snapshot connection carries large frames, and a known peer has handshakes of its own`()
    async throws
  {
    // This leaves a stranger two handshakes in a second.
    let tls = try makeTLS { $0.maxHandshakesPerSecond = 1 }
    let frame = PeerFrame.report(.unknown(Array(repeating: 1, count: 40_000)))
    try await PeerServer.with(tls: tls, usingTLS: true) { server in
      for _ in 0..<3 {
        let socket = try PeerSocket(
          host: "127.0.0.1", port: server.address.port, timeoutSeconds: 30, tls: tls.client)

        try socket.send(frame)

        #expect(try socket.receive() == frame)
      }
    }
  }

  @Test func `no connection opens to a peer that cannot be verified`() async throws {
    let other = try TLSFiles.selfSigned(in: folder + "/other", hosts: ["127.0.0.1"], years: 1)
    let client = try ClientTLS(ClientTLS.Options(files: TLSFiles(ca: other.certificate)))
    let tls = PeerTLS(server: try makeTLS().server, client: client)
    try await PeerServer.with(tls: tls, usingTLS: true) { server in
      let failure = #expect(throws: PeerSocket.Failure.self) {
        try PeerSocket(host: "127.0.0.1", port: server.address.port, timeoutSeconds: 30, tls: client)
      }

      #expect(failure?.description.hasPrefix("tls: ") == true)
      let events = try await server.ping(tls: tls, usingTLS: true)
      #expect(events == [])
    }
  }
}
