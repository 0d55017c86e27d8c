internal import KubeDiscovery
internal import KubeObject
internal import KubeSchema
internal import HTTP

extension ResourceEndpoint {
  func create(_ call: APICall) async throws(APIStatus) -> WebResponse {
    let form = try call.form(offer(.one))
    let options = try WriteOptions(call.query, for: .create)
    let body = try ReadBody.object(
      try await call.body(), contentType: call.contentType, served: served, options)
    let written = try await registry.create(body.object, writeCall(call, options))
    return try answer(written, 201, form, call, body.warnings)
  }

  func replace(
    _ call: APICall, subresource: String = "", mayCreate: PermissionCheck? = nil
  ) async throws(APIStatus) -> WebResponse {
    let form = try call.form(offer(.one))
    let options = try WriteOptions(call.query, for: .update)
    let body = try ReadBody.object(
      try await call.body(), contentType: call.contentType, served: served, options)
    let written = try await registry.replace(
      body.object, writeCall(call, options, subresource, mayCreate: mayCreate))
    return try answer(written, written.isNew ? 201 : 200, form, call, body.warnings)
  }

  func patch(
    _ call: APICall, subresource: String = "", mayCreate: PermissionCheck? = nil
  ) async throws(APIStatus) -> WebResponse {
    let form = try call.form(offer(.one))
    let patch = try PatchBody(try await call.body(), contentType: call.contentType, isBuiltIn: isBuiltIn)
    let options = try WriteOptions(call.query, for: .patch, isApply: patch.form == .apply)
    let written = try await registry.patch(
      patch, writeCall(call, options, subresource, mayCreate: mayCreate))
    return try answer(written, written.isNew ? 201 : 200, form, call, [])
  }

  func writeCall(
    _ call: APICall, _ options: WriteOptions, _ subresource: String = "", mayCreate: PermissionCheck? = nil
  ) -> WriteCall {
    WriteCall(
      scope(call.info, subresource: subresource), options: options, user: call.user,
      manager: options.manager(userAgent: call.userAgent), mayCreate: mayCreate)
  }

  func answer(
    _ written: WrittenObject, _ code: Int, _ form: AnswerForm, _ call: APICall, _ warnings: [String]
  ) throws(APIStatus) -> WebResponse {
    let writer = try writer(form, call.query)
    let body =
      switch written.content {
      case .stored(let kept): try writer.body(kept, key: "")
      case .notStored(let object): try writer.body(try registry.versioned(object, as: served.kind))
      }
    return Answer.body(
      code, contentType: form.contentType(stream: false), body, warnings: warnings + written.warnings)
  }
}

extension PatchBody {
  /// Reads a patch by its media type. Throws 415 for another than the resource takes, and 400 for what can't
  /// be read.
  init(_ bytes: [UInt8], contentType: String?, isBuiltIn: Bool) throws(APIStatus) {
    let type = MediaRange.list(contentType ?? "").first.map { "\($0.type)/\($0.subtype)" } ?? ""
    guard let form = Form(rawValue: type), form != .strategic || isBuiltIn else {
      let accepted = [Form.json, .merge, .strategic, .apply].filter { $0 != .strategic || isBuiltIn }
      throw .unsupportedMediaType(
        "the body of the request was in an unknown format - accepted media types include: "
          + accepted.map(\.rawValue).joined(separator: ", "))
    }
    do {
      if form == .apply {
        self.init(form: form, value: try YAML.parse(bytes))
      } else {
        let tree = try JSONTape(bytes, limits: .request).root.tree()
        self.init(form: form, value: tree.value, duplicates: tree.duplicates)
      }
    } catch {
      throw .badRequest(
        form == .apply ? "error decoding YAML: \(error)" : "error decoding patch: \(error)")
    }
  }
}
