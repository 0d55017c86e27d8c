internal import HTTP
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Registry

extension ResourceHandler {
  nonisolated(nonsending) func create(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let format = try call.format(offer(.one))
    let options = try WriteOptions(call.query, for: .create)
    let body = try RequestDecoding.object(
      try await call.body(), contentType: call.contentType, served: served, options)
    let warnings = RequestNotes.take(body.warnings)
    let written = try await registry.create(body.object, writeCall(call, options))
    return try await respond(written, 201, format, call, warnings)
  }
}
