internal import CEL
internal import KubeObject

/// A question to the authorizer that an expression is putting together, as in `authorizer.group('').resource('pods')`.
struct AuthorizerValue: OpaqueValue {
  enum Stage: String {
    case authorizer = "kubernetes.authorization.Authorizer"
    case path = "kubernetes.authorization.PathCheck"
    case group = "kubernetes.authorization.GroupCheck"
    case resource = "kubernetes.authorization.ResourceCheck"

    var type: CELType { .object(ObjectType(rawValue)) }
  }

  var stage: Stage
  var check: AuthorizationCheck
  let decisions: AuthorizerVariables.Decisions

  var typeName: String { stage.rawValue }

  func equals(_ other: CELValue) throws(EvaluationError) -> Bool { throw .noSuchOverload }

  static let functions: [Function] = [
    .member(
      "serviceAccount", [Stage.authorizer.type, .string, .string], Stage.authorizer.type, serviceAccount),
    step("path", from: .authorizer, to: .path, isRequired: true) { $0.path = $1 },
    step("group", from: .authorizer, to: .group) { $0.group = $1 },
    step("resource", from: .group, isRequired: true) { $0.resource = $1 },
    step("subresource") { $0.subresource = $1 },
    step("namespace") { $0.namespace = $1 },
    step("name") { $0.name = $1 },
    step("fieldSelector", cost: selectorCost) { $0.fieldSelector = $1 },
    step("labelSelector", cost: selectorCost) { $0.labelSelector = $1 },
    // The cost allows two checks in an expression.
    .member("check", [Stage.path.type, .string], Decision.type, cost: { _, _ in 350_000 }, decide),
    .member("check", [Stage.resource.type, .string], Decision.type, decide),
    Decision.property("allowed", .bool) { .bool($0.decision.isAllowed) },
    Decision.property("reason", .string) { .string($0.decision.reason) },
    Decision.property("errored", .bool) { .bool($0.decision.error != nil) },
    Decision.property("error", .string) { .string($0.decision.error ?? "") },
  ]

  private struct Decision: LibraryValue {
    static let type = CELType.object(ObjectType("kubernetes.authorization.Decision"))

    let decision: CheckDecision

    func equals(_ other: CELValue) throws(EvaluationError) -> Bool { throw .noSuchOverload }
  }

  /// Every two characters may be a requirement, which costs as much as a list and an object.
  private static let selectorCost: Overload.Cost = { call, _ in
    let length = call[1].costSize
    return 10 + Overload.traversalCost(length) + 50 * ((length + 1) / 2)
  }

  private static func step(
    _ name: String, from: Stage = .resource, to: Stage = .resource, isRequired: Bool = false,
    cost: Overload.Cost? = nil, _ set: @escaping @Sendable (inout AuthorizationCheck, String) -> Void
  ) -> Function {
    .member(name, [from.type, .string], to.type, cost: cost) { call throws(EvaluationError) in
      var value = try call.opaque(0, as: Self.self)
      let text = try call.string(1)
      if isRequired, text.unicodeScalars.allSatisfy(\.properties.isWhitespace) {
        throw .failed("\(name) must not be empty")
      }
      set(&value.check, text)
      value.stage = to
      return .opaque(value)
    }
  }

  private static func serviceAccount(_ call: Arguments) throws(EvaluationError) -> CELValue {
    var value = try call.opaque(0, as: Self.self)
    let (namespace, name) = (try call.string(1), try call.string(2))
    guard NameRules.dnsSubdomain(name).isEmpty else { throw .failed("Invalid service account name") }
    guard NameRules.dnsLabel(namespace).isEmpty else { throw .failed("Invalid service account namespace") }
    value.check.serviceAccount = (namespace, name)
    return .opaque(value)
  }

  private static func decide(_ call: Arguments) throws(EvaluationError) -> CELValue {
    var value = try call.opaque(0, as: Self.self)
    value.check.verb = try call.string(1)
    guard let decision = value.decisions[value.check] else { throw .needs(value.check) }
    return .opaque(Decision(decision: decision))
  }
}
