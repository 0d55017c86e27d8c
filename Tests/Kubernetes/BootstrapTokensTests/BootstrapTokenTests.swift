import BootstrapTokens
import KubeObject
import Testing

@Suite struct BootstrapTokenTests {
  private let token: BootstrapToken

  init() throws { token = try #require(BootstrapToken("abcdef.0123456789abcdef")) }

  @Test(arguments: [
    "", "abcdef", "abcde.0123456789abcdef", "ABCDEF.0123456789abcdef", "abcdef.0123456789abcde.",
    "abcdé.0123456789abcdef",
  ])
  func `a malformed token is refused`(text: String) { #expect(BootstrapToken(text) == nil) }

  @Test func `a token survives its Secret`() {
    var stored = BootstrapTokenSecret(token: .random())
    stored.expiration = Timestamp(seconds: 1_800_000_000)
    stored.description = "rack 4"
    stored.extraGroups = ["system:bootstrappers:a", "system:bootstrappers:b"]
    stored.signs = false

    #expect(BootstrapTokenSecret(secret: stored.secret) == stored)
    #expect(stored.token != .random())
  }

  @Test func `a Secret of another name or type holds no token, and an unreadable expiration is past`() {
    let secret = BootstrapTokenSecret(token: token).secret
    var (renamed, opaque, garbled) = (secret, secret, secret)
    renamed.set("metadata", "name", to: "bootstrap-token-zzzzzz")
    opaque["type"] = "Opaque"
    garbled.set("data", "expiration", to: "c29vbg==")

    #expect(BootstrapTokenSecret(secret: renamed) == nil && BootstrapTokenSecret(secret: opaque) == nil)
    #expect(BootstrapTokenSecret(secret: garbled)?.isExpired(at: Timestamp(seconds: 1)) == true)
  }

  @Test(arguments: [
    "system:masters", "system:bootstrappers", "system:bootstrappers:", "system:bootstrappers:a-", "",
  ])
  func `a token gives no group outside its own`(group: String) {
    var stored = BootstrapTokenSecret(token: token)
    stored.extraGroups = [group]
    #expect(stored.groups == nil)
  }

  @Test func `cluster-info has the signatures of exactly the tokens`() throws {
    let info: JSONValue = ["data": ["kubeconfig": "content", "jws-kubeconfig-gone00": "x"]]

    let signed = try #require(ClusterInfo.signing(info, with: [token]))

    // Computed with Python's hmac.
    let signature = "eyJhbGciOiJIUzI1NiIsImtpZCI6ImFiY2RlZiJ9..psz1NayrXM3IaFzKZGsb5n_mBl7MjtlsZ1xE8MRmF_4"
    #expect(signed["data"] == ["kubeconfig": "content", "jws-kubeconfig-abcdef": .string(signature)])
    #expect(ClusterInfo.signing(signed, with: [token]) == nil)
  }
}
