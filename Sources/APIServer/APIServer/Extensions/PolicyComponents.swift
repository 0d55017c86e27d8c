internal import Admission
internal import AdmissionPolicies
internal import FlowControl
internal import KubeAccess
internal import KubeObject
internal import MetricTypes
internal import PodSecurity

/// The admission policies, Pod Security and the protection of storage objects.
final class PolicyComponents: ServerExtension {
  private let context: ServerContext
  private let podSecurity: PodSecurityAdmission
  private let policies: AdmissionPolicies
  private let parameterAccess: ParameterAccess
  private let informers: [(resource: PolicyResource, informer: ResourceInformer)]
  private let statuses = PolicyStatusController()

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
    // Compiling expressions must not occupy the global executor, which feeds the watch caches.
    await context.workers.run(for: FlowKey(name: "policy-controller")) { await followAll() }
  }

  private func followAll() async {
    await withDiscardingTaskGroup { group in
      for (resource, informer) in informers { group.addTask { await self.follow(resource, informer) } }
      await statuses.run(context.handlers, logger: context.logger)
    }
  }

  private func follow(_ resource: PolicyResource, _ informer: ResourceInformer) async {
    await informer.run { _, name, object in
      policies.apply(resource, name: name, object)
      if resource == .validatingPolicies, let object { statuses.observe(object) }
    } onSync: {
      policies.markSynced(resource)
    }
  }

  func writeMetrics(into text: inout MetricText) {
    podSecurity.metrics.write(into: &text)
    policies.metrics.write(into: &text)
  }
}
