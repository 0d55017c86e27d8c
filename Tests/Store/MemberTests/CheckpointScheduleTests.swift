import NIOCore
import Testing

@testable import Member

struct CheckpointScheduleTests {
  @Test(
    "given a Delta of 64 MiB, a checkpoint is early by its jitter, but not within 3 s",
    arguments: [
      (jitter: 0.0, seconds: 29, mebibytes: 15, isDue: false), (0, 30, 0, true), (0, 3, 16, true),
      (1, 23, 7, false), (1, 24, 0, true), (1, 3, 8, true), (1, 2, 15, false),
    ])
  func isEarly(jitter: Double, seconds: Int64, mebibytes: Int, isDue: Bool) {
    let start = NIODeadline.uptimeNanoseconds(1)
    let schedule = CheckpointSchedule(lastCheckpoint: start, deltaLimit: 64 << 20, jitter: jitter)

    #expect(schedule.isDue(at: start + .seconds(seconds), deltaBytes: mebibytes << 20) == isDue)
  }
}
