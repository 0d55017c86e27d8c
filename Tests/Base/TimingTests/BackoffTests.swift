import Testing
import Timing

@Suite struct BackoffTests {
  private let backoff = Backoff(initial: .seconds(1), maximum: .seconds(10))

  @Test func `the delay doubles with each failure up to the maximum`() {
    let delays = (-1...6).map { backoff.delay(afterFailures: $0).components.seconds }

    #expect(delays == [0, 0, 1, 2, 4, 8, 10, 10])
  }

  @Test func `the delay that follows another gives the same series`() {
    var delay = Duration.zero
    for failures in 1...6 {
      delay = backoff.delay(after: delay)
      #expect(delay == backoff.delay(afterFailures: failures))
    }
  }

  @Test func `no count of failures overflows`() {
    #expect(backoff.delay(afterFailures: .max) == .seconds(10))
    #expect(Backoff(initial: .zero, maximum: .seconds(1)).delay(afterFailures: .max) == .zero)
  }

  @Test func `the maximum also limits the first delay`() {
    let inverted = Backoff(initial: .seconds(5), maximum: .seconds(2))

    #expect(inverted.delay(afterFailures: 1) == .seconds(2))
    #expect(inverted.delay(after: .zero) == .seconds(2))
  }
}
