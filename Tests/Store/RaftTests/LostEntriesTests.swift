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
    lines += ["settle", "a restarts", "50 ms pass", "a reads r", "settle"]

    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }

    #expect(scenario.answers["history of a"] != nil)
    // A read index beyond its log is never applied.
    #expect(scenario.answers["r"] == (laterWrites > 1 ? "ready at 5" : "refused"))
    #expect(scenario.play("then a ends at 3") == nil)
  }

  @Test("An empty probe does not make a member acknowledge another history", arguments: [0, 1, 3])
  func emptyProbe(laterWrites: Int) {
    var scenario = Scenario()
    var lines = ["given three members a b c", "a times out", "settle", "c crashes"]
    lines += ["a proposes x", "a proposes y", "settle", "50 ms pass", "a checkpoints", "a crashes"]
    lines += ["b crashes", "disk of b loses 2", "b restarts", "c restarts", "c times out", "settle"]
    lines += ["disks stall b"] + Array(repeating: "c proposes z", count: laterWrites)
    lines += ["settle", "a restarts", "drop all", "80 ms pass", "then c committed 2"]

    for line in lines { #expect(scenario.play(line) == nil, "\(line)") }

    #expect(scenario.answers["history of a"] != nil)
  }
}
