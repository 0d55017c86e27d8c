import KubeObject
import PKI
import Testing

@testable import KubeAccess

@Suite("Proxies, tokens and authorizers outside the server")
struct ExtensionPointTests {
  private struct FixedVerdict: ExternalAuthorizer {
    let verdict: AuthorizationVerdict

    func verdict(on attributes: RequestAttributes) -> AuthorizationVerdict { verdict }
  }

  private struct FixedUser: TokenAuthenticator {
    let name: String

    func identity(of token: String, for audiences: [String], now: Timestamp) -> TokenIdentity? {
      TokenIdentity(user: UserInfo(name: name))
    }
  }

  @Test("the first authorizer that allows or denies decides, and a failure counts only if none does")
  func order() async {
    let deny = AuthorizerStep(name: "deny", webhook: FixedVerdict(verdict: AuthorizationVerdict(.deny("no"))))
    let failure = AuthorizationVerdict(.noOpinion("?"), error: "down")
    let broken = AuthorizerStep(name: "broken", webhook: FixedVerdict(verdict: failure))
    let (allow, none) = (AuthorizerStep(.alwaysAllow), AuthorizerStep(.alwaysDeny))
    let cases: [([AuthorizerStep], AuthorizationVerdict)] = [
      ([deny, allow], AuthorizationVerdict(.deny("no"))),
      ([none, broken, allow, deny], AuthorizationVerdict(.allow(""))),
      ([broken, deny], AuthorizationVerdict(.deny("no"))),
      ([broken, none], AuthorizationVerdict(.noOpinion("?\nEverything is forbidden."), error: "down")),
    ]
    let authorizer = ClusterAuthorizer()
    for (steps, expected) in cases {
      authorizer.replace(steps: steps)
      let verdict = await authorizer.verdict(on: RequestAttributes(user: .anonymous, verb: "get"))
      #expect(verdict == expected)
    }
  }

  @Test("a cached token does not outlive the configuration that accepted it")
  func reload() async throws {
    let authenticator = try Cluster().authenticator()
    for name in ["old", "new"] {
      authenticator.reload(external: [FixedUser(name: name)])
      let user = try await authenticator.user(
        AuthenticationInput(authorization: "Bearer t", now: Cluster.now))
      #expect(user.name == name)
    }
  }

  @Test("a CA of users verifies proxies only if their names are restricted")
  func sharedCA() throws {
    let bundle = [try Cluster().authority.certificate]
    var options = RequestHeaderOptions()
    options.usernameHeaders = ["X-Remote-User"]
    #expect(RequestHeaders(options, caBundle: bundle, clientCAs: bundle) == nil)
    options.allowedNames = ["proxy"]
    #expect(RequestHeaders(options, caBundle: bundle, clientCAs: bundle) != nil)
  }
}
