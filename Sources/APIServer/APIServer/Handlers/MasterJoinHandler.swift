internal import BootstrapTokens
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import MasterJoin
internal import Synchronization
internal import TLS

/// Serves `JoinRequest`. Only a token in the body counts, whoever the request's user is.
final class MasterJoinHandler: Sendable {
  private static let secrets = GroupVersionResource(group: "", version: "v1", resource: "secrets")

  private let directory: String
  private let context: ServerContext
  private let refusals: RejectionLog
  /// All connections' threads share the limit.
  private let limit = Mutex(JoinRateLimit())

  /// Returns nil without `--master-join-dir`.
  init?(_ context: ServerContext) {
    guard let directory = context.options.masterJoinDirectory else { return nil }
    self.directory = directory
    self.context = context
    refusals = RejectionLog("refused a join token", logger: context.logger, linesPerSecond: 5)
  }

  func respond(_ request: WebRequest) async throws(APIStatus) -> WebResponse {
    guard request.method == "POST" else { throw .methodNotAllowed }
    guard limit.withLock({ $0.admits(request.remoteAddress, now: .now) }) else {
      throw .tooManyRequests("too many join requests; try again later", retryAfter: 1)
    }
    // `APICall.body()` would pass the tokens to the audit log.
    guard let body = try? await request.body.collect(upTo: JoinRequest.maxBytes) else {
      throw .requestEntityTooLarge("limit is \(JoinRequest.maxBytes)")
    }
    let join = try JoinRequest(body)
    // A conflict means that another machine has taken a token, so there are few of them.
    for _ in 0...JoinRequest.maxTokens {
      do throws(APIStatus) {
        let response = try await decide(join, remote: request.remoteAddress)
        return Responses.body(200, contentType: "application/json", response.encoded())
      } catch {
        guard error.code == 409 || error.code == 404 else { throw error }
      }
    }
    throw .serviceUnavailable("the tokens keep changing", retryAfter: 1)
  }

  private func decide(_ request: JoinRequest, remote: String) async throws(APIStatus) -> JSONValue {
    var secrets: [JSONValue] = []
    for prefix in [MasterTokenSecret.secretName(id: ""), BootstrapToken.secretName(id: "")] {
      secrets += try await context.reader.objects(
        GroupResource(group: "", resource: "secrets"), namespace: BootstrapToken.namespace, isNewest: true,
        namePrefix: prefix)
    }
    switch JoinDecision(request, secrets: secrets, now: SystemClock.now()) {
    case .validNodeToken: return [:]
    case .refuse(let cause):
      refusals.record(cause, remote: remote)
      throw APIStatus(code: 403, reason: JoinRequest.refusalReason, message: cause)
    case .admitMaster(let name, let tokenID, let write):
      // A server that cannot read its files must not use the token up.
      let isArbiter = if case .arbiter = request { true } else { false }
      let response = try readFiles(forArbiter: isArbiter)
      if let write { try await context.writer.update(Self.secrets, write) }
      RequestNotes.current?.annotate("tern.dev/master-name", name)
      RequestNotes.current?.annotate("tern.dev/master-token-id", tokenID)
      context.logger.notice(
        isArbiter ? "sent the store's keys to a new arbiter" : "sent the cluster's keys to a new master",
        metadata: ["name": "\(name)", "token": "\(tokenID)", "remote": "\(remote)"])
      return response
    }
  }

  private func readFiles(forArbiter: Bool) throws(APIStatus) -> JSONValue {
    do {
      return try SharedFiles.response(from: directory, forArbiter: forArbiter)
    } catch {
      context.logger.error("cannot admit a master", metadata: ["error": "\(error)"])
      throw .internalError("the master \(context.serverAddress) cannot share its keys: \(error)")
    }
  }
}
