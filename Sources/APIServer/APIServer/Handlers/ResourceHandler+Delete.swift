internal import Catalog
internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry
internal import WatchCache

extension ResourceHandler {
  /// - mayIgnoreErrors: is asked when the client wants to delete even what can't be read.
  func delete(_ call: APICall, mayIgnoreErrors: PermissionCheck) async throws(APIStatus) -> WebResponse {
    let format = try call.format(offer(.one))
    let options = try await deleteOptions(call)
    if options.ignoresUnreadable { try await mayIgnoreErrors() }
    let deleted = try await registry.delete(scope(call.info), options, user: call.user)
    let warnings = warnings(options) + deleted.warnings
    if let object = deleted.object, !deleted.isGone || returnsDeleted {
      let writer = try writer(format, call.query)
      let code = !deleted.isGone && options.orphansDependents == false ? 202 : 200
      return Responses.body(
        code, contentType: format.contentType(stream: false),
        try writer.body(try await writer.converted(object)), warnings: warnings)
    }
    var details: JSONValue = ["name": .string(call.info.name)]
    if !served.name.group.isEmpty { details["group"] = .string(served.name.group) }
    details["kind"] = .string(served.name.resource)
    if let uid = deleted.object?.uid, !uid.isEmpty { details["uid"] = .string(uid) }
    let status: JSONValue = [
      "kind": "Status", "apiVersion": "v1", "metadata": [:], "status": "Success", "details": details,
    ]
    var plain = format
    plain.shape = .object
    return Responses.body(
      200, contentType: plain.contentType(stream: false), try ResponseEncoding.encode(status, plain),
      warnings: warnings)
  }

  /// Each object that the selectors choose, one after the other; those that are gone meanwhile don't matter.
  func deleteCollection(_ call: APICall) async throws(APIStatus) -> WebResponse {
    await RequestWork.offload(for: .size)
    let format = try call.format(offer(.many))
    let selection = try ListOptions(call.query)
    let options = try await deleteOptions(call)
    guard !options.ignoresUnreadable else {
      throw .badRequest(
        "ignoreStoreReadErrorWithClusterBreakingPotential is not allowed when deleting a collection")
    }
    let scope = scope(call.info)
    var request = try listRequest(scope, selection)
    request.limit = selection.limit
    // Nothing is deleted by a state that merely happens to be at hand.
    switch request.version {
    case .any, .notOlderThan: request.version = .consistent
    case .exact, .consistent: break
    }
    let page: ListPage
    do throws(CacheFailure) {
      page = try await cache.list(request)
    } catch {
      throw error.status
    }
    let writer = try writer(format, call.query)
    var list = ListWriter(writer, Self.listMetadata(page, scope))
    var body: [UInt8] = []
    var unconverted: [JSONValue] = []
    for item in try await selected(page.items, selection, writer) {
      let scope = ObjectScope(served, key: item.key)
      do throws(APIStatus) {
        let deleted = try await registry.delete(scope, options, user: call.user)
        guard let object = deleted.object else { continue }
        if writer.callsWebhook {
          unconverted.append(object)
        } else {
          body += try list.add(try await writer.converted(object))
        }
      } catch  where error.isSame(as: scope.notFound()) {
        continue
      }
    }
    // Only now, so that the objects go even if their conversion webhook is down.
    if !unconverted.isEmpty {
      for object in try await served.convert(unconverted, to: served.kind.version) {
        body += try list.add(object)
      }
    }
    body = try list.whole(body)
    return Responses.body(
      200, contentType: format.contentType(stream: false), body, warnings: warnings(options))
  }

  private func warnings(_ options: DeleteOptions) -> [String] {
    guard served.groupResource == GroupResource(group: "batch", resource: "jobs"), options.propagation == nil,
      options.orphansDependents == nil
    else { return [] }
    return [
      "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove "
        + "them or set propagationPolicy=Orphan to suppress this warning"
    ]
  }

  func deleteOptions(_ call: APICall) async throws(APIStatus) -> DeleteOptions {
    let kind = GroupVersionKind(group: "", version: "v1", kind: "DeleteOptions")
    let body = try await call.body(as: kind, WriteOptions())
    return try DeleteOptions(body: body?.object, of: call)
  }

  /// Kinds whose last state is the answer to their deletion.
  private var returnsDeleted: Bool {
    switch served.name.group {
    case "":
      [
        "pods", "podtemplates", "persistentvolumes", "persistentvolumeclaims", "resourcequotas",
        "serviceaccounts", "services",
      ]
      .contains(served.name.resource)
    case "storage.k8s.io", "resource.k8s.io": true
    default: false
    }
  }
}
