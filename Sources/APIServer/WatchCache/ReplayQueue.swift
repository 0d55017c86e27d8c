/// Decides when the watchers of one cache read evicted changes from the store.
///
/// A partition runs one step at a time, so its watchers cannot occupy all of the `maxRunning` places.
///
/// Invariant: a request waits only while its partition runs or all places are taken.
struct ReplayQueue: Sendable {
  struct Request: Sendable {
    let subscriber: Subscriber
    let partition: [UInt8]
    /// The watcher needs the changes after `start`, up to `end`.
    let start: Int64
    let end: Int64
  }

  static let maxRunning = 4

  private var running: Set<[UInt8]> = []
  private(set) var waiting: [Request] = []

  /// Returns true if the request may run now, and otherwise queues it.
  mutating func admit(_ request: Request) -> Bool {
    if running.count < Self.maxRunning, running.insert(request.partition).inserted { return true }
    waiting.append(request)
    return false
  }

  /// Returns the request that runs in its place.
  mutating func finish(_ request: Request) -> Request? {
    assert(running.contains(request.partition), "a step has finished that was not running")
    defer {
      assert(running.count == Self.maxRunning || waiting.allSatisfy { running.contains($0.partition) })
    }
    running.remove(request.partition)
    guard let index = waiting.firstIndex(where: { !running.contains($0.partition) }) else { return nil }
    running.insert(waiting[index].partition)
    return waiting.remove(at: index)
  }

  /// Returns whether the request was still waiting.
  mutating func remove(_ request: Request) -> Bool {
    let index = waiting.firstIndex { $0.subscriber === request.subscriber && $0.start == request.start }
    if let index { waiting.remove(at: index) }
    return index != nil
  }

  /// Removes and returns the waiting requests that can use what was read for `request`.
  mutating func takeSharing(_ request: Request, upTo reached: Int64) -> [Request] {
    func shares(_ other: Request) -> Bool {
      other.start >= request.start && other.start < reached
        && other.subscriber.selection.prefix == request.subscriber.selection.prefix
    }
    defer { waiting.removeAll(where: shares) }
    return waiting.filter(shares)
  }
}
