import Raft
import RaftSearch
import Testing

@Test func `A restarted member reads no entry from its disk that a new leader has replaced`() {
  // Given a follower with six entries on disk, of which the last three are cached.
  var scenario = Scenario()
  #expect(scenario.play("given three members a b c") == nil)
  var disk = scenario.nodes["a"]!.disk
  disk.hardState.term = 1
  disk.entries = (1...6).map { Entry(index: $0, term: 1, kind: .command, payload: []) }
  for (name, count) in ["a": 6, "b": 5, "c": 5] {
    var own = disk
    own.entries = Array(disk.entries.prefix(count))
    scenario.nodes[name] = Scenario.Node(raft: scenario.core(name, own.restored()), disk: own)
  }

  // When a new leader replaces the last one, and the follower's disk has not caught up.
  let election = ["cut a b", "cut a c", "b times out", "settle", "then b is leader of term 2"]
  for line in election + ["disks stall a", "heal a b", "b reaches a", "settle"] {
    #expect(scenario.play(line) == nil, "\(line)")
  }
  let follower = scenario.nodes["a"]!
  #expect(follower.raft.term(at: 6) == 2 && follower.disk.entries.last?.term == 1)

  // Then the read ends before it.
  #expect(follower.raft.storedRange(from: 1, through: 6) == 1...3)
}
