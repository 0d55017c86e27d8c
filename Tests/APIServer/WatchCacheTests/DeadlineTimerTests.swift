import KubeStorage
import TestSupport
import Testing

@testable import WatchCache

@Suite struct DeadlineTimerTests {
  @Test func `the first of the earliest settings fires, and repeats until it is cancelled`() {
    let (runtime, fired) = (VirtualRuntime(), Recorder<Int>())
    let timer = DeadlineTimer(runtime)
    for (index, seconds) in [5, 3, 3, 4].enumerated() {
      timer.set(runtime.now + .seconds(seconds)) {
        fired.add(index)
        return runtime.now + .seconds(10)
      }
    }

    runtime.time.advance(by: .seconds(13))
    timer.cancel()
    runtime.time.run()

    #expect(fired.values == [1, 1] && runtime.time.timers == [])
  }

  @Test func `the system's runtime sleeps until the deadline`() async throws {
    let runtime = SystemRuntime()
    let deadline = runtime.now + .milliseconds(5)

    try await runtime.sleep(until: deadline)

    #expect(runtime.now >= deadline)
  }
}
