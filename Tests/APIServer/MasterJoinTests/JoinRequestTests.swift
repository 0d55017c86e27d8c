import BootstrapTokens
import KubeObject
import MasterJoin
import Testing

@Suite struct JoinRequestTests {
  private let token = BootstrapToken("aaaaaa.0123456789abcdef")!
  private let claim = [UInt8](repeating: 1, count: 32)

  @Test func `the largest request is read as it was written`() throws {
    let request = JoinRequest.master(
      tokens: Array(repeating: token, count: JoinRequest.maxTokens), name: String(repeating: "a", count: 253),
      claim: Array(repeating: 0xFF, count: 256))

    #expect(try JoinRequest(request.encoded()) == request)
    #expect(try JoinRequest(JoinRequest.node(token: token).encoded()) == .node(token: token))
  }

  @Test func `a malformed request is refused`() {
    let requests: [JoinRequest] = [
      .master(tokens: [], name: "m", claim: claim),
      .master(tokens: Array(repeating: token, count: 17), name: "m", claim: claim),
      .master(tokens: [token], name: "", claim: claim), .master(tokens: [token], name: "m\n", claim: claim),
      .master(tokens: [token], name: "m", claim: [1]),
    ]
    let texts = ["", "[]", #"{"role":"node","tokens":[1]}"#, #"{"tokens":["aaaaaa.0123456789abcdef"]}"#]

    for body in requests.map({ $0.encoded() }) + texts.map({ Array($0.utf8) }) {
      #expect(throws: APIStatus.self) { try JoinRequest(body) }
    }
  }
}

@Suite struct JoinRateLimitTests {
  @Test func `one address cannot use up the rate of another`() {
    var limit = JoinRateLimit()
    let now = ContinuousClock.now

    let admitted = (0..<1000).count { limit.admits("[fd00::1]:\($0)", now: now) }

    let (other, later) = (
      limit.admits("[fd00::2]:1", now: now), limit.admits("[fd00::1]:1", now: now + .seconds(1))
    )
    #expect(admitted == 30 && other && later)
  }
}
