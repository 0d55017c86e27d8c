internal import ControllerRuntime
internal import KubeObject
internal import NIOCore

/// Lets clients take turns with their queries, so that a flood delays and loses only those of its sender.
///
/// `@unchecked Sendable`: the state belongs to the loop.
final class QueryQueue: @unchecked Sendable {
  private static let limit = 16_384
  private static let limitPerClient = 512
  /// After this long the loop gets to read its sockets, in which the kernel would drop anybody's datagrams.
  private static let timeSlice = TimeAmount.microseconds(500)

  private let loop: any EventLoop
  private var waiting: FairQueue<IPAddress, @Sendable () -> Void> = FairQueue()
  private var isScheduled = false

  init(on loop: any EventLoop) { self.loop = loop }

  func admits(_ client: IPAddress) -> Bool {
    waiting.count < Self.limit
      && waiting.count(in: client) < (waiting.count < Self.limit / 2 ? Self.limitPerClient : 8)
  }

  /// `work` may put one more task on the loop, which counts towards the time slice.
  func add(for client: IPAddress, _ work: @escaping @Sendable () -> Void) {
    waiting.append(work, to: client)
    guard !isScheduled else { return }
    isScheduled = true
    loop.execute { self.runNext(until: self.loop.now + Self.timeSlice) }
  }

  private func runNext(until end: NIODeadline) {
    waiting.popFirst()?()
    loop.execute { [self] in
      if waiting.isEmpty {
        isScheduled = false
      } else if loop.now < end {
        runNext(until: end)
      } else {
        // The loop runs all tasks that are due before it polls.
        loop.scheduleTask(in: .microseconds(50)) { self.runNext(until: self.loop.now + Self.timeSlice) }
      }
    }
  }
}
