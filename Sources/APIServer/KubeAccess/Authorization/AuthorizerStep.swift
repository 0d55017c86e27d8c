internal import MetricTypes

/// The types of authorizers, by their names in `--authorization-mode`.
package enum AuthorizationMode: String, Sendable, CaseIterable {
  case node = "Node"
  case rbac = "RBAC"
  case webhook = "Webhook"
  case alwaysAllow = "AlwaysAllow"
  case alwaysDeny = "AlwaysDeny"
}

/// A decision, and the failure that led to it.
///
/// Invariant: a verdict that allows has no error.
package struct AuthorizationVerdict: Sendable, Equatable {
  package let decision: Decision
  package let error: String?

  package init(_ decision: Decision, error: String? = nil) {
    if case .allow = decision { precondition(error == nil, "a failure must not allow a request") }
    self.decision = decision
    self.error = error
  }
}

/// An authorizer outside this process.
package protocol ExternalAuthorizer: Sendable {
  func verdict(on attributes: RequestAttributes) async -> AuthorizationVerdict
}

/// One authorizer in the chain of a `ClusterAuthorizer`.
package struct AuthorizerStep: Sendable {
  let mode: AuthorizationMode
  let name: String
  let webhook: (any ExternalAuthorizer)?
  private(set) var allowed = Counter()
  private(set) var denied = Counter()

  package init(_ mode: AuthorizationMode) {
    self.mode = mode
    name = mode.rawValue.lowercased()
    webhook = nil
  }

  package init(name: String, webhook: any ExternalAuthorizer) {
    mode = .webhook
    self.name = name
    self.webhook = webhook
  }

  /// Returns this step with the counters of its predecessor, so that they survive a reload.
  func continuing(_ previous: [AuthorizerStep]) -> AuthorizerStep {
    guard let old = previous.first(where: { $0.mode == mode && $0.name == name }) else { return self }
    var step = self
    (step.allowed, step.denied) = (old.allowed, old.denied)
    return step
  }

  /// Counts the decision, and returns whether it ends the chain.
  func isDecided(by decision: Decision) -> Bool {
    switch decision {
    case .allow: allowed.add()
    case .deny: denied.add()
    case .noOpinion: return false
    }
    return true
  }
}
