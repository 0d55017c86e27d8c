import BootstrapTokens
import KubeObject
import Testing

@testable import MasterJoin

@Suite struct JoinDecisionTests {
  private let first = BootstrapToken("aaaaaa.0123456789abcdef")!
  private let second = BootstrapToken("bbbbbb.0123456789abcdef")!
  private let expiration = Timestamp(seconds: 1000)

  private func master(_ token: BootstrapToken) -> JSONValue {
    var secret = MasterTokenSecret(token: token, expiration: expiration).secret
    secret.set("metadata", "resourceVersion", to: "7")
    return secret
  }

  private func node(_ token: BootstrapToken) -> JSONValue {
    var stored = BootstrapTokenSecret(token: token)
    stored.expiration = expiration
    return stored.secret
  }

  private func join(
    _ tokens: [BootstrapToken], as name: String = "m2", claim: UInt8 = 1, _ secrets: [JSONValue],
    at seconds: Int64 = 999
  ) -> JoinDecision {
    JoinDecision(
      .master(tokens: tokens, name: name, claim: Array(repeating: claim, count: 16)), secrets: secrets,
      now: Timestamp(seconds: seconds))
  }

  private func ask(_ token: BootstrapToken, _ secrets: [JSONValue], at seconds: Int64 = 999) -> JoinDecision {
    JoinDecision(.node(token: token), secrets: secrets, now: Timestamp(seconds: seconds))
  }

  @Test func `the first usable token is marked, at the version that was read`() throws {
    let decision = join([first, second], [master(second), master(first)])

    let written = try #require(decision.write)
    #expect(written.name == "master-token-aaaaaa" && written.resourceVersion == "7")
    #expect(MasterTokenSecret(secret: written)?.usedBy == "m2")
  }

  @Test func `an arbiter's token admits an arbiter and nothing else, also after its use`() throws {
    let secret = MasterTokenSecret(token: first, expiration: expiration, isForArbiter: true).secret
    let request = JoinRequest.arbiter(token: first, name: "m2", claim: Array(repeating: 1, count: 16))
    let now = Timestamp(seconds: 999)

    let used = try #require(JoinDecision(JoinRequest(request.encoded()), secrets: [secret], now: now).write)

    for stored in [secret, used] {
      #expect(join([first], [stored]).cause.contains("is for an arbiter, not for a master"))
      #expect(ask(first, [stored]).cause.contains("is for an arbiter, not for a node"))
      // Earlier releases know only this key, so the token matches nothing there.
      #expect(stored["data"]?["token-sha256"] == nil)
    }
    #expect(JoinDecision(request, secrets: [master(first)], now: now).cause.contains("not for an arbiter"))
  }

  @Test func `another claim gets the next token, and then none`() throws {
    let used = try #require(join([first], [master(first)]).write)

    #expect(join([first, second], claim: 2, [used, master(second)]).write?.name == "master-token-bbbbbb")
    #expect(join([first], claim: 2, [used]).cause.contains("aaaaaa was already used by m2"))
  }

  @Test func `the same claim keeps its token until that expires`() throws {
    let secrets = [master(first), try #require(join([second], [master(second)]).write)]

    #expect(join([first, second], secrets) == .admitMaster(name: "m2", tokenID: "bbbbbb", write: nil))
    #expect(join([first, second], as: "m3", secrets).write?.name == "master-token-bbbbbb")
    #expect(join([second], secrets, at: 1000).cause.contains("expired at 1970-01-01T00:16:40Z"))
  }

  @Test func `swapped tokens are refused with the cause`() {
    let secrets = [master(first), node(second)]

    #expect(join([second], secrets).cause.contains("is for a node"))
    #expect(ask(first, secrets).cause.contains("is for a master"))
  }

  @Test func `a node's token is valid until it expires`() {
    #expect(ask(first, [node(first)]) == .validNodeToken)
    #expect(ask(first, [node(first)], at: 1000).cause.contains("expired at"))
  }

  @Test(arguments: [999, 1000])
  func `a wrong secret tells nothing about the token`(seconds: Int64) throws {
    let guess = try #require(BootstrapToken("aaaaaa.0123456789abcdee"))
    let used = try #require(join([first], [master(first)]).write)

    for secret in [master(first), used, node(first)] {
      #expect(join([guess], [secret], at: seconds) == join([guess], []))
      #expect(ask(guess, [secret], at: seconds) == ask(guess, []))
    }
    #expect(
      join([guess], []).cause.contains("is not known") && !join([guess], []).cause.contains(guess.secret))
  }

  @Test func `a Secret that is being deleted, or lacks its digest or its expiration, admits nobody`() {
    var secrets = Array(repeating: master(first), count: 3)
    secrets[0].set("metadata", "deletionTimestamp", to: "1970-01-01T00:00:01Z")
    secrets[1].set("data", "token-sha256", to: "")
    secrets[2].set("data", "expiration", to: "")

    for secret in secrets { #expect(!join([first], [secret]).cause.isEmpty) }
  }
}

extension JoinDecision {
  fileprivate var write: JSONValue? { if case .admitMaster(_, _, let write) = self { write } else { nil } }
  fileprivate var cause: String { if case .refuse(let cause) = self { cause } else { "" } }
}
