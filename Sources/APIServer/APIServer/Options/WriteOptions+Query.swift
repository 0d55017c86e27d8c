internal import HTTP
internal import KubeObject
internal import KubeSchema
internal import Registry

extension WriteOptions {
  enum Verb: String, Sendable {
    case create = "CreateOptions"
    case update = "UpdateOptions"
    case patch = "PatchOptions"
  }

  /// `isApply` for a server-side apply. Throws 422 for what isn't allowed.
  init(_ query: QueryItems, for verb: Verb, isApply: Bool = false) throws(APIStatus) {
    self.init()
    isPatch = verb == .patch
    if query.items.isEmpty, !isApply { return }
    var errors: [FieldError] = []
    let dryRun = query.all("dryRun").filter { !$0.isEmpty }
    isDryRun = !dryRun.isEmpty
    for (at, value) in dryRun.enumerated() where value != "All" {
      errors.append(.notSupported(FieldPath("dryRun").index(at), .string(value), ["All"]))
    }
    fieldManager = query["fieldManager"] ?? ""
    let managerPath = FieldPath("fieldManager")
    if isApply, fieldManager.isEmpty { errors.append(.required(managerPath, "is required for apply patch")) }
    if fieldManager.utf8.count > 128 { errors.append(.tooLong(managerPath, .string(fieldManager), 128)) }
    if fieldManager.unicodeScalars.contains(where: { $0.value < 0x20 || (0x7F...0x9F).contains($0.value) }) {
      errors.append(.invalid(managerPath, .string(fieldManager), "should only contain printable characters"))
    }
    if let text = query["fieldValidation"], !text.isEmpty {
      if let value = FieldValidation(rawValue: text) {
        fieldValidation = value
      } else {
        errors.append(
          .notSupported(FieldPath("fieldValidation"), .string(text), ["Ignore", "Strict", "Warn"]))
      }
    }
    if let force = try ListOptions.boolean(query, "force") {
      if isApply {
        isForced = force
      } else if verb == .patch {
        errors.append(.forbidden(FieldPath("force"), "may not be specified for non-apply patch"))
      }
    }
    guard errors.isEmpty else {
      throw .invalid(kind: GroupKind(group: "meta.k8s.io", kind: verb.rawValue), name: "", errors: errors)
    }
  }

  /// Whom fields belong to that this writes: what the client says, or the first word of its user agent, which
  /// names its program.
  func manager(userAgent: String?) -> String {
    if !fieldManager.isEmpty { return fieldManager }
    var agent = userAgent ?? ""
    let program = agent.withUTF8 {
      $0.prefix { $0 != UInt8(ascii: "/") }.filter { (0x20..<0x7F).contains($0) }
    }
    return program.isEmpty ? "unknown" : String(decoding: program.prefix(128), as: UTF8.self)
  }
}
