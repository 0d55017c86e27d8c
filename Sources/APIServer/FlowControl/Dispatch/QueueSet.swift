internal import Bytes
internal import DequeModule

/// The seats and queues of one priority level: shuffle sharding and fair queuing, as in KEP-1040.
///
/// Virtual time is the work, in seat-seconds, that each active queue would have received with a fair share. A queue
/// is charged a guess when its request starts, and the real duration when it ends. The queue that would finish
/// first goes next. Times are seconds of a monotonic clock.
///
/// Invariant: `queues` has exactly the queues with a waiting or executing request.
struct QueueSet {
  struct Request: Equatable {
    var id: UInt64
    var seats: Int
    /// Nil at a level without queues.
    var queue: Int?
    /// When it was given its seats.
    var started: Double?
    fileprivate var virtualArrival: Double
  }

  enum Arrival: Equatable {
    case executing(Request)
    case waiting(Request)
    case rejected(Rejection)
  }

  /// The values of the label `reason` of the metric.
  enum Rejection: String, CaseIterable, Error {
    case concurrencyLimit = "concurrency-limit"
    case queueFull = "queue-full"
    case timeOut = "time-out"
    case cancelled
  }

  struct Queue {
    var waiting = Deque<Request>()
    var waitingSeats = 0
    var executing = 0
    var seatsInUse = 0
    /// The virtual time at which its next request starts.
    var virtualStart: Double
  }

  static let guessedSeconds = 0.003

  private(set) var overflow = LevelConfiguration.Overflow.reject
  private(set) var limit = 0
  private(set) var queues: [Int: Queue] = [:]
  private(set) var executing = 0
  private(set) var seatsInUse = 0
  private(set) var waiting = 0
  private var waitingSeats = 0
  private var peakDemand = 0
  private var virtualTime = 0.0
  private var lastAdvance = 0.0

  var isIdle: Bool { executing == 0 && waiting == 0 }
  var demand: Int { seatsInUse + waitingSeats }

  /// Returns the requests that start. Queues beyond a lowered number drain as usual.
  mutating func configure(_ overflow: LevelConfiguration.Overflow, limit: Int, now: Double) -> [Request] {
    advance(to: now)
    self.overflow = overflow
    self.limit = limit
    return dispatch(now)
  }

  /// Returns the most seats that were used and waited for at once since the last call.
  mutating func takePeakDemand() -> Int {
    defer { peakDemand = demand }
    return peakDemand
  }

  /// Also returns the waiting requests that start, as a new queue can change which one goes next.
  mutating func arrive(
    id: UInt64, flow: UInt64, seats: Int, now: Double
  ) -> (arrival: Arrival, started: [Request]) {
    precondition(seats > 0)
    advance(to: now)
    peakDemand = max(peakDemand, demand + seats)
    var request = Request(id: id, seats: seats, virtualArrival: virtualTime)
    guard case .queue(let queuing) = overflow else {
      return (hasRoom(for: seats) ? .executing(start(request, now)) : .rejected(.concurrencyLimit), [])
    }
    let index = shortestQueue(of: flow, queuing)
    guard queues[index]?.waiting.count ?? 0 < queuing.lengthLimit else { return (.rejected(.queueFull), []) }
    request.queue = index
    if waiting == 0, hasRoom(for: seats) { return (.executing(start(request, now)), []) }
    updateQueue(index) { queue in
      queue.waiting.append(request)
      queue.waitingSeats += seats
    }
    waiting += 1
    waitingSeats += seats
    return (.waiting(request), dispatch(now))
  }

  /// Frees the seats of an executing request, and returns the requests that start.
  mutating func finish(_ request: Request, now: Double) -> [Request] {
    guard let started = request.started else { preconditionFailure("the request has not started") }
    advance(to: now)
    executing -= 1
    seatsInUse -= request.seats
    assert(executing >= 0 && seatsInUse >= 0)
    if let index = request.queue {
      updateQueue(index) { queue in
        queue.executing -= 1
        queue.seatsInUse -= request.seats
        queue.virtualStart += Double(request.seats) * (now - started - Self.guessedSeconds)
      }
    }
    return dispatch(now)
  }

  /// Takes a waiting request out of its queue, and returns the requests that start.
  mutating func withdraw(_ request: Request, now: Double) -> [Request] {
    advance(to: now)
    remove(request)
    return dispatch(now)
  }

  /// The distinct queues that a flow may use. Two flows rarely have all of them in common.
  static func hand(of flow: UInt64, _ queuing: LevelConfiguration.Queuing) -> [Int] {
    var random = SplitMix64(seed: flow)
    var hand: [Int] = []
    while hand.count < queuing.handSize {
      let card = draw(from: queuing, &random)
      if !hand.contains(card) { hand.append(card) }
    }
    return hand
  }

  private static func draw(from queuing: LevelConfiguration.Queuing, _ random: inout SplitMix64) -> Int {
    Int(random.next() % UInt64(queuing.queues))
  }

  private func shortestQueue(of flow: UInt64, _ queuing: LevelConfiguration.Queuing) -> Int {
    // All queues are equally short then, so the first of the hand will do.
    guard waiting > 0 else {
      var random = SplitMix64(seed: flow)
      return Self.draw(from: queuing, &random)
    }
    let lengths = Self.hand(of: flow, queuing).map { (index: $0, seats: queues[$0]?.waitingSeats ?? 0) }
    return lengths.min { $0.seats < $1.seats }?.index ?? 0
  }

  /// A request that is wider than the limit runs alone.
  private func hasRoom(for seats: Int) -> Bool {
    overflow == .exempt || executing == 0 || seatsInUse + seats <= limit
  }

  private mutating func advance(to now: Double) {
    if !queues.isEmpty {
      let seats = min(demand, limit)
      virtualTime += (now - lastAdvance) * Double(seats) / Double(queues.count)
    } else {
      // Nothing refers to it, and it would lose precision if it grew for ever.
      virtualTime = 0
    }
    lastAdvance = now
  }

  /// A wide request whose turn has come holds back all others until its seats are free, or it would starve.
  private mutating func dispatch(_ now: Double) -> [Request] {
    var started: [Request] = []
    while waiting > 0, let next = nextRequest(), hasRoom(for: next.seats) {
      remove(next)
      started.append(start(next, now))
    }
    return started
  }

  private func nextRequest() -> Request? {
    var best: (finish: Double, request: Request)?
    for queue in queues.values {
      guard let head = queue.waiting.first else { continue }
      let finish = max(queue.virtualStart, head.virtualArrival) + Double(head.seats) * Self.guessedSeconds
      if let best, (best.finish, best.request.id) < (finish, head.id) { continue }
      best = (finish, head)
    }
    return best?.request
  }

  private mutating func remove(_ request: Request) {
    guard let index = request.queue else { preconditionFailure("the request is not waiting") }
    updateQueue(index) { queue in
      guard let position = queue.waiting.firstIndex(where: { $0.id == request.id }) else {
        preconditionFailure("the request is not in its queue")
      }
      queue.waiting.remove(at: position)
      queue.waitingSeats -= request.seats
    }
    waiting -= 1
    waitingSeats -= request.seats
  }

  private mutating func start(_ request: Request, _ now: Double) -> Request {
    executing += 1
    seatsInUse += request.seats
    if let index = request.queue {
      updateQueue(index) { queue in
        queue.executing += 1
        queue.seatsInUse += request.seats
        // A queue saves no credit from the time before its request arrived.
        queue.virtualStart =
          max(queue.virtualStart, request.virtualArrival) + Double(request.seats) * Self.guessedSeconds
      }
    }
    var request = request
    request.started = now
    return request
  }

  private mutating func updateQueue(_ index: Int, _ change: (inout Queue) -> Void) {
    var queue = queues.removeValue(forKey: index) ?? Queue(virtualStart: virtualTime)
    change(&queue)
    if queue.executing > 0 || !queue.waiting.isEmpty { queues[index] = queue }
  }
}
