internal import ControllerRuntime
internal import DequeModule
internal import KubeClient
internal import KubeObject

/// Writes Events in the background. While the component is busy it keeps to one request at a time, and when its
/// queue is full it drops events.
///
/// `@unchecked Sendable`: the state belongs to the loop of `executor`.
final class EventWriter: @unchecked Sendable {
  private static let capacity = 10_000
  private static let maxInFlight = 8
  /// The component is busy with more requests in flight than this.
  private static let busyRequests = 16

  private let clients: ComponentClients
  private let executor: ComponentExecutor
  private let sender: RequestSender
  private let onFailure: (APIStatus) -> Void
  private var correlator = EventCorrelator()
  private var queue = Deque<(event: RecordedEvent, time: Timestamp)>()
  private var workers = 0
  private(set) var droppedCount = 0

  init(
    _ clients: ComponentClients, executor: ComponentExecutor, yieldingTo sender: RequestSender,
    onFailure: @escaping (APIStatus) -> Void
  ) {
    self.clients = clients
    self.executor = executor
    self.sender = sender
    self.onFailure = onFailure
  }

  var isIdle: Bool { workers == 0 }

  private var allowedWorkers: Int { sender.inFlight > Self.busyRequests ? 1 : Self.maxInFlight }

  func record(_ event: RecordedEvent, at time: Timestamp) {
    guard queue.count < Self.capacity else { return droppedCount += 1 }
    queue.append((event, time))
    addWorker()
  }

  func dropPending() { queue = [] }

  private func addWorker() {
    // A short queue is written in order, so that a repeat does not overtake the creation of its Event.
    guard workers < allowedWorkers, queue.count > workers * Self.busyRequests else { return }
    workers += 1
    executor.start { await self.work() }
  }

  private func work() async {
    while workers <= allowedWorkers, let (event, time) = queue.popFirst() {
      addWorker()
      guard let write = correlator.write(event, at: time) else { continue }
      var response = await clients.requests.perform(
        write.isRepeat ? write.patch : write.create, decodesResponse: false)
      if write.isRepeat, case .failure(let status) = response, status.isNotFound {
        response = await clients.requests.perform(write.create, decodesResponse: false)
      }
      // Nobody misses the events of a namespace that is terminating or gone.
      if case .failure(let status) = response, !status.isNamespaceTerminating, !status.isNotFound,
        !status.isAlreadyExists
      {
        droppedCount += 1
        onFailure(status)
      }
    }
    workers -= 1
  }
}
