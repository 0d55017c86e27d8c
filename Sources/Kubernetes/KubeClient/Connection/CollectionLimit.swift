internal import DequeModule
internal import Synchronization

/// Limits how many lists and watches of one collection, such as a namespace's Secrets, await their response.
///
/// A kubelet starts one for each object that its pods name. Thousands at once would fill the node's queues at the
/// API server, which would then refuse its other requests too.
final class CollectionLimit: Sendable {
  private struct Entry {
    var running = 0
    var waiting = Deque<CheckedContinuation<Void, Never>>()
  }

  private static let maxRunning = 16

  private let entries = Mutex<[Substring: Entry]>([:])

  /// `leave` must follow. A task that is cancelled still waits for its turn.
  func enter(_ collection: Substring) async {
    await withCheckedContinuation { (turn: CheckedContinuation<Void, Never>) in
      let hasRoom = entries.withLock { entries in
        let hasRoom = entries[collection, default: Entry()].running < Self.maxRunning
        if hasRoom {
          entries[collection, default: Entry()].running += 1
        } else {
          entries[collection]?.waiting.append(turn)
        }
        return hasRoom
      }
      if hasRoom { turn.resume() }
    }
  }

  func leave(_ collection: Substring) {
    let next = entries.withLock { entries -> CheckedContinuation<Void, Never>? in
      if let next = entries[collection]?.waiting.popFirst() { return next }
      entries[collection]?.running -= 1
      if entries[collection]?.running == 0 { entries[collection] = nil }
      return nil
    }
    next?.resume()
  }
}
