import Testing

@testable import LocalMasters

@Suite struct ProgressDeadlineTests {
  @Test func `the wait goes on while there is progress`() {
    var deadline = ProgressDeadline(at: .zero)

    for step in 1...10 { deadline.observe(progress: step, at: .seconds(50 * step)) }

    #expect(!deadline.hasPassed(at: .seconds(560)) && deadline.hasPassed(at: .seconds(561)))
  }

  @Test func `a server that comes and goes is no progress`() {
    var deadline = ProgressDeadline(at: .zero)

    for second in 0...60 { deadline.observe(progress: 5 - second % 2, at: .seconds(second)) }

    #expect(deadline.hasPassed(at: .seconds(61)))
  }
}
