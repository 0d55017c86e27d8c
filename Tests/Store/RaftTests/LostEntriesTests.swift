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
}
