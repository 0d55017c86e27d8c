import Raft
import Testing

@testable import Member

@Suite struct `A founder's new data directory` {
  private let b = MemberSlot(initialID: MemberID(2 << 56))
  private let c = MemberSlot(initialID: MemberID(3 << 56))

  @Test func `votes once both peers have recorded it, even one after the other`() {
    var admission = Admission()

    let verdicts = [[b], [b], [c]].map { admission.decide(vouching: $0, founders: 3, isNewMajority: false) }

    #expect(
      verdicts == [
        .waits(knownBy: 1, needed: 2, isNews: true), .waits(knownBy: 1, needed: 2, isNews: false), .admitted,
      ])
  }

  @Test func `bootstraps with a majority only after three seconds without a sign of a cluster`() {
    var admission = Admission()
    func bootstraps(after seconds: Int) -> Bool {
      for _ in 0..<seconds { admission.passSecond() }
      return admission.decide(vouching: [b], founders: 3, isNewMajority: true) == .bootstraps
    }

    #expect(!bootstraps(after: 2))
    admission.noteSignOfCluster()
    #expect(!bootstraps(after: 2))
    #expect(bootstraps(after: 1))
  }
}
