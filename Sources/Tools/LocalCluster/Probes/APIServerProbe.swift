import APIServer
import HTTP
import NIOCore
import NIOPosix
import PKI
import TLS

/// What an API server said of itself.
struct APIServerSample: Sendable {
  var isReady: Bool
  var requests: Double = 0
  var requestsPerSecond = 0.0
  var watches = 0
  var residentBytes: UInt64 = 0
  var time = NIODeadline.now()
}

/// Queries API servers with the CA and the administrator's credentials from a certificate directory.
struct APIServerProbe: Sendable {
  private let client: WebClient

  init(credentials: ClusterCredentials) throws {
    let caBundle = try Certificate.all(pem: Files.read(credentials.caFile) ?? [])
    let chain = try Certificate.all(pem: Files.read(credentials.administratorFile) ?? [])
    let key = try Files.read(credentials.administratorKeyFile).map { try PrivateKey(pem: $0) }
    let tls = try TLSClientContext(trust: .caBundle(caBundle), chain: chain, key: key)
    client = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: .init(tls: tls))
  }

  /// nil when it doesn't respond.
  func sample(host: String, port: Int, after before: APIServerSample? = nil) async -> APIServerSample? {
    guard let ready = await get("/readyz", host, port) else { return nil }
    var sample = APIServerSample(isReady: ready.status == 200)
    guard let page = await get("/metrics", host, port), page.status == 200 else { return sample }
    let metrics = PrometheusText(page.text)
    sample.requests = metrics["apiserver_request_total"] ?? 0
    sample.watches = Int(metrics["apiserver_longrunning_requests"] ?? 0)
    sample.residentBytes = metrics.count("process_resident_memory_bytes") ?? 0
    if let before, sample.requests >= before.requests {
      let seconds = Double((sample.time - before.time).nanoseconds) / 1e9
      let now = seconds > 0 ? (sample.requests - before.requests) / seconds : 0
      // Half of the old value stays, or the figure would jump too fast to be read.
      sample.requestsPerSecond = (before.requestsPerSecond + now) / 2
    }
    return sample
  }

  private func get(_ path: String, _ host: String, _ port: Int) async -> (status: Int, text: String)? {
    let request = WebClientRequest(host: host, port: port, path: path, timeout: .seconds(1))
    guard let response = try? await client.send(request),
      let body = try? await response.body.collect(upTo: 8 << 20)
    else { return nil }
    return (response.status, String(decoding: body, as: UTF8.self))
  }
}
