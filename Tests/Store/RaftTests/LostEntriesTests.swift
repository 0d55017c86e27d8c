import Raft
import Testing

@Suite struct LostEntriesTests {
  @Test("A follower that rejects entries which it had acknowledged is not probed again at once")
  func doesNotLoop() {
    var scenario = Scenario()
    let lines = [
      "given three members a b c", "a times out", "settle", "a proposes x", "settle",
      "b crashes", "disk of b loses 2", "b restarts",
      // The leader ignores the rejection of an append that directly follows the acknowledged entries.
      "a proposes y", "drop a->b",
      "when a proposes z", "settle",
      "then a sends b by probe",
    ]

    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }

    #expect(scenario.wires.isEmpty)
  }

  @Test(
    "A member whose committed entries the leader lacks reports that, and serves no read",
    arguments: [0, 1, 3], [true, false])
  func divergedHistory(laterWrites: Int, isCompacted: Bool) {
    var scenario = Scenario()
    var lines = ["given three members a b c", "a times out", "settle", "c crashes"]
    lines += ["a proposes x", "a proposes y", "settle", "50 ms pass", isCompacted ? "a checkpoints" : ""]
    lines += [
      "a crashes", "b crashes", "disk of b loses 2", "b restarts", "c restarts", "c times out", "settle",
    ]
    lines += Array(repeating: "c proposes z", count: laterWrites)
    lines += ["settle", "a restarts", "80 ms pass", "a reads r", "settle"]

    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }

    #expect(scenario.answers["history of a"] != nil)
    #expect(scenario.answers["r"] == "refused")
    #expect(scenario.play("then a ends at 3") == nil)
  }

  /// While c is down, a and b commit entries up to term 5. Then b is put back, and commits others with c in term 2.
  /// When a returns, it has the highest last term, and wins an election.
  private func twoHistories(laterWrites: Int) -> Scenario {
    var scenario = Scenario()
    func play(_ lines: [String]) {
      for line in lines { #expect(scenario.play(line) == nil, "\(line)") }
    }
    play(["given three members a b c", "a times out", "settle", "50 ms pass", "c crashes"])
    let copy = scenario.nodes["b"]!.disk
    for heir in ["b", "a", "b", "a"] {
      play(["\(heir == "a" ? "b" : "a") hands over to \(heir)", "settle", "50 ms pass"])
    }
    play(["a proposes x", "settle", "50 ms pass", "a crashes", "b crashes"])
    scenario.nodes["b"]!.disk = copy
    play(["b restarts", "c restarts", "c times out", "settle"])
    play(Array(repeating: "c proposes z", count: laterWrites) + ["settle", "50 ms pass"])
    play(["c crashes", "b crashes", "b restarts", "c restarts", "a restarts", "a times out", "settle"])
    #expect(scenario.nodes["a"]!.raft.status.role == .leader)
    return scenario
  }

  @Test("Of two histories, only the one without a quorum is given up", arguments: [1, 3, 20])
  func majorityOutlastsHigherTerm(laterWrites: Int) {
    var scenario = twoHistories(laterWrites: laterWrites)

    #expect(scenario.play("1000 ms pass") == nil)

    #expect(["a", "b", "c"].filter { scenario.answers["history of \($0)"] != nil } == ["a"])
    for line in ["a crashes", "b reads r", "settle"] { #expect(scenario.play(line) == nil) }
    #expect(scenario.answers["r"]?.hasPrefix("ready") == true)
  }

  @Test("No history is given up while neither has a quorum")
  func waitsForQuorum() {
    var scenario = twoHistories(laterWrites: 3)

    for line in ["c crashes", "1000 ms pass"] { #expect(scenario.play(line) == nil) }

    #expect(scenario.answers["leader of b"] != nil)
    #expect(scenario.answers["history of a"] == nil && scenario.answers["history of b"] == nil)
    for line in ["c restarts", "2000 ms pass"] { #expect(scenario.play(line) == nil) }
    #expect(["a", "b", "c"].filter { scenario.answers["history of \($0)"] != nil } == ["a"])
  }

  @Test("An empty probe does not make a member acknowledge another history", arguments: [0, 1, 3])
  func emptyProbe(laterWrites: Int) {
    var scenario = Scenario()
    var lines = ["given three members a b c", "a times out", "settle", "c crashes"]
    lines += ["a proposes x", "a proposes y", "settle", "50 ms pass", "a checkpoints", "a crashes"]
    lines += ["b crashes", "disk of b loses 2", "b restarts", "c restarts", "c times out", "settle"]
    lines += ["disks stall b"] + Array(repeating: "c proposes z", count: laterWrites)
    lines += ["settle", "a restarts", "drop all", "120 ms pass", "then c committed 2"]

    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }

    #expect(scenario.answers["history of a"] != nil)
  }
}
