import Raft
import Testing

@Suite struct `A leader's heartbeats` {
  @Test(arguments: [("settle", 40), ("disks stall b", 20)] as [(String, UInt64)])
  func `are further apart only while all peers have all entries`(event: String, milliseconds: UInt64) {
    var scenario = Scenario()
    scenario.idleHeartbeatDelay = 20_000_000
    for line in ["given three members a b c", "a times out", "settle", event, "a proposes x", "100 ms pass"] {
      #expect(scenario.play(line) == nil, "\(line)")
    }

    var longestWait: UInt64 = 0
    for _ in 0..<100 {
      #expect(scenario.play("1 ms pass") == nil)
      longestWait = max(longestWait, scenario.nodes["a"]!.raft.nextDeadline.nanoseconds - scenario.time)
    }

    #expect(scenario.nodes["a"]!.raft.heartbeatDelay == (milliseconds - 20) * 1_000_000)
    #expect(longestWait == milliseconds * 1_000_000)
    #expect(scenario.play("then b follows a in term 1") == nil)
  }
}
