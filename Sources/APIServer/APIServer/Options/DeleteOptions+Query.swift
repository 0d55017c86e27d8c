internal import HTTP
internal import KubeObject
internal import KubeSchema
internal import Registry

extension DeleteOptions {
  /// Of a body that was read, or of nothing; the query stands in where there is no body. Throws 422.
  init(body: JSONValue?, of call: APICall) throws(APIStatus) {
    self.init()
    fence = call.fence
    let query = call.query
    var propagation: String?
    var dryRun: [String]
    if let body {
      gracePeriodSeconds = body["gracePeriodSeconds"]?.int64
      propagation = body["propagationPolicy"]?.string
      orphansDependents = body["orphanDependents"]?.bool
      uid = body.at("preconditions", "uid")?.string
      resourceVersion = body.at("preconditions", "resourceVersion")?.string
      dryRun = (body["dryRun"]?.array ?? []).compactMap(\.string)
      ignoresUnreadable = body["ignoreStoreReadErrorWithClusterBreakingPotential"]?.bool ?? false
    } else {
      gracePeriodSeconds = try ListOptions.integer(query, "gracePeriodSeconds").map(Int64.init)
      propagation = query["propagationPolicy"]
      orphansDependents = try ListOptions.boolean(query, "orphanDependents")
      dryRun = query.all("dryRun").filter { !$0.isEmpty }
      ignoresUnreadable =
        try ListOptions.boolean(query, "ignoreStoreReadErrorWithClusterBreakingPotential") ?? false
    }
    // As upstream: only zero forces.
    gracePeriodSeconds = gracePeriodSeconds.map { $0 < 0 ? 1 : $0 }
    isDryRun = !dryRun.isEmpty
    var errors: [FieldError] = []
    if let text = propagation, !text.isEmpty {
      self.propagation = Propagation(rawValue: text)
      if self.propagation == nil {
        errors.append(
          .notSupported(
            FieldPath("propagationPolicy"), .string(text), ["Foreground", "Background", "Orphan", "nil"]))
      }
    }
    if orphansDependents != nil, propagation != nil {
      errors.append(
        .invalid(
          FieldPath("propagationPolicy"), .string(propagation ?? ""),
          "orphanDependents and deletionPropagation cannot be both set"))
    }
    for (index, value) in dryRun.enumerated() where value != "All" {
      errors.append(.notSupported(FieldPath("dryRun").index(index), .string(value), ["All"]))
    }
    guard errors.isEmpty else {
      throw .invalid(kind: GroupKind(group: "meta.k8s.io", kind: "DeleteOptions"), name: "", errors: errors)
    }
  }
}
