import Bytes
import Testing

@testable import Member
@testable import Raft

@Suite struct CommandEnvelopeTests {
  private func batch(ofSizes sizes: [Int]) -> [CommandEnvelope.Contents] {
    zip(RequestID(1)..., sizes).map { id, size in
      CommandEnvelope.Contents(
        local: id, origin: MemberID(id % 3), id: 7 * id,
        command: SharedBytes([UInt8](repeating: UInt8(truncatingIfNeeded: id), count: size)))
    }
  }

  @Test(arguments: [[], [0], [5000], [300, 5000, 0, 1024, 1025, 1025, 2], [Int](repeating: 300, count: 200)])
  func `each command of a batch decodes to itself, in its order`(sizes: [Int]) throws {
    let batch = batch(ofSizes: sizes)

    let proposals = CommandEnvelope.proposals(of: batch)

    #expect(proposals.map(\.id) == batch.map(\.local))
    for (proposal, sent) in zip(proposals, batch) {
      let (origin, id, start) = try CommandEnvelope.decode(SharedBytes(proposal.payload))
      #expect(
        origin == sent.origin && id == sent.id && proposal.payload[start...].elementsEqual(sent.command))
    }
  }

  @Test func `a long command shares no memory, and a short one keeps little of it`() {
    let sizes = [1000, 5000] + [Int](repeating: 1000, count: 1000)

    let payloads = CommandEnvelope.proposals(of: batch(ofSizes: sizes)).map(\.shared)

    #expect(payloads[1].retainedBytes == payloads[1].count)
    #expect(payloads.allSatisfy { $0.retainedBytes < 70_000 })
  }
}
