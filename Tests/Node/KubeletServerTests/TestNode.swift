import ContainerStatistics
import Foundation
import HTTP
import KubeClient
import KubeObject
import KubeTypes
import Kubelet
import Logging
import NIOCore
import NIOPosix
import PKI
import RemoteCommand
import Synchronization
import TLS

@testable import KubeletServer

private let loop = MultiThreadedEventLoopGroup.singleton.next()

func makePod(_ yaml: String) throws -> Pod { Pod(try YAML.parse(Array(yaml.utf8))) }

func text(_ bytes: [UInt8]?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }

/// A log file in a directory of its own.
final class TestLog: Sendable {
  let directory = NSTemporaryDirectory() + "tern-log-" + UUID().uuidString
  var path: String { directory + "/0.log" }

  init(_ content: String = "") throws {
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    try append(content)
  }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  static func record(_ text: String) -> String { "2026-01-02T03:04:05Z stdout F \(text)\n" }

  func append(_ content: String, suffix: String = "") throws {
    let file = FileHandle(fileDescriptor: open(path + suffix, O_WRONLY | O_CREAT | O_APPEND, 0o600))
    try file.write(contentsOf: Data(content.utf8))
    try file.close()
  }

  /// Renames the file to `0.log.old`, and creates an empty one.
  func rotate() throws {
    try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
    try append("")
  }
}

final class TestBackend: KubeletBackend {
  let log: TestLog
  let runs = Mutex(true)
  let problems = Mutex<[String]>([])
  let calls = Mutex<[String]>([])
  private let runtimePort: Int
  private let web: Pod

  init(runtimePort: Int) throws {
    self.runtimePort = runtimePort
    log = try TestLog(TestLog.record("one"))
    web = try makePod(
      """
      metadata: {name: web, namespace: default, uid: u1}
      spec: {containers: [{name: app, tty: true}, {name: late}]}
      status:
        containerStatuses:
        - {name: app, containerID: "containerd://c1", state: {running: {}}}
        - {name: late, state: {waiting: {reason: ContainerCreating}}}
      """)
  }

  func pods() -> [Pod] { [web] }
  func usage(onlyCPUAndMemory: Bool) -> ResourceUsage { ResourceUsage(time: Timestamp(seconds: 0)) }
  func runningPods() -> [Pod] { [] }
  func networks() -> [String: [InterfaceCounters]] { [:] }
  func volumes() -> [VolumeUsage] { [] }
  func snapshot() -> NodeSnapshot { NodeSnapshot(time: 0) }
  func probeMetrics() -> [UInt8] { Array("probes 1\n".utf8) }
  func logPath(containerID: String) -> String { log.path }
  func isRunning(containerID: String) -> Bool { runs.withLock { $0 } }
  func metrics() -> [UInt8] { Array("up 1\n".utf8) }
  func healthProblems() -> [String] { problems.withLock { $0 } }
  func configuration() -> JSONValue { ["maxPods": 7] }

  func execURL(containerID: String, command: [String], streams: StreamOptions) -> String {
    url("exec \(containerID) \(command) stderr=\(streams.stderr)")
  }

  func attachURL(containerID: String, streams: StreamOptions) -> String {
    url("attach \(containerID) tty=\(streams.tty)")
  }

  func portForwardURL(podUID: String, ports: [Int]) -> String { url("forward \(podUID) \(ports)") }

  private func url(_ call: String) -> String {
    calls.withLock { $0.append(call) }
    return "http://127.0.0.1:\(runtimePort)/stream"
  }
}

/// Plays the API server and the runtime's streaming server. A token is its user's name, except "invalid". A user's
/// name lists what it may do, as in "get:stats,get:pods", unless it is "admin".
final class Peers: Sendable {
  let reviews = Mutex<[JSONValue]>([])
  let streamHeaders = Mutex(WebHeaders())

  func respond(to request: WebRequest) async -> WebResponse {
    if request.path == "/stream" {
      streamHeaders.withLock { $0 = request.headers }
      var headers: WebHeaders = ["connection": "Upgrade"]
      for name in ["upgrade", "x-stream-protocol-version"] { headers[name] = request.headers[name] }
      return .tunnel(status: 101, headers: headers) { tunnel in
        while let bytes = try await tunnel.read() { try await tunnel.write(bytes) }
      }
    }
    let spec = (try? JSONValue.parse(await request.body.collect(upTo: 1 << 20)))?["spec"] ?? .null
    reviews.withLock { $0.append(spec) }
    var status: JSONValue = ["authenticated": .bool(spec["token"] != "invalid")]
    status["user"] = spec["token"].map { ["username": $0, "uid": "7", "extra": ["scope": ["a"]]] }
    let (user, wanted) = (spec.string(at: "user"), spec.value(at: "resourceAttributes"))
    let grant = "\(wanted.string(at: "verb")):\(wanted.string(at: "subresource"))"
    status["allowed"] = .bool(user == "admin" || user.split(separator: ",").contains(grant[...]))
    let review: JSONValue = ["status": status]
    return .full(status: user == "broken" ? 500 : 201, headers: [:], body: review.encoded())
  }
}

/// A kubelet's server on loopback, with everything around it.
struct TestNode {
  let peers = Peers()
  let authority: CertificateAuthority
  let backend: TestBackend
  private let servers: (kubelet: KubeletServer, peers: WebServer)

  static func with(
    _ configure: (inout KubeletServer.Settings) -> Void = { _ in }, body: (TestNode) async throws -> Void
  ) async throws {
    let node = try await TestNode(configure)
    try await body(node)
    await node.servers.kubelet.stop()
    await node.servers.peers.drain(deadline: .now())
  }

  private init(_ configure: (inout KubeletServer.Settings) -> Void) async throws {
    authority = try Self.authority()
    let others = try await WebServer.start(host: "127.0.0.1", port: 0, group: loop, tls: nil) { [peers] in
      await peers.respond(to: $0)
    }
    backend = try TestBackend(runtimePort: others.port)
    try backend.log.append(authority.certificate.pem, suffix: ".ca")
    var settings = KubeletServer.Settings(nodeName: "n1")
    (settings.address, settings.port, settings.clientCAFile) = ("127.0.0.1", 0, backend.log.path + ".ca")
    settings.systemLogDirectory = backend.log.directory
    configure(&settings)
    let identity = try Self.identity("n1", by: authority, forServer: true)
    let config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: others.port, isSecure: false))
    let kubelet = try await KubeletServer.start(
      settings, tls: try TLSServerContext(chain: identity.chain, key: identity.key, clientCAs: []),
      reviewer: try KubeClient(config, group: loop), backend: backend, on: loop, logger: Logger(label: "test")
    )
    servers = (kubelet, others)
  }

  static func authority() throws -> CertificateAuthority {
    let now = Int64(time(nil))
    return try CertificateAuthority.make(commonName: "ca", notBefore: now - 60, notAfter: now + 3600)
  }

  static func identity(_ name: String, by authority: CertificateAuthority, forServer: Bool = false) throws
    -> TLSIdentity
  {
    let (now, key) = (Int64(time(nil)), try PrivateKey.generateP256())
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: name, organizations: ["team"]),
      alternativeNames: AlternativeNames(dns: ["localhost"]), notBefore: now - 30, notAfter: now + 1800,
      forServer: forServer, forClient: !forServer)
    return TLSIdentity(chain: [try authority.issue(template, for: key.publicKey)], key: key)
  }

  func open(
    _ path: String, method: String = "GET", token: String? = "admin", identity: TLSIdentity? = nil,
    headers: WebHeaders = [:]
  ) async throws -> (response: WebClientResponse, tunnel: WebTunnel?) {
    let tls = try TLSClientContext(trust: .anyone, chain: identity?.chain ?? [], key: identity?.key)
    var request = WebClientRequest(
      method: method, host: "127.0.0.1", port: servers.kubelet.port, path: path, headers: headers)
    request.headers["authorization"] = token.map { "Bearer \($0)" }
    return try await WebClient(group: loop, options: .init(tls: tls)).tunnel(request)
  }

  /// Returns the status and the body, as in "200 ok".
  func get(
    _ path: String, method: String = "GET", token: String? = "admin", identity: TLSIdentity? = nil,
    headers: WebHeaders = [:]
  ) async throws -> String {
    let response = try await open(path, method: method, token: token, identity: identity, headers: headers)
      .response
    return "\(response.status) " + text(try await response.body.collect(upTo: 1 << 20))
  }
}

extension WebHeaders {
  static let spdy: WebHeaders = ["connection": "Upgrade", "upgrade": "SPDY/3.1"]

  static func webSocket(_ protocols: String) -> WebHeaders {
    [
      "connection": "Upgrade", "upgrade": "websocket", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
      "sec-websocket-protocol": protocols,
    ]
  }
}
