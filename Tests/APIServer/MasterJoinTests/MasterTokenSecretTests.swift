import BootstrapTokens
import KubeObject
import Testing

@testable import MasterJoin

@Suite struct MasterTokenSecretTests {
  private let token = BootstrapToken("aaaaaa.0123456789abcdef")!

  @Test func `a Secret of version 1 is read`() throws {
    let secret: JSONValue = [
      "type": "tern.dev/master-token-v1", "metadata": ["name": "master-token-aaaaaa"],
      "data": [
        "token-id": "YWFhYWFh",
        "token-sha256":
          "MjRiMGU5OTg0ODNiYzQzZjFiODIxNTQxMmEyOWQyMGIyNzhmNjQ2NTc5ZDE2NjNlZDhiYzQ0NzQyNGQ4YmRlYw==",
        "expiration": "MTk3MC0wMS0wMVQwMDoxNjo0MFo=",
        "claim-sha256":
          "Y2M4Y2Q0MWNlZjkwN2M0ZDIxNjA2OTEyMmM0Yjg5OTM2MjExMzYxZjkwNTBhNzE3YTFlMzdhZDE4NjJlOTUyZg==",
        "used-by": "bTI=",
      ],
    ]

    let stored = try #require(MasterTokenSecret(secret: secret))

    #expect(stored.matches(token) && stored.isUsed(by: Array(repeating: 1, count: 16)))
    #expect(stored.usedBy == "m2" && stored.expiration == Timestamp(seconds: 1000))
  }

  @Test func `neither kind of Secret passes for the other`() {
    #expect(
      BootstrapTokenSecret(secret: MasterTokenSecret(token: token, expiration: .init(seconds: 1)).secret)
        == nil)
    #expect(MasterTokenSecret(secret: BootstrapTokenSecret(token: token).secret) == nil)
  }
}
