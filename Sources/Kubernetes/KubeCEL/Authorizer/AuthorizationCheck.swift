package import CEL
internal import KubeObject

/// A question to the authorizer. An expression that asks one whose decision it has not been given fails with
/// `EvaluationError.needs(check)`; the caller gets the decision, and evaluates again with it.
package struct AuthorizationCheck: Hashable, Sendable {
  /// The service account to ask about. If it is nil, the question is about the user of the request.
  package var serviceAccount: (namespace: String, name: String)?
  package var verb = ""
  /// The path of a question that is not about a resource.
  package var path: String?
  package var group = ""
  package var resource = ""
  package var subresource = ""
  package var namespace = ""
  package var name = ""
  /// These two are as the expression wrote them, and may not parse.
  package var fieldSelector = ""
  package var labelSelector = ""

  package init(
    group: String = "", resource: String = "", subresource: String = "", namespace: String = "",
    name: String = ""
  ) {
    self.group = group
    self.resource = resource
    self.subresource = subresource
    self.namespace = namespace
    self.name = name
  }

  private var key: [ExactText] {
    let subject: [String] = [serviceAccount?.namespace ?? "", serviceAccount?.name ?? "", verb, path ?? ""]
    return (subject + [group, resource, subresource, namespace, name, fieldSelector, labelSelector]).map(
      ExactText.init)
  }

  package static func == (one: Self, other: Self) -> Bool { one.key == other.key }

  package func hash(into hasher: inout Hasher) { hasher.combine(key) }
}

/// The authorizer's response to an `AuthorizationCheck`.
package struct CheckDecision: Sendable {
  package let isAllowed: Bool
  package let reason: String
  package let error: String?

  package init(isAllowed: Bool, reason: String, error: String? = nil) {
    self.isAllowed = isAllowed
    self.reason = reason
    self.error = error
  }
}

/// The types and values of the variables `authorizer` and `authorizer.requestResource`.
package enum AuthorizerVariables {
  package typealias Decisions = [AuthorizationCheck: CheckDecision]

  package static let authorizerType = AuthorizerValue.Stage.authorizer.type
  package static let resourceCheckType = AuthorizerValue.Stage.resource.type

  package static func authorizer(decisions: Decisions) -> CELValue {
    .opaque(AuthorizerValue(stage: .authorizer, check: AuthorizationCheck(), decisions: decisions))
  }

  /// `check` names the resource of the request.
  package static func resourceCheck(_ check: AuthorizationCheck, decisions: Decisions) -> CELValue {
    .opaque(AuthorizerValue(stage: .resource, check: check, decisions: decisions))
  }
}
