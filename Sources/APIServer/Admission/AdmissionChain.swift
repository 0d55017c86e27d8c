package import Catalog
package import KubeAccess
package import KubeObject
package import KubeSchema

/// The plugins that are in force, in kube-apiserver's order: the compiled-in ones, then policies, then webhooks,
/// and last the quota.
package struct AdmissionChain: AdmissionSteps {
  /// The plugins that higher modules implement, and the choice of plugins.
  package struct Extensions: Sendable {
    package var podSecurity: (any AdmissionPlugin)?
    package var storageProtection: (any AdmissionPlugin)?
    /// Checks that the author of a policy or binding may read its parameters. It cannot be disabled.
    package var parameterAccess: (any AdmissionPlugin)?
    package var mutatingPolicies: (any DynamicAdmission)?
    package var mutatingWebhooks: (any DynamicAdmission)?
    package var validatingPolicies: (any DynamicAdmission)?
    package var validatingWebhooks: (any DynamicAdmission)?
    /// Unless the server feeds it, NodeRestriction reads all Nodes for each new address.
    package var nodes = NodeAddresses()
    package var disabled: Set<AdmissionPluginName> = [.alwaysPullImages, .denyServiceExternalIPs]
    package var endpoint: ControlPlaneEndpoint?
    package var equivalents: @Sendable (ServedResource) -> [ServedResource] = { _ in [] }
    package var catchUp: @Sendable (GroupResource, Int64) async -> Void = { _, _ in }

    package init() {}
  }

  /// The plugins that look at a resource, in order.
  private let plugins: [GroupResource: [any AdmissionPlugin]]
  /// The plugins that look at every resource.
  private let general: [any AdmissionPlugin]
  private let mutators: [any DynamicAdmission]
  private let validators: [any DynamicAdmission]
  private let extensions: Extensions
  private let escalation: RoleEscalation
  private let quota: QuotaAdmission?

  /// - random: a number below the one given; names of volumes are made with it.
  /// - accountPause: how long the service account "default" of a new namespace is waited for, ten times at
  ///   most.
  package init(
    reader: any ObjectReader, quotas: any QuotaStore, authorizer: ClusterAuthorizer,
    random: @escaping @Sendable (Int) -> Int,
    accountPause: Duration = .milliseconds(150),
    tolerationSeconds: DefaultTolerationSeconds = DefaultTolerationSeconds(),
    extensions: Extensions = Extensions()
  ) {
    func enabled<Plugin>(_ named: [(AdmissionPluginName, Plugin?)]) -> [Plugin] {
      named.compactMap { extensions.disabled.contains($0.0) ? nil : $0.1 }
    }
    let signers = SignerPermission(authorizer: authorizer)
    let named: [(AdmissionPluginName, (any AdmissionPlugin)?)] = [
      (.namespaceLifecycle, NamespaceLifecycle(reader: reader)),
      (.limitRanger, LimitRanger(reader: reader)),
      (.serviceAccount, ServiceAccountAdmission(reader: reader, random: random, pause: accountPause)),
      (.nodeRestriction, NodeRestriction(reader: reader, authorizer: authorizer, nodes: extensions.nodes)),
      (.taintNodesByCondition, TaintNodesByCondition()),
      (.alwaysPullImages, AlwaysPullImages()),
      (.podSecurity, extensions.podSecurity),
      (.priority, PodPriority(reader: reader)),
      (.defaultTolerationSeconds, tolerationSeconds),
      (.defaultStorageClass, DefaultStorageClass(reader: reader)),
      (.storageObjectInUseProtection, extensions.storageProtection),
      (.persistentVolumeClaimResize, ClaimResize(reader: reader)),
      (.runtimeClass, RuntimeClassAdmission(reader: reader)),
      (.certificateApproval, CertificateApproval(signers: signers)),
      (.certificateSigning, CertificateSigning(signers: signers)),
      (.clusterTrustBundleAttest, ClusterTrustBundleAttest(signers: signers)),
      (.certificateSubjectRestriction, CertificateSubjectRestriction()),
      (.defaultIngressClass, DefaultIngressClass(reader: reader)),
      (.denyServiceExternalIPs, DenyServiceExternalIPs()),
      (.podTopologyLabels, PodTopologyLabels(reader: reader)),
      (.podResizeValidator, PodResize(reader: reader)),
    ]
    // Upstream makes these checks in its strategies, or not at all, so they cannot be disabled.
    let fixed: [(any AdmissionPlugin)?] = [
      AdminAccess(reader: reader), ClaimStatusAuthorization(authorizer: authorizer),
      extensions.parameterAccess, UnenforcedPolicyWarning(reader: reader, nodes: extensions.nodes),
      KubernetesServiceAccess(authorizer: authorizer), PodCertificateSigning(signers: signers),
      ControlPlaneAddresses(reader: reader, endpoint: extensions.endpoint),
      PodEncryptionAccess(authorizer: authorizer),
    ]
    let all = enabled(named) + fixed.compactMap { $0 }
    general = all.filter { $0.resources == nil }
    let known = Set(all.flatMap { $0.resources ?? [] })
    plugins = Dictionary(
      uniqueKeysWithValues: known.map { resource in
        (resource, all.filter { $0.resources?.contains(resource) ?? true })
      })
    self.extensions = extensions
    mutators = enabled([
      (.mutatingAdmissionPolicy, extensions.mutatingPolicies),
      (.mutatingAdmissionWebhook, extensions.mutatingWebhooks),
    ])
    validators = enabled([
      (.validatingAdmissionPolicy, extensions.validatingPolicies),
      (.validatingAdmissionWebhook, extensions.validatingWebhooks),
    ])
    escalation = RoleEscalation(rules: EscalationCheck(authorizer: authorizer, reader: reader))
    quota =
      extensions.disabled.contains(.resourceQuota)
      ? nil : QuotaAdmission(reader: reader, store: quotas, authorizer: authorizer)
  }

  package func equivalents(of served: ServedResource) -> [ServedResource] { extensions.equivalents(served) }

  package func catchUp(with resource: GroupResource, at revision: Int64) async {
    await extensions.catchUp(resource, revision)
  }

  package func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    let isWrite = request.operation == .create || request.operation == .update
    let compiledIn = isWrite ? plugins[request.scope.resource] ?? general : []
    for plugin in compiledIn { try await plugin.mutate(&object, request) }
    if mutators.contains(where: { $0.isActive }), request.isAdmittedDynamically {
      try await mutateDynamically(&object, request, reinvoking: compiledIn)
    }
    // It judges the final rules, but before they are validated, as upstream does.
    if isWrite, RoleEscalation.applies(to: request) { try await escalation.check(object, request) }
  }

  private func mutateDynamically(
    _ object: inout JSONValue, _ request: AdmissionRequest, reinvoking compiledIn: [any AdmissionPlugin]
  ) async throws(APIStatus) {
    var ran: [(mutator: any DynamicAdmission, reinvocation: Reinvocation, output: JSONValue)] = []
    for mutator in mutators where mutator.isActive {
      var reinvocation = Reinvocation()
      try await mutator.mutate(&object, request, &reinvocation)
      ran.append((mutator, reinvocation, object))
    }
    guard ran.contains(where: { $0.reinvocation.hasChanged }) else { return }
    for plugin in compiledIn { try await plugin.mutate(&object, request) }
    for var first in ran {
      first.reinvocation.beginSecondRound(isChanged: object != first.output)
      try await first.mutator.mutate(&object, request, &first.reinvocation)
    }
  }

  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    if request.operation != .connect {
      for plugin in plugins[request.scope.resource] ?? general { try await plugin.validate(object, request) }
    }
    for validator in validators where validator.isActive && request.isAdmittedDynamically {
      try await validator.validate(object, request)
    }
    guard let object, QuotaAdmission.canIncreaseUsage(object, request) else { return }
    // It is last because it writes: a request that is refused must not be charged.
    try await quota?.validate(object, request)
  }
}
