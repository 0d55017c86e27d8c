package import Catalog
package import KubeAccess
package import KubeObject
internal import KubeSchema

/// An eviction's access to the PodDisruptionBudgets.
package protocol DisruptionBudgets: Sendable {
  /// Returns the latest versions, so that a budget protects its pods as soon as it is created.
  func all(in namespace: String) async throws(APIStatus) -> [JSONValue]
  func registry() throws(APIStatus) -> Registry
}

extension DisruptionBudgets {
  fileprivate func covering(_ pod: JSONValue) async throws(APIStatus) -> [JSONValue] {
    let labels = pod.labels
    return try await all(in: pod.namespace).filter { budget in
      // A missing selector matches no pod, and an empty one matches all.
      guard let spec = budget.at("spec", "selector"), let selector = try? LabelSelector(spec) else {
        return false
      }
      return selector.matches { labels[$0]?.string }
    }
  }

  /// Takes one disruption from the budget, by changing its status.
  fileprivate func take(from name: String, for pod: ObjectScope, options: WriteOptions, now: Timestamp)
    async throws(APIStatus)
  {
    let registry = try registry()
    let scope = ObjectScope(
      registry.codec.served, subresource: "status", namespace: pod.namespace, name: name)
    let call = WriteCall(scope, options: options, user: .server, manager: "tern")
    _ = try await registry.guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard let current else { throw scope.notFound() }
      return try Registry.disrupt(current, pod: pod.name, now: now)
    }
  }
}

extension DeleteOptions {
  /// The writes that lead up to an eviction are the server's own, but they share its fence.
  fileprivate var ofSideEffects: WriteOptions {
    var options = WriteOptions()
    options.fence = fence
    return options
  }
}

extension Registry {
  /// Deletes a pod if its disruption budget allows that (policy/v1 Eviction).
  package func evict(
    _ scope: ObjectScope, _ options: DeleteOptions, user: UserInfo, budgets: any DisruptionBudgets
  ) async throws(APIStatus) {
    var options = options
    let stored = try await read(scope)
    let pod = try codec.decode(stored, key: scope.key)
    if Self.needsNoBudget(pod) {
      try await markEvicted(scope, &options, user)
      _ = try await delete(scope, options, user: user, isAdmitted: true)
      return
    }
    let covering = try await budgets.covering(pod)
    if covering.count > 1 {
      throw .internalError(
        "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.")
    }
    if let budget = covering.first, !Self.isUnhealthyAndFree(pod, budget) {
      let name = budget.at("metadata", "name")?.string ?? ""
      let now = environment.now()
      if options.isDryRun {
        _ = try Self.disrupt(budget, pod: scope.name, now: now)
      } else {
        try await budgets.take(from: name, for: scope, options: options.ofSideEffects, now: now)
      }
    }
    options.uid = options.uid ?? pod.at("metadata", "uid")?.string
    try await markEvicted(scope, &options, user)
    _ = try await delete(scope, options, user: user, isAdmitted: true)
  }

  /// The pod says that it was no failure of its own (KEP-3329): jobs count such failures apart.
  private func markEvicted(
    _ scope: ObjectScope, _ options: inout DeleteOptions, _ user: UserInfo
  ) async throws(APIStatus) {
    guard !options.isDryRun else { return }
    var status = scope
    status.subresource = "status"
    let asked = options
    let now = environment.now().text
    let call = WriteCall(status, options: asked.ofSideEffects, user: .server, manager: "tern")
    let written = try await guaranteedUpdate(call) { (current) async throws(APIStatus) -> JSONValue in
      guard var pod = current else { throw scope.notFound() }
      do throws(DeletionPlan.PreconditionFailure) {
        try DeletionPlan.check(pod, asked)
      } catch {
        throw scope.conflict(error.message)
      }
      let condition: JSONValue = [
        "type": "DisruptionTarget", "status": "True", "lastTransitionTime": .string(now),
        "reason": "EvictionByEvictionAPI", "message": "Eviction API: evicting",
      ]
      Self.set(condition, in: &pod)
      return pod
    }
    // The client's version was right; the mark has made a new one.
    if asked.resourceVersion != nil { options.resourceVersion = try written.object(codec).resourceVersion }
  }

  /// Whether the pod is not running, or is already terminating.
  private static func needsNoBudget(_ pod: JSONValue) -> Bool {
    switch pod.at("status", "phase")?.string {
    case "Succeeded", "Failed", "Pending": true
    default: pod.at("metadata", "deletionTimestamp")?.string != nil
    }
  }

  /// KEP-3017: a pod that isn't ready may go without asking, always or while the budget is met without it.
  private static func isUnhealthyAndFree(_ pod: JSONValue, _ budget: JSONValue) -> Bool {
    if pod.holds("Ready") { return false }
    if budget.at("spec", "unhealthyPodEvictionPolicy")?.string == "AlwaysAllow" { return true }
    let desired = budget.at("status", "desiredHealthy")?.int64 ?? 0
    return desired > 0 && (budget.at("status", "currentHealthy")?.int64 ?? 0) >= desired
  }

  /// Why a budget with this status allows no disruption.
  private static func refusal(_ status: JSONValue) -> String {
    let refusal = "does not allow evicting pods currently"
    let condition = status.array(at: "conditions").first {
      $0.string(at: "type") == "DisruptionAllowed" && $0.string(at: "status") == "False"
    }
    let (reason, message) = (condition?.string(at: "reason") ?? "", condition?.string(at: "message") ?? "")
    // After a failed sync the counts say nothing.
    if reason == "SyncFailed", !message.isEmpty { return "\(refusal) because it failed sync: \(message)" }
    let (desired, current) = (status["desiredHealthy"]?.int64 ?? 0, status["currentHealthy"]?.int64 ?? 0)
    if current <= desired { return "needs \(desired) healthy pods and has \(current) currently" }
    return message.isEmpty ? refusal : "\(refusal) (\(reason)): \(message)"
  }

  static func disrupt(_ budget: JSONValue, pod: String, now: Timestamp) throws(APIStatus) -> JSONValue {
    var budget = budget
    let status = budget["status"] ?? .null
    let name = budget.at("metadata", "name")?.string ?? ""
    if (status["observedGeneration"]?.int64 ?? 0) < (budget.at("metadata", "generation")?.int64 ?? 0) {
      throw .tooManyRequests(
        "Cannot evict pod as it would violate the pod's disruption budget.", retryAfter: 10,
        causes: [
          .init(
            reason: "DisruptionBudget",
            message: "The disruption budget \(name) is still being processed by the server.",
            field: "")
        ])
    }
    let allowed = status["disruptionsAllowed"]?.int64 ?? 0
    guard allowed > 0 else {
      throw .tooManyRequests(
        "Cannot evict pod as it would violate the pod's disruption budget.", retryAfter: 0,
        causes: [
          .init(
            reason: "DisruptionBudget", message: "The disruption budget \(name) \(refusal(status))", field: ""
          )
        ])
    }
    guard (status["disruptedPods"]?.object?.count ?? 0) <= 2000 else {
      throw .forbidden(
        GroupResource(group: "policy", resource: "poddisruptionbudgets"), name,
        "DisruptedPods map too big - too many evictions not confirmed by PDB controller")
    }
    budget.set("status", "disruptionsAllowed", to: .number(JSONNumber(Int(allowed - 1))))
    budget.set("status", "disruptedPods", pod, to: .string(now.text))
    if allowed == 1 { markExhausted(&budget, now) }
    return budget
  }

  private static func markExhausted(_ budget: inout JSONValue, _ now: Timestamp) {
    var condition: JSONValue = [
      "type": "DisruptionAllowed", "status": "False", "lastTransitionTime": .string(now.text),
      "reason": "InsufficientPods", "message": "",
    ]
    condition["observedGeneration"] = budget.at("status", "observedGeneration")
    set(condition, in: &budget)
  }

  /// A condition keeps its place, and its transition time unless its status changes.
  private static func set(_ condition: JSONValue, in object: inout JSONValue) {
    var (condition, conditions) = (condition, object.array(at: "status", "conditions"))
    if let at = conditions.firstIndex(where: { $0["type"] == condition["type"] }) {
      if conditions[at]["status"] == condition["status"], let since = conditions[at]["lastTransitionTime"] {
        condition["lastTransitionTime"] = since
      }
      conditions[at] = condition
    } else {
      conditions.append(condition)
    }
    object.set("status", "conditions", to: .array(conditions))
  }
}
