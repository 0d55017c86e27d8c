internal import HeapModule

/// The order of the revisions agrees with real time.
///
/// - API.RealTime: a write has a revision above all that were seen before it began.
/// - API.StaleRead: a consistent get or list misses no change that was seen before it began.
/// - API.Failure: NotFound, AlreadyExists or Conflict was true at some moment of the request.
///
/// Operations are taken in the order of their invocations. Each gets the lowest revision that explains it and is
/// not below the *floor*, the highest revision of what had returned before. A lower choice never makes a later
/// operation harder to explain, so no search is needed. For example, `a` is created at 5, deleted at 7 and created
/// at 9. A get that begins at floor 6 and finds nothing gets 7. If a get begins after that one has returned and
/// finds the version of 5, it is stale, even though no client has been told of the deletion yet.
struct RealTimeCheck {
  private struct Sighting: Comparable {
    var time: Int64
    var revision: Int64
    /// Nil for an event of a watch.
    var operation: Int64?

    static func < (one: Sighting, other: Sighting) -> Bool { one.time < other.time }
  }

  private let log: ChangeLog
  private let writers: [Int64: APIHistory.Operation]
  private var floor: Sighting
  private var violations = Violations()

  static func check(_ history: APIHistory, _ log: ChangeLog, _ writes: WriteAttribution) -> [Violation] {
    var check = RealTimeCheck(
      log: log, writers: writes.writers, floor: Sighting(time: 0, revision: history.start))
    let written = Dictionary(writes.writers.map { ($0.value.id, $0.key) }) { min($0, $1) }
    var pending = Heap(
      history.watches.flatMap(\.events).map { Sighting(time: $0.received, revision: $0.object.revision) })
    for operation in history.operations.sorted(by: { $0.invoked < $1.invoked }) {
      while let next = pending.min, next.time < operation.invoked {
        pending.removeMin()
        if next.revision > check.floor.revision { check.floor = next }
      }
      guard let revision = check.place(operation, written: written[operation.id]) else { continue }
      pending.insert(Sighting(time: operation.returned, revision: revision, operation: operation.id))
    }
    return check.violations.found
  }

  private init(log: ChangeLog, writers: [Int64: APIHistory.Operation], floor: Sighting) {
    self.log = log
    self.writers = writers
    self.floor = floor
  }

  /// Returns a revision that the store had reached when the operation returned, if it shows one.
  private mutating func place(_ operation: APIHistory.Operation, written: Int64?) -> Int64? {
    if let written {
      if written <= floor.revision { report("API.RealTime", operation, "wrote revision \(written)") }
      return operation.outcome == .unknown ? nil : written
    }
    switch (operation.request, operation.outcome) {
    case (.get(let name, let isConsistent), .object(let object)):
      if isConsistent { checkFresh(operation, missed: log.changes(of: name, after: object.revision).first) }
      return object.revision
    case (.list(let isConsistent), .pages(let pages, _)):
      guard let revision = pages.first?.revision else { return nil }
      if isConsistent { checkFresh(operation, missed: log.changes(after: revision).first) }
      return revision
    case (.get(_, isConsistent: false), _), (.list, _), (_, .failed(.other)): return nil
    case (_, .failed(let failure)): return place(failure, of: operation)
    default: return nil
    }
  }

  private mutating func checkFresh(_ operation: APIHistory.Operation, missed: ChangeLog.Change?) {
    guard let missed, missed.revision <= floor.revision else { return }
    report("API.StaleRead", operation, "missed \(missed)")
  }

  private mutating func place(_ failure: APIHistory.Failure, of operation: APIHistory.Operation) -> Int64? {
    let request = operation.request
    func isTrue(of object: APIHistory.Object?) -> Bool {
      switch (failure, request) {
      case (.alreadyExists, .create): object != nil
      case (.alreadyExists, _), (_, .create): false
      case (.notFound, _): object == nil
      default: request.precondition.map { $0 != object?.revision } ?? false
      }
    }
    let atFloor = log.object(request.name, at: floor.revision)
    if isTrue(of: atFloor) { return floor.revision }
    for change in log.changes(of: request.name, after: floor.revision) {
      if let writer = writers[change.revision], writer.invoked > operation.returned { break }
      if isTrue(of: change.result) { return change.revision }
    }
    let state = atFloor?.description ?? "no object"
    let isRead = request == .get(request.name, isConsistent: true)
    report(
      isRead ? "API.StaleRead" : "API.Failure", operation,
      "failed with \(failure.rawValue), which is true neither of \(state) nor of a concurrent change")
    return nil
  }

  private mutating func report(_ checker: String, _ operation: APIHistory.Operation, _ finding: String) {
    violations.add(
      checker, operations: [operation.id] + (floor.operation.map { [$0] } ?? []),
      "\(operation.request) began after revision \(floor.revision) had been seen, but \(finding)")
  }
}
