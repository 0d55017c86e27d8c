internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import LeaseFencing
internal import Registry

/// Reads the header in which an elected component names its Lease and term.
struct FenceFilter: Sendable {
  private static let leases = GroupResource(group: "coordination.k8s.io", resource: "leases")

  private let handlers: HandlerTable
  private let known = FenceRevisions()

  init(_ handlers: HandlerTable) { self.handlers = handlers }

  /// Returns nil for a read, and for a request without the header. Throws 400.
  func fence(of request: WebRequest, _ info: RequestInfo) throws(APIStatus) -> WriteFence? {
    guard info.isResource, !info.isReadOnly, let text = request.headers[LeaseFence.header] else { return nil }
    let fence = try LeaseFence(header: text)
    guard let handler = handlers.current.handler(Self.leases) else {
      throw APIStatus.badRequest("the header Tern-Fence names a Lease, and this server serves none")
    }
    let scope = ObjectScope(handler.served, namespace: fence.lease.namespace, name: fence.lease.name)
    return WriteFence(fence, key: scope.key, leases: handler.registry, known: known)
  }

  /// Returns what the user must be allowed besides the write, because its outcome says something of the Lease.
  ///
  /// Controllers write as service accounts of kube-system, whose upstream roles do not include their manager's
  /// Lease. These need no permission, but only learn whether a term lasts whose Lease's UID they already have.
  static func permission(for write: WriteFence, of user: UserInfo) -> RequestAttributes? {
    if ServiceAccountName(userName: user.name)?.namespace == "kube-system" { return nil }
    let lease = write.fence.lease
    return RequestAttributes(
      user: user, verb: "get", group: leases.group, version: "v1", resource: leases.resource,
      namespace: lease.namespace, name: lease.name)
  }
}
