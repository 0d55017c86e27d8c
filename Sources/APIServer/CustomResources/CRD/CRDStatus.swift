package import KubeObject

/// The conditions of a CustomResourceDefinition: whether its names are free, and whether it is served. Pure:
/// the server says which others there are, and writes what comes out.
package enum CRDStatus {
  /// The definition with `status.acceptedNames`, NamesAccepted and Established brought up to date, as
  /// upstream's naming and establishing controllers do in turn.
  package static func reconciled(_ crd: JSONValue, in group: CRDGroup, now: Timestamp) -> JSONValue {
    var result = crd
    func isFreeResource(_ name: String) -> Bool { group.isFree(.resource(ExactText(name)), for: crd.name) }
    func isFreeKind(_ name: String) -> Bool { group.isFree(.kind(ExactText(name)), for: crd.name) }
    let wanted = crd.value(at: "spec", "names")
    var names = crd.object(at: "status", "acceptedNames")
    var problem: (reason: String, message: String)?
    func decide(_ field: String, _ reason: String, _ isFree: (String) -> Bool) {
      let name = wanted.string(at: field)
      guard names[field]?.string != name else { return }
      if isFree(name) {
        names[field] = .string(name)
      } else {
        problem = (reason, "\"\(name)\" is already in use")
      }
    }
    decide("plural", "PluralConflict", isFreeResource)
    decide("singular", "SingularConflict", isFreeResource)
    let own = crd.strings(at: "status", "acceptedNames", "shortNames")
    let taken = wanted.strings(at: "shortNames").filter {
      !own.contains($0) && !isFreeResource($0)
    }
    if taken.isEmpty {
      names["shortNames"] = wanted.optionalValue(at: "shortNames")
    } else {
      let all = taken.map { "\"\($0)\" is already in use" }
      problem = ("ShortNamesConflict", all.count == 1 ? all[0] : "[\(all.joined(separator: ", "))]")
    }
    decide("kind", "KindConflict", isFreeKind)
    decide("listKind", "ListKindConflict", isFreeKind)
    names["categories"] = wanted.optionalValue(at: "categories")
    result.set("status", "acceptedNames", to: .object(names))
    var conditions = crd.array(at: "status", "conditions")
    if let problem {
      set("NamesAccepted", false, problem.reason, problem.message, in: &conditions, now)
    } else {
      set("NamesAccepted", true, "NoConflicts", "no conflicts found", in: &conditions, now)
    }
    let established =
      conditions.first { $0.string(at: "type") == "Established" }?.string(at: "status") == "True"
    if !established {
      if problem == nil {
        set(
          "Established", true, "InitialNamesAccepted", "the initial names have been accepted",
          in: &conditions, now)
      } else {
        set("Established", false, "NotAccepted", "not all names are accepted", in: &conditions, now)
      }
    }
    noteApproval(of: crd, in: &conditions, now)
    result.set("status", "conditions", to: .array(conditions))
    return result
  }

  private static func noteApproval(
    of crd: JSONValue, in conditions: inout [JSONValue], _ now: Timestamp
  ) {
    guard CRDApproval.isProtected(crd.string(at: "spec", "group")) else { return }
    let (state, message) = CRDApproval.state(of: crd)
    let reason =
      switch state {
      case .missing: "MissingAnnotation"
      case .bypassed: "UnapprovedAnnotation"
      case .approved: "ApprovedAnnotation"
      case .invalid: "InvalidAnnotation"
      }
    set("KubernetesAPIApprovalPolicyConformant", state == .approved, reason, message, in: &conditions, now)
  }

  /// What keeps a definition that is deleted until the last of its objects is gone.
  package static let cleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io"

  /// The definition as its deletion begins: with the finalizer, and closed for new objects.
  package static func terminating(_ crd: JSONValue, now: Timestamp) -> JSONValue {
    var result = crd
    var finalizers = crd.array(at: "metadata", "finalizers")
    if !finalizers.contains(.string(cleanupFinalizer)) { finalizers.append(.string(cleanupFinalizer)) }
    result.set("metadata", "finalizers", to: .array(finalizers))
    var conditions = crd.array(at: "status", "conditions")
    set(
      "Terminating", true, "InstanceDeletionPending",
      "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
      in: &conditions, now)
    result.set("status", "conditions", to: .array(conditions))
    return result
  }

  /// Sets a condition, with a new transition time only when its status changes.
  package static func set(
    _ type: String, _ isTrue: Bool, _ reason: String, _ message: String, in conditions: inout [JSONValue],
    _ now: Timestamp
  ) {
    let status = isTrue ? "True" : "False"
    let index = conditions.firstIndex { $0.string(at: "type") == type }
    let former = index.map { conditions[$0] }
    let moment =
      former?.string(at: "status") == status ? former?.optionalValue(at: "lastTransitionTime") : nil
    var condition: JSONValue = [
      "type": .string(type), "status": .string(status), "lastTransitionTime": moment ?? .string(now.text),
      "reason": .string(reason), "message": .string(message),
    ]
    if let generation = former?.optionalValue(at: "observedGeneration") {
      condition["observedGeneration"] = generation
    }
    if let index { conditions[index] = condition } else { conditions.append(condition) }
  }
}
