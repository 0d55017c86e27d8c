import Primitives

/// Every change of the collection that any client saw, in a response or an event.
///
/// - API.Revision: all clients see the same change at a revision.
/// - API.Coverage: the watches span the history. Otherwise a deletion may be missing here, and other violations
///   may be false.
struct ChangeLog {
  struct Change: Equatable, CustomStringConvertible {
    /// A deleted object has the revision of its deletion.
    var object: APIHistory.Object
    var isDeletion = false

    var revision: Int64 { object.revision }
    /// The object as this change leaves it.
    var result: APIHistory.Object? { isDeletion ? nil : object }
    var description: String { isDeletion ? "the deletion of \(object)" : "\(object)" }
  }

  /// In the order of their revisions.
  private(set) var changes: [Change] = []
  /// All that ever existed, in the order of a list.
  private(set) var names: [String] = []
  private(set) var violations = Violations()
  private var byName: [String: [Change]] = [:]
  /// Each change with the operation that showed it first, if it was not a watch.
  private var seen: [Int64: (change: Change, operations: [Int64])] = [:]

  init(_ history: APIHistory) {
    var listed = history.start
    for operation in history.operations {
      switch operation.outcome {
      case .object(let object): add(Change(object: object), operations: [operation.id])
      case .pages(let pages, _):
        listed = max(listed, pages.first?.revision ?? 0)
        for object in pages.flatMap(\.objects) { add(Change(object: object), operations: [operation.id]) }
      case .deleted, .failed, .unknown: break
      }
    }
    for watch in history.watches {
      for event in watch.events where event.kind != .bookmark {
        add(Change(object: event.object, isDeletion: event.kind == .deleted), watch: watch.id)
      }
    }
    changes = seen.values.map(\.change).sorted { $0.revision < $1.revision }
    byName = Dictionary(grouping: changes, by: \.object.name)
    names = byName.keys.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    checkCoverage(history, through: max(listed, changes.last?.revision ?? 0))
  }

  /// Returns the object at a revision, or nil if it did not exist.
  func object(_ name: String, at revision: Int64) -> APIHistory.Object? {
    let own = byName[name] ?? []
    let next = own.partitioningIndex { $0.revision > revision }
    return next == 0 ? nil : own[next - 1].result
  }

  /// Returns the changes after a revision, of one object or of all.
  func changes(of name: String? = nil, after revision: Int64) -> ArraySlice<Change> {
    let all = name.map { byName[$0] ?? [] } ?? changes
    return all[all.partitioningIndex { $0.revision > revision }...]
  }

  /// Returns the operations that a violation about this revision should name.
  func witnesses(of revision: Int64) -> [Int64] { seen[revision]?.operations ?? [] }

  private mutating func add(_ change: Change, operations: [Int64] = [], watch: Int64? = nil) {
    guard let known = seen[change.revision] else {
      seen[change.revision] = (change, operations)
      return
    }
    guard known.change != change else { return }
    violations.add(
      "API.Revision", operations: known.operations + operations, watch: watch,
      "one revision was seen as \(known.change) with UID \(known.change.object.uid), "
        + "and as \(change) with UID \(change.object.uid)")
  }

  private mutating func checkCoverage(_ history: APIHistory, through end: Int64) {
    var covered = history.start
    for watch in history.watches.sorted(by: { $0.after < $1.after }) where watch.after <= covered {
      covered = watch.events.reduce(covered) { max($0, $1.object.revision) }
    }
    guard covered < end else { return }
    violations.add(
      "API.Coverage", "no watch went on from revision \(covered), although the history reaches \(end)")
  }
}
