internal import Catalog
package import KubeAccess
package import KubeObject
internal import KubeSchema

/// The plugins that are in force, in kube-apiserver's order.
///
/// Those of its standard set that aren't here yet have their places:
/// - PodSecurity: after TaintNodesByCondition.
/// - StorageObjectInUseProtection: after DefaultStorageClass. It sets finalizers, so it must come together
///   with the controllers that remove them.
/// - Mutating policies and webhooks: after PodResize. What they change must go through `validate` of
///   all.
/// - Validating policies and webhooks: before ResourceQuota.
///
/// Objects that would configure what isn't there are refused (`UnsupportedKinds`), or kept with a warning
/// (`Unenforced`).
package struct AdmissionChain: AdmissionSteps {
  /// By what they look at, each list in order.
  private let plugins: [GroupResource: [any AdmissionPlugin]]
  /// Those that look at everything.
  private let general: [any AdmissionPlugin]

  /// - random: a number below the one given; names of volumes are made with it.
  /// - accountPause: how long the service account "default" of a new namespace is waited for, ten times at
  ///   most.
  package init(
    reader: any ObjectReader, quotas: any QuotaStore, authorizer: ClusterAuthorizer,
    random: @escaping @Sendable (Int) -> Int,
    accountPause: Duration = .milliseconds(150),
    tolerationSeconds: DefaultTolerationSeconds = DefaultTolerationSeconds()
  ) {
    let signers = SignerPermission(authorizer: authorizer)
    let all: [any AdmissionPlugin] = [
      UnsupportedKinds(),
      NamespaceLifecycle(reader: reader),
      LimitRanger(reader: reader),
      ServiceAccountAdmission(reader: reader, random: random, pause: accountPause),
      NodeRestriction(reader: reader, authorizer: authorizer),
      TaintNodesByCondition(),
      PodPriority(reader: reader),
      tolerationSeconds,
      DefaultStorageClass(reader: reader),
      ClaimResize(reader: reader),
      RuntimeClassAdmission(reader: reader),
      CertificateApproval(signers: signers),
      CertificateSigning(signers: signers),
      ClusterTrustBundleAttest(signers: signers),
      CertificateSubjectRestriction(),
      DefaultIngressClass(reader: reader),
      PodTopologyLabels(reader: reader),
      PodResize(reader: reader),
      AdminAccess(reader: reader),
      ClaimStatusAuthorization(authorizer: authorizer),
      // Upstream asks this where roles are stored, after all that may change them.
      RoleEscalation(check: EscalationCheck(authorizer: authorizer, reader: reader)),
      // It is last because it writes: a request that is refused must not be charged.
      QuotaAdmission(reader: reader, store: quotas),
    ]
    general = all.filter { $0.resources == nil }
    let known = Set(all.flatMap { $0.resources ?? [] })
    plugins = Dictionary(
      uniqueKeysWithValues: known.map { resource in
        (resource, all.filter { $0.resources?.contains(resource) ?? true })
      })
  }

  package func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    for plugin in plugins[request.scope.resource] ?? general { try await plugin.mutate(&object, request) }
  }

  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    for plugin in plugins[request.scope.resource] ?? general { try await plugin.validate(object, request) }
  }
}
