internal import Admission
internal import Bytes
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import ServiceAllocation

/// The API server without its HTTP layer: the real registry, admission chain, authorizer and service allocator over
/// a store in memory. Each call returns when its request is done.
///
/// It is stricter than the real one in one point: a field that the kind does not have is an error, not a warning.
final class MemoryAPIServer {
  static let serviceRange = "10.96.0.0/16"

  let store = MemoryStore()
  let authorizer = ClusterAuthorizer()
  let surroundings: Surroundings
  let executor = InlineExecutor()
  let fenceRevisions = FenceRevisions()
  /// That of the request that is being served.
  var fence: WriteFence?
  private let nodeAddresses: NodeAddresses
  private let environment: RegistryEnvironment
  private let allocator: StoredServiceAllocator
  private var registries: [GroupVersionResource: Registry] = [:]

  init(_ surroundings: Surroundings) {
    self.surroundings = surroundings
    let random: @Sendable (Int) -> Int = { surroundings.random.below($0) }
    var environment = RegistryEnvironment(
      now: { surroundings.now }, makeUID: { surroundings.makeUID() }, random: random, admission: NoAdmission()
    )
    environment.tracksManagedFields = false
    let quotas = BuiltInResources.resource(GroupResource(group: "", resource: "resourcequotas"))!
    let extensions = AdmissionChain.Extensions()
    nodeAddresses = extensions.nodes
    nodeAddresses.markSynced()
    environment.admission = AdmissionChain(
      reader: StoreReader(store: store),
      quotas: QuotaRegistry(quotas, Registry(quotas, storage: store, environment: environment)),
      authorizer: authorizer,
      random: random, accountPause: .zero, extensions: extensions)
    self.environment = environment
    var allocation = AllocationEnvironment(
      now: environment.now, makeUID: environment.makeUID, random: { surroundings.random.next() })
    allocation.executor = executor
    allocator = StoredServiceAllocator(
      store, prefix: "/registry", ranges: [AddressRange(Self.serviceRange)].compactMap { $0 },
      environment: allocation)
    // The policy is in force without being stored, which would take longer than most tests.
    for (resource, object) in BuiltInResources.policy {
      authorizer.apply(resource, namespace: object.namespace, name: object.name, object: object)
    }
  }

  func registry(_ served: ServedResource) -> Registry {
    if let known = registries[served.name] { return known }
    let isService = served.groupResource == GroupResource(group: "", resource: "services")
    let registry = Registry(
      served, storage: store, environment: environment, allocator: isService ? allocator : nil)
    registries[served.name] = registry
    return registry
  }

  /// Returns the writes since the last call, after telling the authorizer and admission of them.
  func takeChanges() -> [MemoryStore.Change] {
    let changes = store.takeChanges()
    for change in changes where Self.authorizationInputs.contains(change.served.groupResource) {
      guard let object = (change.new ?? change.old)?.json else { continue }
      authorizer.apply(
        change.served.groupResource, namespace: object.namespace, name: object.name, object: change.new?.json)
    }
    for change in changes where change.served.groupResource == GroupResource(group: "", resource: "nodes") {
      let node = change.new?.json
      if let name = (node ?? change.old?.json)?.name { nodeAddresses.update(name, node) }
    }
    return changes
  }

  private static let authorizationInputs = Set(ClusterAuthorizer.resources)

  /// Returns the refusal if the user may not do this.
  func denial(
    of verb: String, on scope: ObjectScope, fields: FieldSelector = .everything, to user: UserInfo
  ) -> APIStatus? {
    let resource = scope.served.name
    // A request for a namespace counts as one within it.
    let isNamespace = resource.group.isEmpty && resource.resource == "namespaces"
    let attributes = RequestAttributes(
      user: user, verb: verb, group: resource.group, version: resource.version, resource: resource.resource,
      subresource: scope.subresource, namespace: isNamespace ? scope.name : scope.namespace,
      name: scope.name.isEmpty ? fields.required("metadata.name") ?? "" : scope.name, fieldSelector: fields)
    if case .allow = authorizer.decide(attributes) { return nil }
    return .forbidden(attributes, reason: "")
  }
}
