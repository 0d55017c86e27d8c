import MemberHealth
import Testing

@Suite struct HashComparisonTests {
  private typealias Action = HashComparison.Action
  private let point = HashPoint.applied(index: 7)

  /// Member 1, which has `hashes[0]` at `point`. The members from 2 on have reported the rest; 0 is no report.
  private func member(_ hashes: [UInt64]) -> HashComparison {
    var comparison = HashComparison(contentInterval: .seconds(60), now: .zero)
    comparison.applied(index: 7, hash: hashes[0])
    for (peer, hash) in zip(2..., hashes.dropFirst()) where hash != 0 {
      comparison.received(HashReport(hashes: [point: hash]), from: UInt64(peer))
    }
    return comparison
  }

  private func tick(_ member: inout HashComparison, at second: Int = 1, _ view: HashComparison.View)
    -> [Action]
  {
    member.tick(at: .seconds(second), view).filter { if case .broadcast = $0 { false } else { true } }
  }

  @Test func `only a quorum of voters outvotes a member`() {
    let cases: [(hashes: [UInt64], voters: UInt64, expected: [Action])] = [
      ([5, 5, 5], 3, []),
      ([5, 5, 0], 3, []),
      ([6, 5, 5], 3, [.fence(at: point)]),
      ([5, 5, 6], 3, [.raise(member: 3, at: point)]),
      ([5, 6, 0], 3, [.warn(at: point)]),
      ([5, 6, 7], 3, [.warn(at: point), .raiseForCluster(at: point)]),
      ([5, 6], 2, [.warn(at: point), .raiseForCluster(at: point)]),
      ([5, 5, 6, 6], 4, [.warn(at: point), .raiseForCluster(at: point)]),
      ([6, 5, 5, 0, 0], 5, [.warn(at: point)]),
      ([5, 6, 5, 7, 5], 5, [.raise(member: 2, at: point), .raise(member: 4, at: point)]),
      // The last member is a learner.
      ([6, 5, 0, 5], 3, [.warn(at: point)]),
      ([5, 5, 5, 6], 3, [.raise(member: 4, at: point)]),
    ]
    for (hashes, voters, expected) in cases {
      var view = HashComparison.View(myself: 1, leader: 1, voters: Set(1...voters))
      view.learners = Set(1...UInt64(hashes.count)).subtracting(view.voters)
      var member = member(hashes)
      #expect(tick(&member, view) == expected, "\(hashes)")
    }
  }

  @Test func `the next leader raises the alarm for an outvoted leader, and disarms it after replacement`() {
    var member = member([5, 5, 6])
    var view = HashComparison.View(myself: 1, leader: 3, voters: [1, 2, 3])
    var seen = [tick(&member, view)]
    member.received(HashReport(), from: 2)
    view.leader = 1
    seen.append(tick(&member, view))
    view.fenced = [3]
    view.learners = [4]
    seen.append(tick(&member, view))
    (view.voters, view.learners) = ([1, 2, 4], [])
    seen.append(tick(&member, view))

    #expect(seen == [[], [.raise(member: 3, at: point)], [], [.disarm(member: 3)]])
  }

  @Test func `content is hashed once, when it is applied, and compared at the same compaction only`() {
    var member = member([5])
    var view = HashComparison.View(myself: 1, leader: 2, voters: [1, 2, 3])
    let wanted = HashPoint.content(revision: 9, compactRevision: 2)
    for peer: UInt64 in [2, 3] {
      member.received(HashReport(hashes: [wanted: 1], request: wanted), from: peer)
    }
    var seen = [tick(&member, at: 50, view)]
    (view.revision, view.compactRevision) = (12, 4)
    seen.append(tick(&member, at: 51, view))
    member.hashed((.content(revision: 9, compactRevision: 4), 2))
    seen.append(tick(&member, at: 52, view))
    view.leader = 1
    seen += [tick(&member, at: 109, view), tick(&member, at: 110, view)]

    #expect(seen == [[], [.hashContent(revision: 9)], [], [], [.hashContent(revision: 12)]])
  }

  @Test(arguments: [5, 300, 20_000, 200_000] as [UInt64])
  func `reports that are taken this many entries apart overlap`(distance: UInt64) {
    var history = HashHistory()
    var earlier: [HashPoint: UInt64] = [:]
    for index in 1...20_000 + distance {
      history.record(index, at: .applied(index: index))
      if index == 20_000 { earlier = history.hashes }
    }
    #expect(history.hashes.keys.contains { earlier[$0] != nil })
  }

  @Test func `a report survives its encoding, and no prefix of it decodes`() throws {
    let content = HashPoint.content(revision: 3, compactRevision: -1)
    let report = HashReport(hashes: [point: .max, content: 4], request: content)
    let bytes = report.encoded

    #expect(try HashReport(decoding: bytes) == report)
    #expect(bytes.indices.allSatisfy { (try? HashReport(decoding: Array(bytes[..<$0]))) == nil })
  }
}
