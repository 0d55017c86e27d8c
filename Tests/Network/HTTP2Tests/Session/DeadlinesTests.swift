import HTTP2
import NIOCore
import NIOEmbedded
import Testing

@Suite struct DeadlinesTests {
  private final class Call: DeadlineHolder {
    let deadline: NIODeadline
    var deadlineIndex = -1
    var hasPassed = false

    init(in time: TimeAmount) { deadline = .now() + time }

    func deadlinePassed() { hasPassed = true }
  }

  @Test("given a far deadline, when near ones come, then those that stay don't wait for its sweep")
  func near() {
    let loop = EmbeddedEventLoop()
    let deadlines = Deadlines(loop)
    let calls = [Call(in: .hours(1)), Call(in: .zero), Call(in: .zero)]
    for call in calls { deadlines.add(call) }
    deadlines.remove(calls[1])
    loop.advanceTime(by: .milliseconds(20))
    #expect(calls.map(\.hasPassed) == [false, false, true])
    deadlines.stop()
  }
}
