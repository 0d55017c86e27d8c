internal import Synchronization

/// What a watch has heard and its reader hasn't taken yet. Changes that wait become one batch, so that a
/// reader who falls behind is woken the less often; and once they are too many, the watch is told to hold
/// back.
final class WatchMailbox: Sendable {
  /// What there is, and whether the watch held back until now.
  typealias Taken = (event: Result<StoreWatchEvent, StoreFailure>, wasFull: Bool)
  private typealias Reader = UnsafeContinuation<Taken, Never>

  private struct State {
    var changes: [StoredChange] = []
    var changedTo: Int64 = 0
    /// Beyond the changes; 0 for none.
    var progress: Int64 = 0
    var bytes = 0
    var isFull = false
    /// What ended the watch; told after all that came before it.
    var failure: StoreFailure?
    /// Nothing waits while there is one.
    var reader: Reader?
  }

  private let state = Mutex(State())
  private let maxBytes: Int

  init(maxBytes: Int) {
    self.maxBytes = maxBytes
  }

  /// False when it is full; `take` tells when there is room again.
  func put(_ changes: [StoredChange], revision: Int64) -> Bool {
    let (reader, hasCapacity) = state.withLock { state -> (Reader?, Bool) in
      if let reader = state.reader.take() { return (reader, true) }
      if state.changes.isEmpty { state.changes = changes } else { state.changes += changes }
      state.changedTo = revision
      state.progress = 0
      state.bytes += changes.reduce(0) { $0 + $1.object.value.count + $1.object.key.count + 100 }
      state.isFull = state.bytes > maxBytes
      return (nil, !state.isFull)
    }
    reader?.resume(returning: (.success(.changes(changes, revision: revision)), false))
    return hasCapacity
  }

  func put(progress revision: Int64) {
    let reader = state.withLock { state -> Reader? in
      if let reader = state.reader.take() { return reader }
      state.progress = revision
      return nil
    }
    reader?.resume(returning: (.success(.progress(revision: revision)), false))
  }

  func end(_ failure: StoreFailure) {
    let reader = state.withLock { state -> Reader? in
      if state.failure == nil { state.failure = failure }
      return state.reader.take()
    }
    reader?.resume(returning: (.failure(failure), false))
  }

  /// Waits for something where there is nothing.
  func take() async -> Taken {
    if let taken = state.withLock({ Self.next(&$0) }) { return taken }
    return await withTaskCancellationHandler {
      await withUnsafeContinuation { reader in
        let taken = state.withLock { state -> Taken? in
          if let taken = Self.next(&state) { return taken }
          state.reader = reader
          return nil
        }
        if let taken { reader.resume(returning: taken) }
        // Whoever cancelled the task before the reader was there found nobody.
        if Task.isCancelled { leave() }
      }
    } onCancel: {
      leave()
    }
  }

  /// The reader's task is cancelled; the watch isn't.
  private func leave() {
    state.withLock { $0.reader.take() }?.resume(returning: (.failure(.cancelled), false))
  }

  private static func next(_ state: inout State) -> Taken? {
    if !state.changes.isEmpty {
      let event = StoreWatchEvent.changes(state.changes, revision: state.changedTo)
      state.changes = []
      state.bytes = 0
      return (.success(event), exchange(&state.isFull, with: false))
    }
    if state.progress > 0 {
      defer { state.progress = 0 }
      return (.success(.progress(revision: state.progress)), false)
    }
    if let failure = state.failure { return (.failure(failure), false) }
    return nil
  }
}
