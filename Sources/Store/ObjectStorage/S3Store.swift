internal import Bytes
internal import HTTP
internal import Host
internal import NIOCore
internal import NIOPosix
internal import PKI
internal import SnapshotFile
internal import Synchronization
internal import TLS
internal import Timing

/// Objects under a prefix of a bucket. It follows no redirect.
final class S3Store: ObjectStore {
  private struct Response {
    var status: Int
    var entityTag: String?
    var bucketRegion: String?
    var body: [UInt8] = []
  }

  private static let attempts = 4
  private static let backoff = Backoff(initial: .milliseconds(100), maximum: .seconds(1))
  private static let maxParts = 10_000
  private static let maxPages = 10_000
  private static let leastTimeout = Duration.seconds(20)

  private let address: S3Address
  private let region: String
  private let credentials: CredentialSource
  private let client: WebClient
  /// By method, the timeout of a first attempt. It doubles when it expires, so that no link is too slow.
  private let timeouts = Mutex<[String: Duration]>([:])
  private let isVersioned = Atomic(false)
  private let hasResponded = Atomic(false)

  /// Whether a response has shown that the bucket keeps the versions of objects.
  var hasSeenVersions: Bool { isVersioned.load(ordering: .relaxed) }

  init(
    _ address: S3Address, region: String, credentials: CredentialSource, caBundle: String?,
    proxies: ProxySettings
  ) throws {
    self.address = address
    self.region = region
    self.credentials = credentials
    var options = WebClient.Options()
    if address.isSecure {
      let roots = try caBundle.map { try Certificate.bundle(pem: Array($0.utf8)) }
      options.tls = try TLSClientContext(trust: roots.map { .caBundle($0) } ?? .system, offersHTTP2: false)
    }
    (options.onlyHTTP1, options.proxies) = (true, proxies)
    client = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: options)
  }

  deinit { client.close() }

  func list(prefix: String) async throws -> [String: Int] {
    var query = ["list-type": "2", "delimiter": "/", "prefix": address.prefix + prefix]
    var sizes: [String: Int] = [:]
    for _ in 0..<Self.maxPages {
      let page = try S3Document(await send("GET", nil, query).body).page()
      for (key, size) in page.objects { sizes[String(key.dropFirst(address.prefix.count))] = size }
      guard let next = page.next else { return sizes }
      if query.updateValue(next, forKey: "continuation-token") == next { break }
    }
    throw CommandFailure("the listing of the bucket \(address.bucket) does not end")
  }

  func upload(file: String, as name: String) async throws {
    let source = try SnapshotReader(path: file)
    guard source.size > 2 * Self.partBytes else {
      try await send("PUT", name, body: source.bytes(at: 0, count: source.size))
      return
    }
    guard let id = S3Document(try await send("POST", name, ["uploads": ""]).body)["UploadId"] else {
      throw CommandFailure("\(address.authority) has not started the multipart upload of \(name)")
    }
    do {
      var list = "<CompleteMultipartUpload>"
      let length = max(Self.partBytes, source.size / Self.maxParts + 1)
      for (number, range) in zip(1..., Self.parts(of: source.size, each: length)) {
        let part = try await send(
          "PUT", name, ["uploadId": id, "partNumber": "\(number)"],
          body: source.bytes(at: range.lowerBound, count: range.count))
        list += "<Part><PartNumber>\(number)</PartNumber><ETag>\(part.entityTag ?? "")</ETag></Part>"
      }
      try await send("POST", name, ["uploadId": id], body: Array((list + "</CompleteMultipartUpload>").utf8))
    } catch {
      // The parts would take space for ever. This task may have been cancelled.
      Task { _ = try? await send("DELETE", name, ["uploadId": id]) }
      throw error
    }
  }

  func read(_ name: String, range: Range<Int>) async throws -> [UInt8] {
    try await send("GET", name, range: range).body
  }

  func delete(_ name: String) async throws { try await send("DELETE", name) }

  /// Without a name, the request is for the bucket.
  @discardableResult
  private func send(
    _ method: String, _ name: String?, _ query: [String: String] = [:], body: [UInt8] = [],
    range: Range<Int>? = nil
  ) async throws -> Response {
    let path = address.path(of: name)
    // A bucket with Object Lock takes no upload without a checksum, and this is the one that all services know.
    let contentMD5 = method == "PUT" ? MD5.hash(body).map { Base64.encode($0) } : nil
    var (keys, fallback) = credentials.read()
    var timeout = timeouts.withLock { $0[method] } ?? Self.leastTimeout
    var (cause, isRefusal) = ("", false)
    var lastStatus: Int?
    for failures in 0..<Self.attempts {
      isRefusal = false
      try await Task.sleep(for: Self.backoff.delay(afterFailures: failures))
      let signed = S3Signer(credentials: keys, region: region).sign(
        method, authority: address.authority, path: path, query: query, body: body, contentMD5: contentMD5,
        time: CurrentTime.forFileName().prefix(15) + "Z")
      var request = WebClientRequest(
        method: method, host: address.host, port: address.port, secure: address.isSecure, path: signed.target,
        body: body)
      for (name, value) in signed.headers { request.headers.add(name, value) }
      request.headers["range"] = range.map { "bytes=\($0.lowerBound)-\($0.upperBound - 1)" }
      do {
        let started = Clocks.uptime
        let response = try await exchange(request, timeout: timeout)
        timeouts.withLock { $0[method] = max(Self.leastTimeout, timeout / 2, (Clocks.uptime - started) * 2) }
        lastStatus = response.status
        // The completion of an upload can fail after its status was sent.
        let hasFailed =
          response.status / 100 != 2 || (method == "POST" && S3Document(response.body)["Error"] != nil)
        if !hasFailed || (method == "DELETE" && response.status == 404) { return response }
        let document = S3Document(response.body)
        cause = explanation(of: response, document)
        // AWS reports a stalled upload with status 400.
        if document["Code"] == "RequestTimeout" { continue }
        isRefusal = ["PUT", "POST"].contains(method) && !S3Status.transient.contains(response.status)
        if [400, 401, 403].contains(response.status), let other = fallback.take() {
          keys = other
          continue
        }
        if (300..<500).contains(response.status), ![408, 429].contains(response.status) { break }
      } catch WebError.timeout {
        cause = "no response within \(timeout.components.seconds) s"
        timeout *= 2
        timeouts.withLock { $0[method] = timeout }
      } catch WebError.connect(let error) {
        cause = error.reason
      } catch let error as WebError {
        cause = "\(error)"
      }
    }
    let message = "\(method) \(address.authority)\(path) has failed: \(cause)"
    let wasReached = hasResponded.load(ordering: .relaxed)
    if method == "GET", S3Status.isOutage(lastStatus, isListing: name == nil, wasReached: wasReached) {
      throw StorageOutage(description: message, isInternalError: lastStatus == 500)
    }
    throw isRefusal ? UploadRefusal(description: message) : CommandFailure(message)
  }

  private func explanation(of response: Response, _ document: S3Document) -> String {
    let words = ["status \(response.status)", document["Code"], document["Message"]].compactMap { $0 }
    let advice = S3Advice.text(for: document, bucketRegion: response.bucketRegion, region: region)
    return [words.joined(separator: ", "), advice.map { "(\($0).)" }]
      .compactMap { $0?.prefix(300).filter { $0 >= " " } }.joined(separator: " ")
  }

  private func exchange(_ request: WebClientRequest, timeout: Duration) async throws -> Response {
    try await withTimeout(timeout, throwing: WebError.timeout) { [self] in
      let head = try await client.send(request)
      hasResponded.store(true, ordering: .relaxed)
      var response = Response(status: head.status, entityTag: head.headers["etag"])
      response.bucketRegion = head.headers["x-amz-bucket-region"]
      if let version = head.headers["x-amz-version-id"], version != "null" {
        isVersioned.store(true, ordering: .relaxed)
      }
      let announced = head.headers["content-length"].flatMap { Int($0) } ?? 0
      response.body.reserveCapacity(min(max(announced, 0), S3Store.partBytes))
      while let bytes = try await head.body.next() {
        response.body += bytes
        guard response.body.count <= max(S3Store.partBytes, S3Document.maxBytes) else {
          throw WebError.bodyTooLarge
        }
      }
      return response
    }
  }
}
