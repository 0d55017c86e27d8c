package import Admission
internal import Catalog
package import KubeAccess
package import KubeObject
internal import KubeSchema
internal import Synchronization

/// The validating and mutating admission policies of a cluster, as a step of admission.
package final class AdmissionPolicies: DynamicAdmission {
  package struct Environment: Sendable {
    let reader: any ObjectReader
    let parameters: any ParameterSource
    let authorizer: any Authorizer
    /// False until the CRDs are synced. Before that, a `paramKind` would seem not to exist.
    let knowsAllKinds: @Sendable () -> Bool

    package init(
      reader: any ObjectReader, parameters: any ParameterSource, authorizer: any Authorizer,
      knowsAllKinds: @escaping @Sendable () -> Bool
    ) {
      self.knowsAllKinds = knowsAllKinds
      self.reader = reader
      self.parameters = parameters
      self.authorizer = authorizer
    }
  }

  private struct Objects {
    var validating = PolicySet<Validations>()
    var mutating = PolicySet<Mutations>()
    var unsynced = Set(PolicyResource.allCases)

    /// Nil until all four resources are synced.
    var inForce: InForce? {
      unsynced.isEmpty ? InForce(validating: validating.bound, mutating: mutating.bound) : nil
    }
  }

  private struct InForce {
    let validating: [PolicySet<Validations>.Bound]
    let mutating: [PolicySet<Mutations>.Bound]
  }

  package let metrics = PolicyMetrics()
  private let environment: Environment
  /// Requests take this lock, so nothing is compiled under it. Each resource has one writer, its informer.
  private let objects = Mutex(Objects())
  private let active = Atomic(true)

  package init(_ environment: Environment) { self.environment = environment }

  package var isActive: Bool { active.load(ordering: .relaxed) }

  /// Takes in an object as it is now. It is nil if it was deleted.
  package func apply(_ resource: PolicyResource, name: String, _ object: JSONValue?) {
    let spec = object?.value(at: "spec")
    switch resource {
    case .validatingPolicies:
      guard objects.withLock({ $0.validating.policies[name] })?.spec != spec else { return }
      let policy = spec.map { AdmissionPolicy<Validations>(name: name, spec: $0) }
      change { $0.validating.setPolicy(name, policy) }
    case .mutatingPolicies:
      guard objects.withLock({ $0.mutating.policies[name] })?.spec != spec else { return }
      let policy = spec.map { AdmissionPolicy<Mutations>(name: name, spec: $0) }
      change { $0.mutating.setPolicy(name, policy) }
    case .validatingBindings:
      let binding = spec.map { PolicyBinding(name: name, spec: $0) }
      bind(name, binding, in: \.validating)
    case .mutatingBindings:
      let binding = spec.map { PolicyBinding(name: name, spec: $0) }
      bind(name, binding, in: \.mutating)
    }
  }

  private func bind<Rules>(
    _ name: String, _ binding: PolicyBinding?, in set: WritableKeyPath<Objects, PolicySet<Rules>>
  ) {
    change { objects in
      let former = objects[keyPath: set].policyNames[name]
      objects[keyPath: set].setBinding(name, binding)
      guard let former, former != binding?.policyName else { return }
      metrics.keep { objects.validating.policyNames[$0] == $1 || objects.mutating.policyNames[$0] == $1 }
    }
  }

  package func markSynced(_ resource: PolicyResource) { change { $0.unsynced.remove(resource) } }

  private func change(_ body: (inout Objects) -> Void) {
    objects.withLock { objects in
      body(&objects)
      guard let new = objects.inForce else { return }
      active.store(!new.validating.isEmpty || !new.mutating.isEmpty, ordering: .relaxed)
    }
  }

  package func mutate(
    _ object: inout JSONValue, _ request: AdmissionRequest, _ reinvocation: inout Reinvocation
  ) async throws(APIStatus) {
    guard request.operation != .delete, let policies = try await policies(for: request)?.mutating,
      !policies.isEmpty
    else { return }
    var run = PolicyRun(request, environment, metrics)
    try await run.mutate(&object, with: policies, &reinvocation)
  }

  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let policies = try await policies(for: request)?.validating, !policies.isEmpty else { return }
    var run = PolicyRun(request, environment, metrics)
    try await run.validate(object, with: policies)
  }

  /// Returns nil for a request that is exempt. A server that has just started waits some seconds for its policies.
  private func policies(for request: AdmissionRequest) async throws(APIStatus) -> InForce? {
    let name = request.scope.served.name
    // A policy that refused reviews could lock everybody out.
    let isReview = name.group == "authentication.k8s.io" || name.group == "authorization.k8s.io"
    if isReview, request.scope.served.custom == nil { return nil }
    if name.group == PolicyResource.group, PolicyResource(rawValue: name.resource) != nil { return nil }
    for _ in 0..<500 {
      if let policies = objects.withLock({ $0.inForce }), environment.knowsAllKinds() { return policies }
      guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { break }
    }
    throw .serviceUnavailable("the admission policies have not been read from the store yet", retryAfter: 1)
  }
}
