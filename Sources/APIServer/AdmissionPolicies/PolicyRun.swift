internal import Admission
internal import AdmissionExpressions
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// One evaluation of a policy: for one of its bindings, and with one of that binding's parameters.
struct Invocation<Rules: PolicyRules>: Sendable {
  let policy: AdmissionPolicy<Rules>
  let binding: PolicyBinding
  let version: AdmissionVersion
  let params: JSONValue?

  func denial(_ message: String, reason: String = "Invalid") -> Denial {
    Denial(policy: policy.name, binding: binding.name, message: message, reason: reason)
  }
}

/// Why a policy refuses a request.
struct Denial: Error {
  let policy: String
  let binding: String?
  let message: String
  /// The reason of the response. It is nil if the policy or the binding is misconfigured.
  let reason: String?
}

/// The policies' view of one request.
struct PolicyRun {
  let request: AdmissionRequest
  let authorizer: any Authorizer
  let metrics: PolicyMetrics
  private let parameters: any ParameterSource
  private var namespace: RequestNamespace

  init(_ request: AdmissionRequest, _ environment: AdmissionPolicies.Environment, _ metrics: PolicyMetrics) {
    self.request = request
    self.metrics = metrics
    authorizer = environment.authorizer
    parameters = environment.parameters
    namespace = RequestNamespace(reader: environment.reader)
  }

  /// Returns the evaluations that the request needs, in order, with the configuration errors that deny it.
  mutating func select<Rules>(
    from policies: [PolicySet<Rules>.Bound], _ object: JSONValue?
  ) async -> [Result<Invocation<Rules>, Denial>] {
    var selected: [Result<Invocation<Rules>, Denial>] = []
    for bound in policies where bound.policy.constraints.matchRules(request) != nil {
      let policy = bound.policy
      func misconfigured(_ binding: PolicyBinding?, _ problem: String) {
        guard !policy.ignoresFailures else { return }
        let message = "failed to configure \(binding == nil ? "policy" : "binding"): \(problem)"
        selected.append(
          .failure(Denial(policy: policy.name, binding: binding?.name, message: message, reason: nil)))
      }
      let version: AdmissionVersion?
      do { version = try await policy.constraints.match(object, request, &namespace) } catch {
        misconfigured(nil, error.message)
        continue
      }
      guard let version else { continue }
      let served = policy.paramKind.flatMap(parameters.resource)
      if let kind = policy.paramKind, served == nil {
        let name = "\(kind.group)/\(kind.version), Kind=\(kind.kind)"
        misconfigured(nil, "failed to find resource referenced by paramKind: '\(name)'")
        continue
      }
      for binding in bound.bindings {
        do {
          for params in try await parameters(of: binding, served, object) {
            selected.append(
              .success(Invocation(policy: policy, binding: binding, version: version, params: params)))
          }
        } catch {
          misconfigured(binding, error.message)
        }
      }
    }
    return selected
  }

  /// Returns nothing if the binding does not match, and one nil if it has no parameters.
  private mutating func parameters(
    of binding: PolicyBinding, _ served: ServedResource?, _ object: JSONValue?
  ) async throws(ParameterReference.Failure) -> [JSONValue?] {
    do throws(APIStatus) {
      if let match = binding.match, try await match.match(object, request, &namespace) == nil { return [] }
    } catch {
      throw ParameterReference.Failure(message: error.message)
    }
    guard let served, let reference = binding.paramRef else { return [nil] }
    return try await reference.resolve(served, requestNamespace: request.namespace, from: parameters)
  }

  /// Returns the variables of the invocation's expressions, in the version that its policy matched.
  mutating func inputs<Rules>(
    of invocation: Invocation<Rules>, _ object: JSONValue?
  ) async throws(APIStatus) -> ExpressionInputs {
    try RequestWork.checkNotEnded()
    let (request, version) = (request, invocation.version)
    var inputs = ExpressionInputs(
      object: nil, oldObject: nil, attributes: request.attributes, request: { request.review(in: version) })
    if let object { inputs.object = try await request.convert(object, to: version) }
    if let old = request.old { inputs.oldObject = try await request.convert(old, to: version) }
    inputs.params = invocation.params
    if invocation.policy.usesNamespace, !request.scope.namespace.isEmpty {
      inputs.namespace = try await namespace.object(request)
    }
    return inputs
  }
}
