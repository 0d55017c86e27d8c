internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry

extension ResourceHandler {
  nonisolated(nonsending) func update(
    _ call: APICall, subresource: String = "", mayCreate: PermissionCheck? = nil
  ) async throws(APIStatus) -> WebResponse {
    let format = try call.format(offer(.one))
    let options = try WriteOptions(call.query, for: .update)
    let body = try RequestDecoding.object(
      try await call.body(), contentType: call.contentType, served: served, options)
    let warnings = RequestNotes.take(body.warnings)
    let written = try await registry.update(
      body.object, writeCall(call, options, subresource, mayCreate: mayCreate))
    return try await respond(written, written.isNew ? 201 : 200, format, call, warnings)
  }
}
