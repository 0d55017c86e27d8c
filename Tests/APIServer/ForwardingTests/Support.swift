import Glibc
import HTTP
import KubeObject
import NIOCore
import NIOPosix
import PKI
import Synchronization
import TLS

@testable import Forwarding

let group = MultiThreadedEventLoopGroup(numberOfThreads: 2)

/// An authority, a kubelet's certificate by it, and one that the API server shows.
struct Trust {
  let authority: CertificateAuthority
  let kubelet: TLSIdentity
  let client: TLSIdentity

  init() throws {
    let now = Int64(time(nil))
    authority = try CertificateAuthority.make(commonName: "ca", notBefore: now - 60, notAfter: now + 3600)
    kubelet = try Self.leaf("system:node:n1", of: authority, forServer: true)
    client = try Self.leaf("apiserver-kubelet-client", of: authority, forServer: false)
  }

  private static func leaf(
    _ name: String, of authority: CertificateAuthority, forServer: Bool
  ) throws -> TLSIdentity {
    let now = Int64(time(nil))
    let key = try PrivateKey.generateP256()
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: name),
      alternativeNames: AlternativeNames(dns: ["localhost"], addresses: [[127, 0, 0, 1]]),
      notBefore: now - 30,
      notAfter: now + 1800, forServer: forServer, forClient: !forServer)
    return TLSIdentity(chain: [try authority.issue(template, for: key.publicKey)], key: key)
  }
}

/// What the kubelet of the tests was asked, and when it may go on.
final class Kubelet: Sendable {
  let asked = Mutex<[String]>([])
  let headers = Mutex(WebHeaders())
  let mayGoOn = Mutex(false)

  func response(_ request: WebRequest) async -> WebResponse {
    let client =
      request.clientCertificates.first.flatMap { try? Certificate(der: $0).subject.commonName } ?? ""
    asked.withLock {
      $0.append("\(request.method) \(request.path)?\(request.query ?? "") \(client)")
    }
    headers.withLock { $0 = request.headers }
    switch request.path {
    case "/containerLogs/default/web/app":
      return .stream(status: 200, headers: [:]) { writer in
        try await writer.write(Array("one\n".utf8))
        while !self.mayGoOn.withLock({ $0 }) { try await Task.sleep(for: .milliseconds(5)) }
        try await writer.write(Array("two\n".utf8))
      }
    case "/containerLogs/default/web/side":
      let text = "container \"side\" in pod \"web\" is waiting to start: ContainerCreating"
      return .full(status: 400, headers: [:], body: Array(text.utf8))
    case "/exec/default/web/app":
      let answered: WebHeaders = [
        "connection": "Upgrade", "upgrade": request.headers["upgrade"] ?? "",
        "sec-websocket-protocol": request.headers["sec-websocket-protocol"] ?? "",
        "x-stream-protocol-version": request.headers["x-stream-protocol-version"] ?? "",
      ]
      return .tunnel(status: 101, headers: answered) { tunnel in
        while let bytes = try await tunnel.read() { try await tunnel.write(bytes) }
      }
    case "/page", "/packed":
      let page = Array(#"<a href="/next">test</a>"#.utf8)
      var headers: WebHeaders = ["content-type": "text/html; charset=utf-8"]
      if request.path == "/page" { return .full(status: 200, headers: headers, body: page) }
      headers["content-encoding"] = "gzip"
      return .full(status: 200, headers: headers, body: Gzip.compress(page) ?? [])
    case "/moved":
      return .full(status: 302, headers: ["location": "/here", "access-control-allow-origin": "*"], body: [])
    default:
      let body = (try? await request.body.collect(upTo: 1 << 20)) ?? []
      return .full(status: 200, headers: ["x-own": "yes"], body: Array(request.path.utf8) + body)
    }
  }
}

/// A kubelet, an API server before it that only forwards, and a client.
struct World {
  let kubelet = Kubelet()
  let servers: [WebServer]
  let client: WebClient
  let port: Int
  let forwarder: Forwarder

  init(kubeletIsAlive: Bool = true, nodeFeatures: [String] = []) async throws {
    let trust = try Trust()
    let kubelet = kubelet
    let node = try await WebServer.start(
      host: "127.0.0.1", port: 0, group: group,
      tls: try TLSServerContext(
        chain: trust.kubelet.chain, key: trust.kubelet.key, clientCAs: [trust.authority.certificate]),
      handler: { await kubelet.response($0) })
    let nodePort = node.port
    if !kubeletIsAlive { await node.drain(deadline: .now()) }
    var options = ForwardingOptions()
    options.kubeletCAs = [trust.authority.certificate]
    options.kubeletIdentity = trust.client
    let forwarder = try Forwarder(options, group: group)
    let api = try await WebServer.start(host: "127.0.0.1", port: 0, group: group, tls: nil) { request in
      do throws(APIStatus) {
        return try await Self.forward(request, forwarder, nodePort: nodePort, nodeFeatures: nodeFeatures)
      } catch {
        return .full(status: error.code, headers: [:], body: Array("\(error.reason): \(error.message)".utf8))
      }
    }
    self.forwarder = forwarder
    servers = [node, api]
    port = api.port
    client = WebClient(group: group, options: WebClient.Options())
  }

  /// Pods are called web here, and `/…/proxy` leads to the kubelet.
  private static func forward(
    _ request: WebRequest, _ forwarder: Forwarder, nodePort: Int, nodeFeatures: [String]
  ) async throws(APIStatus) -> WebResponse {
    let query = (request.query ?? "").split(separator: "&").map { item in
      let parts = item.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
      return (name: parts[0], value: parts.count > 1 ? parts[1] : "")
    }
    let node: Forwarder.NodeReader = { (name) throws(APIStatus) in
      [
        "metadata": ["name": .string(name)],
        "status": [
          "addresses": [["type": "InternalIP", "address": "127.0.0.1"]],
          "declaredFeatures": .strings(nodeFeatures),
          "daemonEndpoints": ["kubeletEndpoint": ["Port": .number(JSONNumber(nodePort))]],
        ],
      ]
    }
    if request.path.hasSuffix("/log") {
      return try await forwarder.log(pod(), query: query, node: node)
    }
    if request.path.hasSuffix("/exec") {
      return try await forwarder.exec(request, pod(), query: query, node: node)
    }
    let backend = Backend(secure: true, host: "127.0.0.1", port: nodePort)
    return try await forwarder.proxy(
      request, to: backend, path: String(request.path.dropFirst("/pods/web/proxy".count)))
  }

  func request(_ path: String, method: String = "GET", headers: WebHeaders = [:]) -> WebClientRequest {
    WebClientRequest(
      method: method, host: "127.0.0.1", port: port, secure: false, path: path, headers: headers)
  }

  func stop() async {
    client.close()
    for server in servers { await server.drain(deadline: .now() + .milliseconds(200)) }
  }
}

func pod(node: String = "n1") -> JSONValue {
  [
    "metadata": ["name": "web", "namespace": "default"],
    "spec": [
      "nodeName": .string(node), "initContainers": [["name": "first"]],
      "containers": [["name": "app", "ports": [["containerPort": 8080]]], ["name": "side"]],
    ],
    "status": ["podIP": "10.1.0.7", "podIPs": [["ip": "10.1.0.7"]]],
  ]
}

func text(_ bytes: [UInt8]?) -> String { String(decoding: bytes ?? [], as: UTF8.self) }
