import Testing
import Timing

@testable import Supervision

@Suite struct RestartScheduleTests {
  @Test func `the delay doubles in a crash loop, and starts over after a long run`() {
    var schedule = RestartSchedule(["kubelet"])
    var now = Duration.zero
    var delays: [Duration] = []

    for lifetime in [0, 0, 0, 0, 0, 0, 0, 0, 10] {
      #expect(schedule.due(at: now) == ["kubelet"])
      schedule.started("kubelet", as: 7, at: now)
      now += .seconds(lifetime)
      delays.append(schedule.exited(7, at: now)?.delay ?? .zero)
      #expect(schedule.due(at: now).isEmpty)
      now = schedule.nextStart ?? now
    }

    #expect(delays == [100, 200, 400, 800, 1600, 3200, 5000, 5000, 100].map { .milliseconds($0) })
  }

  @Test func `an exit concerns only its own component`() {
    var schedule = RestartSchedule(["kubelet", "proxy"])
    schedule.started("kubelet", as: 1, at: .zero)
    schedule.started("proxy", as: 2, at: .zero)

    #expect(schedule.exited(3, at: .zero) == nil && schedule.nextStart == nil)
    #expect(schedule.exited(2, at: .zero)?.component == "proxy" && schedule.processes == [1])
  }
}

@Suite struct RestartTimerTests {
  @Test func `a downtime lengthens one delay, and not the later ones`() {
    var timer = RestartTimer(Backoff(initial: .milliseconds(500), maximum: .seconds(30)))
    #expect(!timer.isDue(at: .seconds(1)))

    let first = timer.exited(at: .seconds(1), downtime: .seconds(8))
    #expect(first == .seconds(8) && !timer.isDue(at: .seconds(8)) && timer.isDue(at: .seconds(9)))

    timer.started(at: .seconds(9))
    #expect(!timer.isDue(at: .seconds(100)))
    let second = timer.exited(at: .seconds(10))
    #expect(second == .seconds(1))
  }
}
