package import Catalog
internal import CustomResources
internal import KubeAccess
package import KubeObject
internal import KubePatch
package import KubeSchema
package import KubeStorage
package import ServiceAllocation
internal import ValidationCore

/// The verbs of one resource. It keeps no objects: each request reads what it needs, and each write is a
/// compare-and-swap on the revision that was read. So API servers need no lock between them.
///
/// One attempt to create or update an object has these stages:
///
/// | Stage   | What happens | What follows |
/// |---------|--------------|--------------|
/// | Read    | An update takes the object from the watch cache, or else from the store | Prepare |
/// | Prepare | The change, admission, allocation, validation and encoding | Commit, or an error |
/// | Commit  | One transaction, unless it is a dry run or nothing has changed | The response, or a conflict |
///
/// For example, a patch finds revision 7 of a pod in the cache, while the store has revision 9. Its transaction fails
/// and returns revision 9. The patch is prepared again from that and commits, so its client sees no conflict. A PUT
/// that names revision 7 gets 409 in its second attempt. For deletions, see `DeletionPlan`.
///
/// Invariants, asserted before each commit:
/// - a dry run never writes;
/// - an update removes an object, or finds it unchanged, only at the revision that it has read.
package final class Registry: Sendable {
  package let codec: ObjectCodec
  package let storage: any Storage
  package let environment: RegistryEnvironment
  /// Gives out what services hold of the cluster: addresses and ports.
  package let allocator: (any ServiceAllocator)?
  let strategy: ObjectStrategy
  let createdFields = CreatedFieldsCache()
  let workingKind: GroupVersionKind
  /// Whether its objects are webhook configurations, admission policies or their bindings.
  let configuresAdmission: Bool
  /// Whether validation compiles or runs patterns or expressions that a user has written.
  let isCostlyToValidate: Bool

  package init(
    _ served: ServedResource, storage: any Storage, environment: RegistryEnvironment,
    allocator: (any ServiceAllocator)? = nil
  ) {
    codec = ObjectCodec(served)
    strategy = ObjectStrategy(served)
    workingKind = served.workingKind
    configuresAdmission = served.name.group == "admissionregistration.k8s.io"
    isCostlyToValidate =
      served.custom?.schema.isCostly
      ?? (configuresAdmission || ["apiextensions.k8s.io", "resource.k8s.io"].contains(served.name.group))
    self.storage = storage
    self.environment = environment
    self.allocator = allocator
  }

  func context(_ call: WriteCall) -> StrategyContext {
    var context = StrategyContext(
      now: environment.now(), kind: codec.storedAs, subresource: call.scope.subresource)
    context.group = call.scope.served.kind.group
    context.resource = call.scope.resource.resource
    context.namespace = call.scope.namespace
    context.name = call.scope.name
    context.user = call.user.name
    context.credentials = (call.user.uid, call.user.groups, call.user.extra)
    return context
  }

  /// Events expire after an hour, as in upstream. No other kind expires.
  var ttl: Int64? { codec.storedAs.isEvent ? 3600 : nil }

  /// A client's version as the storage version.
  func stored(_ object: JSONValue, from kind: GroupVersionKind) throws(APIStatus) -> JSONValue {
    try codec.stored(object, from: kind)
  }

  /// The storage version as a client's.
  package func versioned(_ object: JSONValue, as kind: GroupVersionKind) throws(APIStatus) -> JSONValue {
    try codec.versioned(object, as: kind)
  }

  /// Returns the latest version of the object. Throws 404 if there is none.
  package func read(_ scope: ObjectScope) async throws(APIStatus) -> StoredObject {
    guard let stored = try await storage.get(scope.key) else { throw scope.notFound() }
    try await RequestWork.offload(ifLarge: stored.value.count)
    return stored
  }

  /// Throws 400 if the object names another namespace than the request's path.
  func checkNamespace(_ object: inout JSONValue, _ scope: ObjectScope) throws(APIStatus) {
    if scope.served.isNamespaced {
      try object.place(in: scope.namespace)
    } else if !object.namespace.isEmpty {
      // Charts and kustomizations write a namespace into everything.
      object.remove("metadata", "namespace")
    }
  }

  func invalid(_ errors: [FieldError], _ name: String) -> APIStatus {
    .invalid(
      kind: GroupKind(group: codec.storedAs.group, kind: codec.storedAs.kind), name: name, errors: errors)
  }
}

extension JSONValue {
  /// Puts a request's body into the namespace of its path. Throws 400 when it names another.
  package mutating func place(in asked: String) throws(APIStatus) {
    let said = namespace
    if said.isEmpty {
      set("metadata", "namespace", to: .string(asked))
    } else if said != asked {
      throw .badRequest(
        "the namespace of the provided object does not match the namespace sent on the request")
    }
  }
}

extension APIStatus {
  /// The reason alone does not say where a failure comes from: a webhook may deny a request with any reason.
  package func isSame(as other: APIStatus) -> Bool { reason == other.reason && message == other.message }
}
