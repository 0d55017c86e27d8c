internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Splits the permission to write a ResourceClaim's status. Allocation and reservation need
/// `resourceclaims/binding`, and the status of a device needs `resourceclaims/driver` for its driver's name.
struct ClaimStatusAuthorization: AdmissionPlugin {
  let authorizer: any Authorizer

  var resources: [GroupResource]? { [.resourceClaims] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.subresource == "status", let claim = object, let stored = request.old else { return }
    let new = claim.value(at: "status")
    let old = QuantitySpelling.align(stored, with: claim, as: request.scope.served.storedAs).value(
      at: "status")
    let verb = request.isPatch ? "patch" : "update"
    var errors: [FieldError] = []

    if new["allocation"] != old["allocation"] || new.array(at: "reservedFor") != old.array(at: "reservedFor")
    {
      var question = request.attributes
      (question.subresource, question.namespace, question.name) = ("binding", "", "")
      if let denial = try await denial(question, [verb]) {
        errors.append(
          .forbidden(
            FieldPath("status").child("allocation"),
            #"changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", "#
              + #"verb="\#(verb)" permission: \#(denial)"#))
      }
    }
    if let allocation = new.optionalValue(at: "allocation") {
      let scopes =
        isOnAllocatedNode(request.user, allocation)
        ? ["associated-node", "arbitrary-node"] : ["arbitrary-node"]
      let verbs = scopes.map { "\($0):\(verb)" }
      for driver in changedDrivers(new, old) {
        var question = request.attributes
        (question.subresource, question.name) = ("driver", driver)
        guard let denial = try await denial(question, verbs) else { continue }
        errors.append(
          .forbidden(
            FieldPath("status").child("devices"),
            #"changing status.devices requires resource="resourceclaims/driver", "#
              + #"verb="[\#(verbs.joined(separator: " "))]" permission: \#(denial)"#))
      }
    }
    if errors.isEmpty { return }
    throw .invalid(kind: request.scope.served.kind.groupKind, name: request.scope.name, errors: errors)
  }

  /// Returns nil if one of the verbs is allowed, and otherwise the message for the first.
  private func denial(_ question: RequestAttributes, _ verbs: [String]) async throws(APIStatus) -> String? {
    var question = question
    for verb in verbs.reversed() {
      question.verb = verb
      if case .allow = try await authorizer.authorize(question) { return nil }
    }
    return APIStatus.forbidden(question, reason: "").message
  }

  /// Validation has limited both lists to the allocated devices.
  private func changedDrivers(_ new: JSONValue, _ old: JSONValue) -> [String] {
    let (after, before) = (new.array(at: "devices"), old.array(at: "devices"))
    let changed = after.filter { !before.contains($0) } + before.filter { !after.contains($0) }
    return changed.map { $0.string(at: "driver") }.sortedUnique()
  }

  /// Whether the user is a service account whose token is bound to the one node that the allocation selects.
  private func isOnAllocatedNode(_ user: UserInfo, _ allocation: JSONValue) -> Bool {
    guard ServiceAccountName(userName: user.name) != nil, let nodes = user.extra[KnownExtra.nodeName],
      nodes.count == 1
    else { return false }
    let term: JSONValue = [
      "matchFields": [["key": "metadata.name", "operator": "In", "values": .strings(nodes)]]
    ]
    return allocation.array(at: "nodeSelector", "nodeSelectorTerms") == [term]
  }
}
