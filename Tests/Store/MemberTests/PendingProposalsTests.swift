import Bytes
import NIOCore
import NIOEmbedded
import Raft
import Testing

@testable import Member

@Suite("Commands on their way")
struct PendingProposalsTests {
  private func proposal(_ byte: UInt8) -> PendingProposal {
    PendingProposal(
      command: [byte], deadline: .now() + .seconds(5), eventLoop: EmbeddedEventLoop(), completion: { _ in })
  }

  @Test("are void only when an entry of a later term is applied, and go again in their order")
  func void() {
    let pending = PendingProposals()
    pending.add([proposal(1), proposal(2)], from: 11, term: 3)
    pending.add([proposal(3)], from: 13, term: 4)
    #expect(pending.takeVoid(before: 3).isEmpty)
    #expect(pending.takeVoid(before: 4).map(\.command) == [[1], [2]])
    #expect(pending.count == 1)
  }

  @Test("that were applied are answered once")
  func taken() {
    let pending = PendingProposals()
    pending.add([proposal(1)], from: 11, term: 3)
    var places: [Int] = []
    pending.take([12, 11]) { place, _ in places.append(place) }
    #expect(places == [1])
    #expect(pending.take(11) == nil)
  }

  @Test("of the term are sent again over a new connection, oldest first")
  func resent() {
    let pending = PendingProposals()
    pending.add([proposal(0)], from: 10, term: 3)
    pending.add([proposal(1), proposal(2)], from: 11, term: 4)
    #expect(pending.payloads(of: 4).map(\.id) == [11, 12])
  }

  @Test("are taken and expire in any order, like the entries of a dictionary", arguments: UInt64(1)...4)
  func anyOrder(seed: UInt64) {
    var random = SplitMix64(seed: seed)
    let (pending, loop) = (PendingProposals(), EmbeddedEventLoop())
    var model: [RequestID: NIODeadline] = [:]
    var next: RequestID = 1
    for now in (UInt64(0)..<500).map(NIODeadline.uptimeNanoseconds) {
      let deadlines = (0..<random.next() % 3).map { _ in now + .nanoseconds(Int64(random.next() % 60)) }
      pending.add(
        deadlines.map { PendingProposal(command: [], deadline: $0, eventLoop: loop) { _ in } }, from: next,
        term: 1)
      for (id, deadline) in zip(next..., deadlines) { model[id] = deadline }
      next += RequestID(deadlines.count) + random.next() % 2

      let id = next - min(next, random.next() % 8)
      #expect(pending.take(id)?.deadline == model.removeValue(forKey: id))
      guard random.next() % 4 == 0 else { continue }
      let expired = model.filter { $0.value <= now }.keys.sorted().compactMap {
        model.removeValue(forKey: $0)
      }
      #expect(pending.takeExpired(now: now).map(\.deadline) == expired)
      #expect(pending.count == model.count)
    }
  }
}
