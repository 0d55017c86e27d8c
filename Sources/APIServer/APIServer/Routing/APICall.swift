internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import Registry
internal import Synchronization

/// A request that was let in, with what its path and query say.
final class APICall: Sendable {
  typealias BodyRecorder = @Sendable ([UInt8]) -> Void

  let request: WebRequest
  let info: RequestInfo
  let query: QueryItems
  let user: UserInfo
  /// Set for a write that names the Lease of its sender.
  let fence: WriteFence?
  /// Passes the body to the audit log.
  private let recordBody: BodyRecorder?
  private let watchWorkers = Mutex<WatchWorkers?>(nil)

  init(
    request: WebRequest, info: RequestInfo, query: QueryItems, user: UserInfo, fence: WriteFence?,
    recordBody: BodyRecorder? = nil
  ) {
    self.request = request
    self.info = info
    self.query = query
    self.user = user
    self.fence = fence
    self.recordBody = recordBody
  }

  var isAudited: Bool { recordBody != nil }

  /// They are taken, so that the call does not keep the seats of a watch that has failed.
  func takeWatchWorkers() -> WatchWorkers? { watchWorkers.withLock { $0.take() } }

  func offer(_ workers: WatchWorkers) { watchWorkers.withLock { $0 = workers } }

  /// Upstream's bound of a body.
  private static let maxBodyBytes = 3 * 1024 * 1024

  /// The whole body. Throws 413 for one that is too long, and 400 when the client went away in its middle.
  /// Throws 429 if it is dropped to make room for others. It returns on a worker if decoding may take long.
  nonisolated(nonsending) func body() async throws(APIStatus) -> [UInt8] {
    let bytes = try await collectBody()
    try await RequestWork.offload(ifLarge: bytes.count)
    // Aliases can expand a short document to megabytes.
    if contentType?.hasSuffix("yaml") == true, bytes.contains(UInt8(ascii: "&")),
      bytes.contains(UInt8(ascii: "*"))
    {
      await RequestWork.offload(for: .size)
    }
    return bytes
  }

  private nonisolated(nonsending) func collectBody() async throws(APIStatus) -> [UInt8] {
    do {
      let bytes = try await request.body.collect(upTo: Self.maxBodyBytes)
      recordBody?(bytes)
      return bytes
    } catch is UploadBudget.Exceeded {
      throw .tooManyRequests("Too many uploads are under way, please try again later.", retryAfter: 1)
    } catch WebError.bodyTooLarge {
      throw .requestEntityTooLarge("limit is \(Self.maxBodyBytes)")
    } catch {
      throw .badRequest("incomplete request body: \(error)")
    }
  }

  var contentType: String? { request.headers["content-type"] }
  var accept: String? { request.headers["accept"] }
  var userAgent: String? { request.headers["user-agent"] }

  func format(_ offer: Offer) throws(APIStatus) -> ResponseFormat {
    let format = try offer.choose(accept: accept, pretty: query["pretty"], userAgent: userAgent)
    guard info.onlyAddresses else { return format }
    return ResponseFormat(encoding: format.encoding == .protobuf ? .protobuf : .json, shape: .addresses)
  }

  /// Whether the client takes a compressed answer.
  var takesGzip: Bool { request.headers.has("accept-encoding", token: "gzip") }
}
