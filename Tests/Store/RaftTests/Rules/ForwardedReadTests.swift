import Raft
import Testing

@Suite struct ForwardedReadTests {
  private func responses(to member: DrivenMember) -> [Input] {
    member.outputs.compactMap { output in
      guard case .send(let message, _) = output, case .readIndex(let context) = message.content else {
        return nil
      }
      return .from(.b, .readIndexResponse(context: context, index: 1))
    }
  }

  @Test func `a request is repeated, and its second response serves no later read`() throws {
    var a = DrivenMember.follower().stepped(.read([7]))
    let response = try #require(responses(to: a).first)

    a.expect(.read([8]), .tick, after: 30, gives: "")
    a.expect(.tick, after: 50, gives: "to b: readIndex")
    #expect(responses(to: a) == [response])
    a.expect(response, gives: "readReady([7], at: 1); to b: readIndex")
    a.expect(response, gives: "")
  }

  @Test func `a follower that loses its leader refuses each read once`() {
    var a = DrivenMember.follower().stepped(.read([7]))

    a.expect(.read([8]), .connectionClosed(.b), gives: "refuse reads [7, 8]; follower in 1, led by none")
    a.step(.heartbeat())
    a.expect(.read([9]), .connectionClosed(.b), gives: "refuse reads [9]; follower in 1, led by none")
  }

  @Test func `a deposed leader refuses a repeated request once`() {
    let request = Input.from(.b, .readIndex(context: 7))
    var a = DrivenMember.leader(voters: 5).stepped(request, request)

    a.expect(
      .accepted(0, term: 2),
      gives:
        "write term 2 and no vote, [], commit 1; to b: readIndexResponse none; follower in 2, led by none")
  }
}
