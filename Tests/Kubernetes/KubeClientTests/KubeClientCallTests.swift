import Glibc
import HTTP
import KubeObject
import KubeSchema
import NIOCore
import PKI
import TLS
import Testing

@testable import KubeClient

/// A port that refuses connections, and that nobody else gets while this lives.
private final class DeadPort {
  let number: Int
  private let descriptor: Int32

  init() throws {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    self.descriptor = descriptor
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, length) == 0 && getsockname(descriptor, $0, &length) == 0
      }
    }
    number = Int(in_port_t(bigEndian: address.sin_port))
    try #require(isBound)
  }

  deinit { close(descriptor) }
}

private let configMaps = "/api/v1/namespaces/default/configmaps"

extension KubeClient {
  fileprivate func create(_ object: JSONValue) async throws(APIStatus) -> JSONValue {
    try await raw("POST", configMaps, body: object.encoded()).json()
  }
}

@Suite(.timeLimit(.minutes(1)), .serialized) struct Calls {
  private func client(_ ports: Int...) throws -> KubeClient {
    let servers = ports.map { ServerAddress(host: "127.0.0.1", port: $0, isSecure: false) }
    return try KubeClient(
      KubeConfig(server: servers[0], more: Array(servers.dropFirst())), group: clientGroup)
  }

  private func failure(_ body: () async throws -> Any) async -> APIStatus? {
    do {
      _ = try await body()
      return nil
    } catch {
      return error as? APIStatus
    }
  }

  @Test("given an object, when it is written and read, then errors are the server's own Status")
  func errors() async throws {
    let cluster = FakeCluster()
    let server = try await cluster.serve()
    let client = try client(server.port)
    let made = try await client.create(configMap("a"))
    #expect(made.resourceVersion == "101")
    var status = await failure { try await client.create(configMap("a")) }
    #expect(status?.isAlreadyExists == true)
    var stale = made
    stale.set("metadata", "resourceVersion", to: "1")
    status = await failure { try await client.raw("PUT", configMaps + "/a", body: stale.encoded()) }
    #expect(status?.isConflict == true)
    status = await failure { try await client.raw("GET", configMaps + "/b") }
    #expect(status?.isNotFound == true)
    client.close()
    await server.drain(deadline: .now() + .seconds(1))
  }

  @Test(
    "given requests that are refused for now, then they are sent again as the server says; a write that may be done isn't"
  )
  func retries() async throws {
    let cluster = FakeCluster()
    let server = try await cluster.serve()
    let client = try client(server.port)
    cluster.put("configmaps", configMap("a"))
    cluster.answer(
      .init(status: 429, headers: ["retry-after": "0"]), .init(status: 500, headers: ["retry-after": "0"]))
    _ = try await client.create(configMap("b"))
    #expect(cluster.requests("POST").count == 3)
    cluster.answer(.init(status: 503))
    let status = await failure { try await client.create(configMap("c")) }
    #expect(status?.code == 503 && status?.reason == "ServiceUnavailable")
    #expect(cluster.requests("POST").count == 4)
    client.close()
    await server.drain(deadline: .now() + .seconds(1))
  }

  @Test(
    "given a dead server and one that is out of order, then a third is asked at once, and preferred no longer is"
  )
  func changeOver() async throws {
    let dead = try DeadPort()
    let (broken, good) = (FakeCluster(), FakeCluster())
    let servers = [try await broken.serve(), try await good.serve()]
    broken.answer(.init(status: 503, headers: ["retry-after": "5"]))
    let client = try client(dead.number, servers[0].port, servers[1].port)
    let started = ContinuousClock.now
    _ = try await client.create(configMap("a"))
    _ = try await client.create(configMap("b"))
    #expect(ContinuousClock.now - started < .seconds(2))
    #expect(good.objects("configmaps").count == 2 && broken.requests("").count == 1)
    client.close()
    for server in servers { await server.drain(deadline: .now() + .seconds(1)) }
    let status = await failure { try await client.create(configMap("c")) }
    #expect(status?.isUnreachable == true && status?.isUnknownOutcome == false)
    withExtendedLifetime(dead) {}
  }

  @Test("given TLS and HTTP/2, when a server stops, then its requests end, and the next ones go to another")
  func draining() async throws {
    let now = Int64(time(nil))
    let authority = try CertificateAuthority.make(commonName: "ca", notBefore: now - 60, notAfter: now + 3600)
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: "server"),
      alternativeNames: AlternativeNames(addresses: [[127, 0, 0, 1]]), notBefore: now - 30,
      notAfter: now + 1800,
      forServer: true)
    let chain = [try authority.issue(template, for: key.publicKey)]
    let cluster = FakeCluster()
    let servers = [
      try await cluster.serve(tls: TLSServerContext(chain: chain, key: key)),
      try await cluster.serve(tls: TLSServerContext(chain: chain, key: key)),
    ]
    let config = KubeConfig(
      server: ServerAddress(host: "127.0.0.1", port: servers[0].port),
      more: [ServerAddress(host: "127.0.0.1", port: servers[1].port)],
      trust: .caBundle(.bytes(Array(authority.certificate.pem.utf8))), token: .text("secret"))
    let client = try KubeClient(config, group: clientGroup)
    let watch = try await client.stream(configMaps, query: [("watch", "true")], accept: "application/json")
    _ = try await client.create(configMap("first"))
    #expect(try await watch.next()?.isEmpty == false)
    #expect(servers[0].connectionCount == 1, "the watch and the write share one")
    await withTaskGroup { group in
      for number in 0..<50 {
        group.addTask {
          do throws(APIStatus) {
            _ = try await client.create(configMap("object-\(number)"))
          } catch {
            Issue.record("object-\(number): \(error.message)")
          }
        }
      }
      group.addTask { await servers[0].drain(deadline: .now() + .seconds(3)) }
    }
    #expect(cluster.objects("configmaps").count == 51)
    let status = await failure {
      while try await watch.next() != nil {}
      return ()
    }
    #expect(status?.isUnreachable == true)
    client.close()
    await servers[1].drain(deadline: .now() + .seconds(1))
  }
}
