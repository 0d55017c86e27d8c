internal import KubeClient
internal import KubeObject
internal import MetricTypes

/// Who has made a request.
struct User: Equatable, Sendable {
  static let anonymous = User(name: "system:anonymous", groups: ["system:unauthenticated"])

  var name: String
  var groups: [String]
  var uid = ""
  var extra: JSONValue?
}

/// Asks the API server who a token belongs to, and what a user may do.
struct Reviews: Sendable {
  /// Anyone who reaches the port can cause token reviews, so they have a limit of their own.
  private static let maxInFlight = (tokens: 8, access: 64)

  private let client: KubeClient?
  private let inFlight = (tokens: Gauge(), access: Gauge())

  init(client: KubeClient?) {
    var client = client
    client?.avoidsServerAfter = .seconds(10)
    self.client = client
  }

  /// Returns nil for a token that is not valid.
  func user(ofToken token: String) async throws(RequestFailure) -> User? {
    guard inFlight.tokens.enter(limit: Self.maxInFlight.tokens) else { throw Self.busy }
    defer { inFlight.tokens.leave() }
    let status = try await create("TokenReview", in: "authentication.k8s.io", spec: ["token": .string(token)])
    guard status.bool(at: "authenticated"), let user = status["user"] else { return nil }
    return User(
      name: user.string(at: "username"), groups: user.strings(at: "groups"), uid: user.string(at: "uid"),
      extra: user["extra"])
  }

  /// `spec` is that of a SubjectAccessReview.
  func allows(_ spec: JSONValue) async throws(RequestFailure) -> Bool {
    guard inFlight.access.enter(limit: Self.maxInFlight.access) else { throw Self.busy }
    defer { inFlight.access.leave() }
    return try await create("SubjectAccessReview", in: "authorization.k8s.io", spec: spec).bool(at: "allowed")
  }

  private static let busy = RequestFailure(429, "Too many requests, please try again later.")

  /// Returns the review's status.
  private func create(_ kind: String, in group: String, spec: JSONValue) async throws(RequestFailure)
    -> JSONValue
  {
    guard let client else { throw RequestFailure(500, "the kubelet has no API server to send a \(kind) to") }
    let review: JSONValue = ["apiVersion": .string("\(group)/v1"), "kind": .string(kind), "spec": spec]
    do throws(APIStatus) {
      let path = "/apis/\(group)/v1/\(kind.lowercased())s"
      return try await client.raw("POST", path, body: review.encoded()).json().value(at: "status")
    } catch {
      // The client may be anyone, so it learns nothing about the API server but the code.
      throw RequestFailure(500, "the kubelet's \(kind) failed at the API server with code \(error.code)")
    }
  }
}
