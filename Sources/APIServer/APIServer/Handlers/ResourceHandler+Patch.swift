internal import HTTP
internal import KubeObject
internal import KubeSchema
internal import Registry

extension ResourceHandler {
  func patch(
    _ call: APICall, subresource: String = "", mayCreate: PermissionCheck? = nil
  ) async throws(APIStatus) -> WebResponse {
    let format = try call.format(offer(.one))
    let patch = try PatchBody(try await call.body(), contentType: call.contentType, isBuiltIn: isBuiltIn)
    let options = try WriteOptions(call.query, for: .patch, isApply: patch.format == .apply)
    let written = try await registry.patch(
      patch, writeCall(call, options, subresource, mayCreate: mayCreate))
    return try await respond(written, written.isNew ? 201 : 200, format, call, [])
  }
}

extension PatchBody {
  /// Reads a patch by its media type. Throws 415 for another than the resource takes, and 400 for what can't
  /// be read.
  init(_ bytes: [UInt8], contentType: String?, isBuiltIn: Bool) throws(APIStatus) {
    let header = contentType ?? ""
    let format =
      Format(rawValue: header)
      ?? MediaRange.list(header).first.flatMap { Format(rawValue: "\($0.type)/\($0.subtype)") }
    guard let format, format != .strategic || isBuiltIn else {
      let accepted = [Format.json, .merge, .strategic, .apply].filter { $0 != .strategic || isBuiltIn }
      throw .unsupportedMediaType(
        "the body of the request was in an unknown format - accepted media types include: "
          + accepted.map(\.rawValue).joined(separator: ", "))
    }
    do {
      if format == .apply {
        let document = try YAML.document(bytes)
        self.init(format: format, value: document.value, findings: ParseFindings(document))
      } else {
        let root = try JSONTape(bytes, limits: .request).root
        let tree = root.tree()
        let findings =
          format == .json ? ParseFindings(jsonPatch: root) : ParseFindings(duplicates: tree.duplicates)
        self.init(format: format, value: tree.value, findings: findings)
      }
    } catch {
      throw .badRequest(
        format == .apply ? "error decoding YAML: \(error)" : "error decoding patch: \(error)")
    }
  }
}
