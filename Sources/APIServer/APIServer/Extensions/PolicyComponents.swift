internal import Admission
internal import AdmissionPolicies
internal import KubeAccess
internal import KubeObject
internal import Metrics
internal import PodSecurity

/// The admission policies, Pod Security and the protection of storage objects.
final class PolicyComponents: ServerExtension {
  private let context: ServerContext
  private let podSecurity: PodSecurityAdmission
  private let policies: AdmissionPolicies
  private let parameterAccess: ParameterAccess
  private let informers: [(resource: PolicyResource, informer: ResourceInformer)]
  /// Upstream does this in the controller manager. That may run too: both skip a generation that has been checked.
  private let typeChecks = PendingObjects(
    PolicyResource.validatingPolicies.name, subresource: "status", isPending: PolicyTypeCheck.isDue)

  /// - podSecurity: that plugin's part of the admission configuration.
  init(_ context: ServerContext, access: AccessComponents, podSecurity: JSONValue?) throws {
    let (reader, authorizer) = (context.reader, access.authorizer)
    self.context = context
    self.podSecurity = PodSecurityAdmission(try PodSecurityConfiguration(podSecurity), reader: reader)
    let environment = AdmissionPolicies.Environment(
      reader: reader, parameters: reader, authorizer: authorizer,
      knowsAllKinds: { [gate = context.gate] in (try? gate.checkKnowsPaths()) != nil })
    policies = AdmissionPolicies(environment)
    parameterAccess = ParameterAccess(source: reader, reader: reader, authorizer: authorizer)
    informers = PolicyResource.allCases.map { ($0, context.informer($0.name)) }
  }

  func install(into extensions: inout AdmissionChain.Extensions) {
    extensions.podSecurity = podSecurity
    extensions.storageProtection = StorageProtection()
    extensions.parameterAccess = parameterAccess
    extensions.mutatingPolicies = policies
    extensions.validatingPolicies = policies
  }

  func run() async {
    await withDiscardingTaskGroup { group in
      for (resource, informer) in informers { group.addTask { await self.follow(resource, informer) } }
      for protected in StorageProtection.Protected.allCases {
        group.addTask { await StorageFinalizers(context: self.context, protected: protected).run() }
      }
      let handlers = context.handlers
      await typeChecks.run(handlers) { PolicyTypeCheck.checked($0, handlers.current.catalog) }
    }
  }

  private func follow(_ resource: PolicyResource, _ informer: ResourceInformer) async {
    await informer.run { _, name, object in
      policies.apply(resource, name: name, object)
      if resource == .validatingPolicies { typeChecks.observe(namespace: "", name: name, object) }
    } onSync: {
      policies.markSynced(resource)
    }
  }

  func writeMetrics(into text: inout MetricText) {
    podSecurity.metrics.write(into: &text)
    policies.metrics.write(into: &text)
  }
}
