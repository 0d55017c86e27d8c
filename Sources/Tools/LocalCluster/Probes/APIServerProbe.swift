import APICredentials
import HTTP
import Host
import KubeObject
import LocalMasters
import NIOCore
import PKI
import StoreConfiguration
import StoreMonitor
import TLS

/// What an API server said of itself.
struct APIServerSample: Sendable {
  var isReady: Bool
  var requests: Double = 0
  var figures = ServerRow.Figures()
  var time = NIODeadline.now()
}

/// Queries API servers with the CA and the administrator's credentials from a certificate directory.
struct APIServerProbe: Sendable {
  struct Outcome: Sendable {
    /// Nil if the server did not respond.
    var sample: APIServerSample?
    /// Why the server and the probe do not accept each other's certificates, if they don't.
    var credentialsError: String?
  }

  private let probe: HTTPProbe
  private let files: [String]
  private let contents: [[UInt8]]

  init(credentials: ClusterCredentials, timeout: TimeAmount = HTTPProbe.defaultTimeout) throws {
    files = [credentials.caFile, credentials.administratorFile, credentials.administratorKeyFile]
    let contents = try files.map { try SmallFile.read($0) }
    self.contents = contents
    probe = HTTPProbe(
      tls: try TLSClientContext(
        trust: .caBundle(try CredentialsError.parsing(files[0]) { try Certificate.all(pem: contents[0]) }),
        chain: try CredentialsError.parsing(files[1]) { try Certificate.all(pem: contents[1]) },
        key: try CredentialsError.parsing(files[2]) { try PrivateKey(pem: contents[2]) }),
      timeout: timeout)
  }

  /// Whether the credentials have changed on disk, as they do when they are renewed.
  var isOutdated: Bool { files.map { try? SmallFile.read($0) } != contents }

  func close() { probe.close() }

  /// Throws unless the response is 200 with JSON.
  func object(_ path: String, from address: Address) async throws -> JSONValue {
    let response = try await probe.get(path, from: address)
    guard response.status == 200 else { throw CommandFailure("\(path): status \(response.status)") }
    return try JSONValue.parse(Array(response.text.utf8), limits: .stored)
  }

  /// Throws unless what the path names is gone.
  func delete(_ path: String, at address: Address) async throws {
    let status = try await probe.send("DELETE", path, to: address).status
    guard status == 200 || status == 404 else { throw CommandFailure("\(path): status \(status)") }
  }

  /// Without `readsMetrics` the sample says only whether the server is ready.
  func sample(_ address: Address, after before: APIServerSample? = nil, readsMetrics: Bool = true) async
    -> Outcome
  {
    let ready: HTTPProbe.Response
    do {
      ready = try await probe.get("/readyz", from: address)
    } catch WebError.tls(let reason) {
      return Outcome(credentialsError: "TLS handshake failed: \(reason)")
    } catch {
      return Outcome()
    }
    var sample = APIServerSample(isReady: ready.status == 200)
    if ready.status == 401 {
      let status = try? JSONValue.parse(Array(ready.text.utf8))
      return Outcome(
        sample: sample, credentialsError: status?.string(at: "message").escapingControlCharacters)
    }
    guard readsMetrics, let page = try? await probe.get("/metrics", from: address), page.status == 200 else {
      return Outcome(sample: sample)
    }
    let metrics = PrometheusText(page.text)
    sample.requests = metrics["apiserver_request_total"] ?? 0
    sample.figures.watches = Int(clamping: metrics.count("apiserver_longrunning_requests") ?? 0)
    sample.figures.residentBytes = metrics.count("process_resident_memory_bytes") ?? 0
    if let before, sample.requests >= before.requests {
      let seconds = Double((sample.time - before.time).nanoseconds) / 1e9
      let now = seconds > 0 ? (sample.requests - before.requests) / seconds : 0
      // Half of the old value stays, or the figure would jump too fast to be read.
      sample.figures.requestsPerSecond = (before.figures.requestsPerSecond + now) / 2
    }
    return Outcome(sample: sample)
  }
}
