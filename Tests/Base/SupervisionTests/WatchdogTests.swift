import Testing

@testable import Supervision

@Suite struct WatchdogTests {
  /// The number of silent checks until the kill. Beside a sleeping thread, one has this state and share of a CPU.
  private func checksUntilKill(_ watchdog: inout Watchdog, _ state: ThreadStates.State, share: Double = 0)
    -> Int?
  {
    (1...2000).first { second in
      watchdog.missedHeartbeat(
        ThreadStates(threads: [
          "1": .init(state: .sleeping, cpuSeconds: 3),
          "2": .init(state: state, cpuSeconds: share * Double(second)),
        ]))
    }
  }

  private func running() -> Watchdog {
    var watchdog = Watchdog(timeout: .seconds(45))
    watchdog.heartbeat()
    return watchdog
  }

  @Test(arguments: [(ThreadStates.State.sleeping, 91), (.stopped, 46)])
  func `a silent process is killed, and the next gets longer unless it was stopped`(
    state: ThreadStates.State, next: Int
  ) {
    var watchdog = running()

    let first = checksUntilKill(&watchdog, state)
    #expect(first == 46 && !watchdog.isResponsive)
    watchdog.heartbeat()

    #expect(checksUntilKill(&watchdog, state) == next)
  }

  @Test func `an endless loop is ended after minutes of CPU time`() throws {
    var watchdog = running()

    #expect((225...228).contains(try #require(checksUntilKill(&watchdog, .runnable, share: 1))))
  }

  @Test(arguments: [(ThreadStates.State.runnable, 0), (.runnable, 0.05), (.waitingForDisk, 0)])
  func `a process that waits for a CPU or a disk is left alone`(state: ThreadStates.State, share: Double) {
    var watchdog = running()

    #expect(checksUntilKill(&watchdog, state, share: share) == nil)
  }

  @Test func `a program that has never sent a heartbeat is killed only if it is stopped`() {
    var watchdog = Watchdog(timeout: .seconds(45))

    #expect(checksUntilKill(&watchdog, .sleeping) == nil)
    #expect(checksUntilKill(&watchdog, .stopped) == 46)
  }

  @Test func `a thread's name cannot pass for its state`() {
    let stat = "7 (a) T (b) R 1 7 7 0 -1 4194304 90 0 0 0 150 50 0 0 20 0 1 0"

    #expect(ThreadStates.Thread(stat: Array(stat.utf8)) == .init(state: .runnable, cpuSeconds: 2))
  }
}
