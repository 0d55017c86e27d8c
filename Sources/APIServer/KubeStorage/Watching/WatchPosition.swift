internal import PlantedBugs

/// How far a watch has come, whatever stream carries it. A value without I/O.
///
/// Invariants:
/// - each change from `next` on is told once and in order, those below never again;
/// - the changes of one revision are told together, also when they came in pieces.
struct WatchPosition {
  enum Output {
    case changes([StoredChange], revision: Int64)
    /// Everything up to this revision has been told, if the store keeps to its word: `reached` takes it for
    /// true.
    case progress(revision: Int64, isAsked: Bool)
    /// What is wanted next is gone.
    case compacted(oldest: Int64)
    /// The member ended the watch, and perhaps says why.
    case ended(reason: String)
  }

  /// The lowest revision that wasn't told whole.
  private(set) var next: Int64
  /// As this stream names the watch; nil before it does.
  private var watchID: Int64?
  /// The beginning of a revision whose rest has still to come.
  private var partial: [StoredChange] = []

  init(after revision: Int64) {
    next = revision &+ 1
  }

  var isLive: Bool { watchID != nil }

  /// A new stream begins, from `next` on.
  mutating func reopen() {
    if isLive, PlantedStoreClientBug.watchResumesLate.isPlanted { next += 1 }
    if isLive, PlantedStoreClientBug.watchResumesEarly.isPlanted { next -= 1 }
    watchID = nil
    partial = []
  }

  mutating func received(_ response: WatchResponse) -> Output? {
    if response.isCancelled {
      // A member that refuses a watch names none.
      guard watchID == nil || response.watchID == watchID || response.watchID == -1 else { return nil }
      return response.compactRevision == 0
        ? .ended(reason: String(decoding: response.reason, as: UTF8.self))
        : .compacted(oldest: response.compactRevision)
    }
    if response.isCreated {
      if watchID == nil { watchID = response.watchID }
      return nil
    }
    guard let watchID, response.watchID == watchID || response.watchID == -1 else { return nil }
    if response.changes.isEmpty {
      guard partial.isEmpty, !response.isFragment, next <= response.revision &+ 1 else { return nil }
      return .progress(revision: response.revision, isAsked: response.watchID == -1)
    }
    return changed(response)
  }

  /// False where it is no news.
  mutating func reached(_ revision: Int64) -> Bool {
    // A member behind the one that served before may tell of less than is known.
    guard next <= revision &+ 1, partial.isEmpty else { return false }
    next = revision &+ 1
    return true
  }

  private mutating func changed(_ response: WatchResponse) -> Output? {
    var changes = response.changes
    if let first = changes.first, first.object.modRevision < next {
      changes.removeAll { $0.object.modRevision < next }
    }
    if !partial.isEmpty {
      changes = partial + changes
      partial = []
    }
    if response.isFragment, let last = changes.last?.object.modRevision {
      // More of the last revision may follow; what stands before it is whole.
      let whole = changes.firstIndex { $0.object.modRevision == last } ?? changes.endIndex
      partial = Array(changes[whole...])
      changes.removeSubrange(whole...)
    }
    guard let revision = changes.last?.object.modRevision else { return nil }
    next = revision &+ 1
    return .changes(changes, revision: revision)
  }
}
