package import KubeObject
package import KubeSchema
package import MetricTypes
internal import Sharding

/// A cluster's authorizers in their order. Members of `system:masters` may do everything. For all others the
/// first authorizer that allows or denies decides.
package final class ClusterAuthorizer: Authorizer {
  /// The objects that `apply` must be given: each one at start, and then each change.
  package static let resources = RBACAuthorizer.resources + NodeAuthorizer.resources

  /// Probes must succeed before any role is known, and while a webhook is down.
  private static let openPaths: Set<String> = ["/healthz", "/livez", "/readyz"]

  package let nodes = NodeAuthorizer()
  package let roles = RBACAuthorizer()
  private let chain: Published<[AuthorizerStep]>

  package init(modes: [AuthorizationMode] = [.node, .rbac]) {
    chain = Published(modes.map(AuthorizerStep.init))
  }

  var steps: [AuthorizerStep] { chain.current }

  /// A request that is being authorized finishes with the previous steps.
  package func replace(steps: [AuthorizerStep]) {
    chain.update { old in old = steps.map { $0.continuing(old) } }
  }

  /// Takes in an object as it is now; nil: it is deleted.
  package func apply(_ resource: GroupResource, namespace: String, name: String, object: JSONValue?) {
    if resource.group == "rbac.authorization.k8s.io" {
      roles.apply(resource, namespace: namespace, name: name, object: object)
    } else {
      nodes.apply(resource, namespace: namespace, name: name, object: object)
    }
  }

  /// Throws 500 if the request is not allowed and a webhook has failed, which might have allowed it.
  package func authorize(_ attributes: RequestAttributes) async throws(APIStatus) -> Decision {
    let verdict = await verdict(on: attributes)
    if let error = verdict.error { throw .internalError(error) }
    return verdict.decision
  }

  func verdict(on attributes: RequestAttributes) async -> AuthorizationVerdict {
    if Self.isAlwaysAllowed(attributes) { return AuthorizationVerdict(.allow("")) }
    var undecided = Undecided()
    for step in steps {
      let verdict =
        if let webhook = step.webhook { await webhook.verdict(on: attributes) } else {
          AuthorizationVerdict(decide(attributes, in: step.mode))
        }
      if step.isDecided(by: verdict.decision) { return verdict }
      undecided.add(verdict)
    }
    return undecided.verdict
  }

  /// The same decision without suspending, for simulated servers. A webhook cannot be asked here, and so denies.
  package func decide(_ attributes: RequestAttributes) -> Decision {
    if Self.isAlwaysAllowed(attributes) { return .allow("") }
    var undecided = Undecided()
    for step in steps {
      let decision = decide(attributes, in: step.mode)
      if step.isDecided(by: decision) { return decision }
      undecided.add(AuthorizationVerdict(decision))
    }
    return undecided.verdict.decision
  }

  package func writeMetrics(into text: inout MetricText) {
    let name = "apiserver_authorization_decisions_total"
    text.family(name, .counter, "Requests that an authorizer allowed or denied.")
    for step in steps {
      for (decision, count) in [("allowed", step.allowed.current), ("denied", step.denied.current)]
      where count > 0 {
        let labels = "decision=\"\(decision)\",name=\"\(MetricText.escaped(step.name))\""
        text.sample(name, labels + ",type=\"\(step.mode.rawValue)\"", Double(count))
      }
    }
  }

  private static func isAlwaysAllowed(_ attributes: RequestAttributes) -> Bool {
    attributes.user.isMember(of: KnownGroup.masters)
      || !attributes.isResource && openPaths.contains(attributes.path)
  }

  private func decide(_ attributes: RequestAttributes, in mode: AuthorizationMode) -> Decision {
    switch mode {
    case .node: nodes.decide(attributes)
    case .rbac: roles.decide(attributes)
    case .alwaysAllow: .allow("")
    // Despite its name it leaves the decision to later authorizers, as in kube-apiserver.
    case .alwaysDeny: .noOpinion("Everything is forbidden.")
    case .webhook: .deny("the authorization webhook cannot be called")
    }
  }

  /// The reasons and errors of the authorizers that had no opinion.
  private struct Undecided {
    private var reasons: [String] = []
    private var errors: [String] = []

    mutating func add(_ verdict: AuthorizationVerdict) {
      if case .noOpinion(let reason) = verdict.decision, !reason.isEmpty { reasons.append(reason) }
      if let error = verdict.error { errors.append(error) }
    }

    var verdict: AuthorizationVerdict {
      AuthorizationVerdict(
        .noOpinion(reasons.joined(separator: "\n")), error: errors.isEmpty ? nil : aggregated(errors))
    }
  }
}
