internal import CustomResources
package import KubeObject
package import KubeSchema
internal import Strategies
internal import ValidationCore

/// Decides what a DELETE does to an object: it is removed at once, or is *terminating* until it has neither a grace
/// period nor a finalizer.
///
/// For example, a running pod with a finalizer is marked with a grace period of 30 s. Its kubelet stops it and deletes it
/// again with a period of 0, which only marks it again. The update that takes the finalizer away then removes the pod.
///
/// Invariant: an object that is marked and stays has something to wait for. Otherwise nothing would ever remove it.
/// Only a `markAndRemove` that is interrupted leaves one that has not, and the next deletion or update removes it.
package enum DeletionPlan: Sendable {
  /// The object is removed from the store at once.
  case remove
  /// The object is written with a deletion timestamp and then removed, so that watchers see it with one.
  case markAndRemove(JSONValue)
  /// The object is written with a deletion timestamp, and stays.
  case mark(JSONValue)
  /// The object is already terminating, and this request does not shorten its grace period.
  case isGoing

  package static let orphanFinalizer = "orphan"
  package static let foregroundFinalizer = "foregroundDeletion"

  /// Throws 409 when the object isn't the one that the options name.
  package static func make(
    _ object: JSONValue, _ options: DeleteOptions, kind: GroupVersionKind, now: Timestamp
  ) throws(PreconditionFailure) -> DeletionPlan {
    try check(object, options)
    let plan = decide(object, options, kind, now)
    if case .mark(let marked) = plan {
      assert(!isEmptied(marked, kind: kind), "a terminating object has nothing to wait for")
    }
    return plan
  }

  private static func decide(
    _ object: JSONValue, _ options: DeleteOptions, _ kind: GroupVersionKind, _ now: Timestamp
  ) -> DeletionPlan {
    if kind.isNamespace { return namespace(object, options, now) }
    var object = object
    if kind.isCRD, object.at("metadata", "deletionTimestamp")?.string == nil {
      // As for a namespace, the first deletion sets no grace period and does not count as a generation.
      object = CRDStatus.terminating(object, now: now)
      object.set("metadata", "deletionTimestamp", to: .string(now.text))
      set(self.finalizers(object, options, kind), in: &object)
      return .mark(object)
    }
    let finalizers = self.finalizers(object, options, kind)
    let strategy = Strategy.of(kind)
    let graceful: Int64?
    switch grace(&object, options, strategy, now) {
    case .none: graceful = nil
    case .pending: return .isGoing
    case .period(let seconds): graceful = seconds
    }
    set(finalizers, in: &object)
    if let graceful {
      return graceful > 0 || !finalizers.isEmpty ? .mark(object) : .markAndRemove(object)
    }
    if finalizers.isEmpty { return .remove }
    markNow(&object, now)
    return .mark(object)
  }

  /// The options with what kube-apiserver fills in before admission sees a first deletion.
  static func completed(_ options: DeleteOptions, for object: JSONValue, kind: GroupVersionKind)
    -> DeleteOptions
  {
    var options = options
    if kind.isCRD || kind.isNamespace { options.uid = object.uid }
    if !object.hasValue(at: "metadata", "deletionTimestamp"),
      let seconds = Strategy.of(kind).gracePeriodSeconds(object, options.gracePeriodSeconds)
    {
      options.gracePeriodSeconds = seconds
    }
    return options
  }

  /// Whether a terminating object has no finalizer and no grace period left. The update that leads to this
  /// removes it.
  package static func isEmptied(_ object: JSONValue, kind: GroupVersionKind) -> Bool {
    guard object.at("metadata", "deletionTimestamp")?.string != nil,
      object.at("metadata", "finalizers")?.array?.isEmpty ?? true
    else { return false }
    if kind.isNamespace {
      return object.at("spec", "finalizers")?.array?.isEmpty ?? true
    }
    return (object.at("metadata", "deletionGracePeriodSeconds")?.int64 ?? 0) == 0
  }

  /// The object's UID or resource version differs from the request's precondition.
  package struct PreconditionFailure: Error {
    package let message: String
  }

  static func check(_ object: JSONValue, _ options: DeleteOptions) throws(PreconditionFailure) {
    let metadata = object["metadata"] ?? .null
    if let uid = options.uid, uid != metadata["uid"]?.string ?? "" {
      throw PreconditionFailure(
        message: "Precondition failed: UID in precondition: \(uid), "
          + "UID in object meta: \(metadata["uid"]?.string ?? "")")
    }
    if let version = options.resourceVersion, version != metadata["resourceVersion"]?.string ?? "" {
      throw PreconditionFailure(
        message: "Precondition failed: ResourceVersion in precondition: \(version), "
          + "ResourceVersion in object meta: \(metadata["resourceVersion"]?.string ?? "")")
    }
  }

  private enum Grace {
    /// The kind, or this object, has none.
    case none
    case pending
    case period(Int64)
  }

  /// Sets time and period of a graceful deletion. One that is under way can only be shortened.
  private static func grace(
    _ object: inout JSONValue, _ options: DeleteOptions, _ strategy: Strategy, _ now: Timestamp
  ) -> Grace {
    guard let wanted = strategy.gracePeriodSeconds(object, options.gracePeriodSeconds) else { return .none }
    guard let text = object.at("metadata", "deletionTimestamp")?.string else {
      object.set("metadata", "deletionTimestamp", to: .string(now.adding(seconds: wanted).text))
      object.set("metadata", "deletionGracePeriodSeconds", to: .number(JSONNumber(Int(wanted))))
      countGeneration(&object)
      return .period(wanted)
    }
    // With a period of zero, the request that marked the object was interrupted before it could remove it.
    guard let left = object.at("metadata", "deletionGracePeriodSeconds")?.int64, left > 0 else {
      return .none
    }
    guard let asked = options.gracePeriodSeconds, asked < left, let end = Timestamp(rfc3339: text) else {
      return .pending
    }
    let (shift, overflows) = asked.subtractingReportingOverflow(left)
    guard !overflows else { return .pending }
    // The end never moves into the past. A deletion that is still graceful keeps a second, for its kubelet to end it.
    let shortened = end.adding(seconds: shift)
    let period = shortened < now ? min(asked, 1) : asked
    object.set("metadata", "deletionTimestamp", to: .string(max(shortened, now).text))
    object.set("metadata", "deletionGracePeriodSeconds", to: .number(JSONNumber(Int(period))))
    return .period(period)
  }

  /// A namespace stays until its contents are gone, which `spec.finalizers` stands for.
  private static func namespace(
    _ object: JSONValue, _ options: DeleteOptions, _ now: Timestamp
  ) -> DeletionPlan {
    let kind = GroupVersionKind(group: "", version: "v1", kind: "Namespace")
    let holds = !(object.at("spec", "finalizers")?.array?.isEmpty ?? true)
    let finalizers = self.finalizers(object, options, kind)
    guard holds || !finalizers.isEmpty else { return .remove }
    let isMarked = object.at("metadata", "deletionTimestamp")?.string != nil
    var object = object
    set(finalizers, in: &object)
    if !isMarked {
      object.set("metadata", "deletionTimestamp", to: .string(now.text))
      object.set("status", "phase", to: "Terminating")
    }
    return isMarked ? .isGoing : .mark(object)
  }

  private static func markNow(_ object: inout JSONValue, _ now: Timestamp) {
    if object.at("metadata", "deletionTimestamp")?.string == nil {
      object.set("metadata", "deletionTimestamp", to: .string(now.text))
      countGeneration(&object)
    }
    object.set("metadata", "deletionGracePeriodSeconds", to: 0)
  }

  private static func countGeneration(_ object: inout JSONValue) {
    guard let generation = object.at("metadata", "generation")?.int64, generation > 0 else { return }
    object.set("metadata", "generation", to: .number(JSONNumber(Int(generation &+ 1))))
  }

  private static func set(_ finalizers: [String], in object: inout JSONValue) {
    if finalizers.isEmpty {
      object.remove("metadata", "finalizers")
    } else {
      object.set("metadata", "finalizers", to: .array(finalizers.map { .string($0) }))
    }
  }

  /// The object's finalizers, and the one by which the garbage collector is asked for what the options say.
  private static func finalizers(
    _ object: JSONValue, _ options: DeleteOptions, _ kind: GroupVersionKind
  ) -> [String] {
    let present = (object.at("metadata", "finalizers")?.array ?? []).compactMap(\.string)
    var result = present.filter { $0 != orphanFinalizer && $0 != foregroundFinalizer }
    // Events can't be waited for: the collector doesn't look at them.
    if kind.isEvent { return result }
    switch options.propagation {
    case .orphan: result.append(orphanFinalizer)
    case .foreground: result.append(foregroundFinalizer)
    case .background: break
    case nil:
      if let orphans = options.orphansDependents {
        if orphans { result.append(orphanFinalizer) }
      } else if present.contains(orphanFinalizer) {
        result.append(orphanFinalizer)
      } else if present.contains(foregroundFinalizer) {
        result.append(foregroundFinalizer)
      } else if orphansByDefault(kind) {
        result.append(orphanFinalizer)
      }
    }
    return result
  }

  /// Kinds that are older than the garbage collector leave what they own unless told otherwise.
  package static func orphansByDefault(_ kind: GroupVersionKind) -> Bool {
    (kind.group.isEmpty && kind.kind == "ReplicationController")
      || (kind.group == "batch" && kind.kind == "Job")
  }
}

extension GroupVersionKind {
  fileprivate var isNamespace: Bool { group.isEmpty && kind == "Namespace" }
}
