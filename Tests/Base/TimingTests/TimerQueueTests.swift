import Testing
import Timing

@Suite struct TimerQueueTests {
  @Test func `due timers fire by deadline, and then in the order in which they were set`() {
    var timers = TimerQueue<String>()
    for (name, seconds) in [("late", 9), ("z", 2), ("a", 2), ("early", 1), ("m", 2)] {
      timers.insert(name, at: .seconds(seconds))
    }

    var fired: [String] = []
    while let timer = timers.popDue(at: .seconds(2)) { fired.append(timer.value) }

    #expect(fired == ["early", "z", "a", "m"])
    #expect(timers.nextDeadline == .seconds(9))
  }
}
