/// Finds the write that made each change.
///
/// - API.LostWrite: an acknowledged write has a change of its own.
/// - API.AppliedTwice: no write has two changes.
/// - API.FailedWrite: a write that failed has none. So none is reported as a conflict with itself.
/// - API.UnknownOrigin: every change has a write.
/// - API.Effect: the change is what the write means on the version before, and its precondition held.
struct WriteAttribution {
  private typealias Operation = APIHistory.Operation

  /// What a write is recognized by. A deletion has no value.
  private struct Signature: Hashable {
    var name: String
    var value: String?
  }

  /// The write of each revision, where it was found.
  private(set) var writers: [Int64: APIHistory.Operation] = [:]
  private(set) var violations = Violations()
  private let log: ChangeLog
  /// The writes of unknown outcome that have no change yet, in the order of their invocations.
  private var unknown: [Signature: [Operation]] = [:]
  private var failed: [Signature: [Operation]] = [:]
  private var applied: [Signature: Operation] = [:]

  init(_ history: APIHistory, _ log: ChangeLog) {
    self.log = log
    let deletions = Dictionary(log.changes.filter(\.isDeletion).map { ($0.object.uid, $0.revision) }) {
      first, _ in first
    }
    for operation in history.operations.sorted(by: { $0.invoked < $1.invoked }) {
      switch operation.request {
      case .get, .list: continue
      case .create, .update, .patch, .delete: break
      }
      let signature = Signature(name: operation.request.name, value: operation.request.value)
      switch operation.outcome {
      case .object(let object): claim(object.revision, for: operation, signature)
      case .deleted(let uid): claim(deletions[uid], for: operation, signature)
      case .unknown: unknown[signature, default: []].append(operation)
      case .failed: failed[signature, default: []].append(operation)
      case .pages: break
      }
    }
    for change in log.changes {
      let before = log.object(change.object.name, at: change.revision - 1)
      if writers[change.revision] == nil { explain(change, before: before) }
      guard let writer = writers[change.revision], !Self.isResult(change, of: writer.request, on: before)
      else { continue }
      violations.add(
        "API.Effect", operations: [writer.id] + (before.map { log.witnesses(of: $0.revision) } ?? []),
        "\(writer.request) cannot lead from \(before?.description ?? "no object") to \(change)")
    }
  }

  private mutating func claim(_ revision: Int64?, for operation: Operation, _ signature: Signature) {
    guard let revision else {
      return violations.add(
        "API.LostWrite", operations: [operation.id],
        "\(operation.request) was acknowledged, but no watch saw it")
    }
    if let other = writers[revision] {
      return violations.add(
        "API.LostWrite", operations: [other.id, operation.id],
        "\(other.request) and \(operation.request) were both acknowledged for revision \(revision)")
    }
    writers[revision] = operation
    applied[signature] = operation
  }

  /// Looks for a write that was not acknowledged. Several deletions may fit, and real time is then checked for
  /// the one that began first.
  private mutating func explain(_ change: ChangeLog.Change, before: APIHistory.Object?) {
    let signature = Signature(name: change.object.name, value: change.result?.value)
    let candidates = unknown[signature] ?? []
    func fits(_ operation: Operation) -> Bool {
      !change.isDeletion || Self.isResult(change, of: operation.request, on: before)
    }
    if let first = candidates.firstIndex(where: fits) {
      writers[change.revision] = candidates[first]
      // A deletion with a precondition can explain no other change, so those without one are saved for later.
      let used = candidates.firstIndex { fits($0) && $0.request.precondition != nil } ?? first
      applied[signature] = unknown[signature]?.remove(at: used)
      return
    }
    let witnesses = log.witnesses(of: change.revision)
    let refused = (failed[signature] ?? []).filter(fits)
    if !change.isDeletion, let first = applied[signature] {
      violations.add(
        "API.AppliedTwice", operations: [first.id] + witnesses,
        "\(first.request) was applied more than once, also as \(change)")
    } else if let first = refused.first, case .failed(let failure) = first.outcome, refused.count == 1 {
      violations.add(
        "API.FailedWrite", operations: [first.id] + witnesses,
        "\(first.request) failed with \(failure.rawValue), but led to \(change)")
    } else if !refused.isEmpty {
      violations.add(
        "API.FailedWrite", operations: refused.prefix(10).map(\.id),
        "only writes that failed can have led to \(change)")
    } else {
      violations.add("API.UnknownOrigin", operations: witnesses, "no write explains \(change)")
    }
  }

  private static func isResult(
    _ change: ChangeLog.Change, of request: APIHistory.Request, on before: APIHistory.Object?
  ) -> Bool {
    let object = change.object
    guard request.name == object.name, request.value == change.result?.value else { return false }
    if case .create = request { return before == nil && object.previous.isEmpty }
    guard let before, before.uid == object.uid, (request.precondition ?? before.revision) == before.revision
    else { return false }
    return switch request {
    case .patch: object.previous == before.value
    case .delete: object.value == before.value
    default: object.previous.isEmpty
    }
  }
}
