import MemberHealth
import Testing

@Suite struct CompactionScheduleTests {
  /// Runs a member whose revision is 1 plus the seconds that have passed, and returns "second:revision" for each
  /// proposal. Proposals before `lostUntil` have no effect.
  private func proposals(
    _ retention: CompactionSchedule.Retention, seconds: Int64, leadsFrom: Int64 = 0, lostUntil: Int64 = 0,
    writesUntil: Int64 = .max
  ) -> String {
    var schedule = CompactionSchedule(retention)
    var compacted: Int64 = -1
    return (0...seconds).compactMap { now in
      let target = schedule.advance(
        to: .seconds(now), revision: 1 + min(now, writesUntil), compactRevision: compacted,
        isLeader: now >= leadsFrom)
      if let target, now >= lostUntil { compacted = target }
      return target.map { "\(now):\($0)" }
    }.joined(separator: " ")
  }

  @Test func `compaction keeps the retention and runs once an interval`() {
    let period = CompactionSchedule.Retention.period(.seconds(100))
    let cases = [
      ("periodic", proposals(period, seconds: 350), "110:11 210:111 310:211"),
      ("at most hourly", proposals(.period(.seconds(7200)), seconds: 12000), "7560:361 11160:3961"),
      ("a new leader does not wait", proposals(period, seconds: 350, leadsFrom: 250), "250:111 310:211"),
      ("a lost proposal", proposals(period, seconds: 200, lostUntil: 112), "110:11 115:11"),
      ("writes end", proposals(period, seconds: 900, writesUntil: 55), "110:11 210:56"),
      ("no writes", proposals(period, seconds: 900, writesUntil: 0), ""),
      ("by revision", proposals(.revisions(50), seconds: 700), "51:2 351:302 651:602"),
      ("a follower", proposals(.revisions(50), seconds: 700, leadsFrom: .max), ""),
    ]
    for (name, actual, expected) in cases { #expect(actual == expected, "\(name)") }
  }
}
