import Member
import NIOCore
import Testing

@Suite struct CheckpointScheduleTests {
  private var schedule = CheckpointSchedule(interval: .seconds(3), at: .uptimeNanoseconds(0))

  /// Runs the next round when it is due, and describes it with its time in milliseconds.
  private mutating func run(_ outcome: CheckpointSchedule.Outcome, wanting index: UInt64? = nil) -> String {
    guard let now = schedule.wakeTime else { return "never" }
    let round = schedule.begin(at: now, checkpointIndex: 10)
    if let index { schedule.want(index) }
    #expect(schedule.wakeTime == nil)
    schedule.finish(outcome, at: now)
    return
      "\(now.uptimeNanoseconds / 1_000_000)\(round.checkpoints ? " checkpoint" : "")\(round.isRetry ? " retry" : "")"
  }

  @Test mutating func `a quiet member finishes its compaction, and checkpoints once in each interval`() {
    let rounds = [run(.compacting)] + (0..<7).map { _ in run(.idle) }

    #expect(rounds == ["5", "10", "1010", "2010", "3000 checkpoint", "4000", "5000", "6000 checkpoint"])
  }

  @Test mutating func `a request during a round is met at once, unless that round has met it`() {
    let rounds = [run(.idle, wanting: 11), run(.idle, wanting: 10), run(.idle), run(.idle)]

    #expect(rounds == ["5", "5 checkpoint", "5", "1005"])
  }

  @Test mutating func `a full disk is retried at a fixed pace, and a failure never`() {
    let rounds = [
      run(.noSpace, wanting: 11), run(.noSpace), run(.idle), run(.failed, wanting: 11), run(.idle),
    ]

    #expect(rounds == ["5", "505 checkpoint retry", "1005 checkpoint retry", "2005", "never"])
  }

  @Test mutating func `the last round only checkpoints`() {
    let round = schedule.begin(at: .uptimeNanoseconds(0), checkpointIndex: 10, isLast: true)

    #expect(round.checkpoints && !round.compacts)
  }
}
