import Bytes
import KubeObject
import PKI
import Testing

@testable import KubeAccess

@Suite struct TokenAnnotationTests {
  private let cluster: Cluster
  private let subject = "system:serviceaccount:dev:build"

  init() throws { cluster = try Cluster() }

  /// The annotations of a request, without the prefix of their keys.
  private func annotations(_ authenticator: Authenticator, _ token: String, after seconds: Int64 = 0) async
    -> [String]
  {
    let notes = RequestNotes()
    let input = AuthenticationInput(
      authorization: "Bearer " + token, now: Cluster.now.adding(seconds: seconds))
    await RequestNotes.$current.withValue(notes) { _ = try? await authenticator.user(input) }
    return notes.annotations.map { "\($0.key.dropFirst("authentication.k8s.io/".count))=\($0.value)" }
  }

  private func legacyToken(labels: JSONValue = [:]) throws -> String {
    let claims: JSONValue = [
      "iss": "kubernetes/serviceaccount", "sub": .string(subject),
      "kubernetes.io/serviceaccount/namespace": "dev", "kubernetes.io/serviceaccount/secret.name": "s",
      "kubernetes.io/serviceaccount/service-account.name": "build",
      "kubernetes.io/serviceaccount/service-account.uid": "u-account",
    ]
    let token = try JWT.sign(claims: claims.encoded(), key: cluster.key, keyID: nil)
    var secret = Cluster.object("s", "dev", uid: "u-secret")
    secret["data"] = ["token": .string(Base64.encode(token.utf8))]
    secret.set("metadata", "labels", to: labels)
    cluster.world.put("secrets", secret)
    return token
  }

  @Test func `the request for a token is annotated with its ID`() async throws {
    let notes = RequestNotes()

    let response = try await RequestNotes.$current.withValue(notes) { try await cluster.request([:]) }

    let id = try Cluster.claims(response).string(at: "jti")
    #expect(notes.annotations.map(\.key) == ["authentication.kubernetes.io/issued-credential-id"])
    #expect(notes.annotations.map(\.value) == ["JTI=" + id])
  }

  @Test func `a token that its pod should have read again is called stale`() async throws {
    let pod: JSONValue = ["kind": "Pod", "apiVersion": "v1", "name": "p"]
    let token = try await cluster.token(["expirationSeconds": 3607, "boundObjectRef": pod])
    let authenticator = try cluster.authenticator()

    #expect(await annotations(authenticator, token) == [])
    #expect(
      await annotations(authenticator, token, after: 3700)
        == ["stale-token=subject: \(subject), seconds after warning threshold: 93"])
  }

  @Test func `each use of a token in a Secret names the Secret, also from the cache`() async throws {
    let (authenticator, token) = (try cluster.authenticator(), try legacyToken())

    let uses = [await annotations(authenticator, token), await annotations(authenticator, token)]

    let expected = ["legacy-token-manual-secret=s", "legacy-token=\(subject)"]
    #expect(uses == [expected, expected])
  }

  @Test func `the refusal of an invalidated token names its Secret`() async throws {
    let token = try legacyToken(labels: ["kubernetes.io/legacy-token-invalid-since": "2026-01-01"])
    let authenticator = try cluster.authenticator()

    #expect(await annotations(authenticator, token) == ["legacy-token-invalidated=s/dev"])
  }
}
