import BootstrapTokens
import KubeObject
import Testing

@testable import KubeAccess

@Suite struct BootstrapTokenAuthenticatorTests {
  private let world = World()
  private var stored = BootstrapTokenSecret(token: .random())

  private func user(_ token: String? = nil, after seconds: Int64 = 0, isEnabled: Bool = true) async
    -> UserInfo?
  {
    world.put("secrets", stored.secret)
    let authenticator = Authenticator(
      clientCAs: [], issuers: [Cluster.issuer], keys: TokenKeys([]), reader: world,
      acceptsBootstrapTokens: isEnabled)
    let input = AuthenticationInput(
      authorization: "Bearer " + (token ?? stored.token.text), now: Cluster.now.adding(seconds: seconds))
    return try? await authenticator.user(input)
  }

  @Test mutating func `a token names its user and groups until it expires`() async {
    stored.extraGroups = ["system:bootstrappers:rack"]
    stored.expiration = Cluster.now.adding(seconds: 10)

    #expect(await user(after: 9)?.name == "system:bootstrap:" + stored.token.id)
    #expect(
      await user()?.groups == ["system:bootstrappers", "system:bootstrappers:rack", "system:authenticated"])
    #expect(await user(after: 10) == nil)
  }

  @Test mutating func `a token is refused with a wrong secret, usage or group, or without the flag`() async {
    #expect(await user(stored.token.id + ".0000000000000000") == nil)
    #expect(await user(isEnabled: false) == nil)
    stored.authenticates = false
    #expect(await user() == nil)
    (stored.authenticates, stored.extraGroups) = (true, ["system:masters"])
    #expect(await user() == nil)
  }
}
