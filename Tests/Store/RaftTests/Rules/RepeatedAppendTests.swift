import Bytes
import Testing

@testable import Raft

@Suite struct RepeatedAppendTests {
  @Test func `the new end of a repeated append does not keep the whole message in memory`() throws {
    let entries = (2...100).map { Entry(index: $0, term: 1, kind: .command, payload: [1, 2, 3]) }
    var a = DrivenMember.follower()

    for sent in [Array(entries.dropLast()), entries] {
      let append = Append(previous: LogPosition(index: 1, term: 1), entries: sent, commit: 1)
      a.step(.message(try Message(decoding: Message(term: 1, content: .append(append)).encoded), from: .b))
    }

    #expect(a.raft.log.cachedEntry(at: 100)?.payload.retainedBytes == 3)
  }
}
