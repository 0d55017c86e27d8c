import NIOCore
import Testing

@testable import Member

@Suite struct MemoryReleaseTests {
  /// The member at the end of one period, with sizes in MiB, and what is to be done then.
  struct Period {
    var delta = 0
    var checkpoint: UInt64 = 0
    var maintenance = 0
    var resident: Int
    var step = MemoryRelease.Step.decay
    /// The resident memory after a release, or nil if the file could not be reopened.
    var after: Int? = 50
  }

  private static let scenarios: [String: [Period]] = [
    "a burst of writes": [
      Period(delta: 3, resident: 60),
      Period(delta: 2, checkpoint: 9, maintenance: 1, resident: 90),
      Period(delta: 2, checkpoint: 9, maintenance: 1, resident: 90, step: .release(checkpoints: true)),
      Period(checkpoint: 10, maintenance: 1, resident: 50),
      Period(checkpoint: 10, maintenance: 1, resident: 50),
    ],
    "a burst without a checkpoint": [
      Period(delta: 1, resident: 60), Period(delta: 1, resident: 60, step: .release(checkpoints: true)),
    ],
    "reads alone": [Period(resident: 500), Period(resident: 900)],
    "a check": [
      Period(maintenance: 5, resident: 57),
      Period(maintenance: 9, resident: 58, step: .release(checkpoints: false)),
    ],
    "growth from a lower level": [
      Period(maintenance: 1, resident: 40),
      Period(maintenance: 2, resident: 48, step: .release(checkpoints: false)),
    ],
    "a release that failed": [
      Period(maintenance: 1, resident: 90, step: .release(checkpoints: false), after: nil),
      Period(maintenance: 1, resident: 90),
      Period(maintenance: 2, resident: 90, step: .release(checkpoints: false)),
    ],
  ]

  @Test(arguments: scenarios.keys.sorted())
  func `memory is released once the member is quiet and has grown`(scenario: String) throws {
    var now = NIODeadline.uptimeNanoseconds(0)
    var release = MemoryRelease(at: now)
    release.released(maintenanceCount: 0, residentBytes: 50 << 20)
    for period in try #require(Self.scenarios[scenario]) {
      var steps: [MemoryRelease.Step?] = []
      for _ in 0..<2 {
        now = now + .milliseconds(Int64(MemoryRelease.periodMilliseconds / 2))
        steps.append(
          release.step(
            at: now, deltaBytes: period.delta << 20, checkpointIndex: period.checkpoint,
            maintenanceCount: period.maintenance, residentBytes: { period.resident << 20 }))
      }
      #expect(steps == [nil, period.step])
      if period.step != .decay {
        release.released(maintenanceCount: period.maintenance, residentBytes: period.after.map { $0 << 20 })
      }
    }
  }
}
