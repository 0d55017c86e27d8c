import Testing

@testable import NodeSupervisor

@Suite struct WatchdogTests {
  @Test func `a silent process is killed, and the next one gets longer`() {
    var watchdog = Watchdog()

    watchdog.heartbeat()
    let first = (1...100).first { watchdog.check(at: .seconds($0)) }
    watchdog.heartbeat()
    let second = (101...200).first { watchdog.check(at: .seconds($0)) }

    #expect(first == 6 && second == 111)
    #expect(!watchdog.isResponsive)
  }

  @Test func `a process has a minute to start`() {
    var watchdog = Watchdog()
    watchdog.processStarted()

    let kill = (1...100).first { watchdog.check(at: .seconds($0)) }

    #expect(kill == 61)
  }

  @Test func `a pause of the whole machine kills nothing`() {
    var watchdog = Watchdog()
    watchdog.heartbeat()

    let kills = [1, 3600, 3600].map { watchdog.check(at: .seconds($0)) }

    #expect(kills == [false, false, false] && watchdog.isResponsive)
  }
}
