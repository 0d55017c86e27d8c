internal import KubeObject

/// `v1.PodLogOptions`, as a query has them.
struct LogOptions {
  let container: String
  let follows: Bool
  let isPrevious: Bool
  let hasTimestamps: Bool
  let sinceSeconds: Int64?
  let sinceTime: Timestamp?
  let tailLines: Int64?
  let limitBytes: Int64?
  let skipsVerification: Bool
  private let hasStream: Bool

  init(_ query: RequestQuery) throws(APIStatus) {
    container = query["container"] ?? ""
    follows = query.flag("follow")
    isPrevious = query.flag("previous")
    hasTimestamps = query.flag("timestamps")
    skipsVerification = query.flag("insecureSkipTLSVerifyBackend")
    sinceSeconds = try query.integer("sinceSeconds")
    tailLines = try query.integer("tailLines")
    limitBytes = try query.integer("limitBytes")
    hasStream = !(query["stream"] ?? "").isEmpty
    guard let text = query["sinceTime"], !text.isEmpty, text != "null" else {
      sinceTime = nil
      return
    }
    guard let time = Timestamp(rfc3339: text) else {
      let shown = goQuoted(text)
      throw .badRequest(
        "parsing time \(shown) as \"2006-01-02T15:04:05Z07:00\": cannot parse \(shown) as \"2006\"")
    }
    sinceTime = time
  }

  var errors: [FieldError] {
    var errors: [FieldError] = []
    func require(_ value: Int64?, atLeast least: Int64, _ field: String, _ why: String) {
      guard let value, value < least else { return }
      errors.append(.invalid(FieldPath(field), .number(JSONNumber(Int(value))), why))
    }
    require(tailLines, atLeast: 0, "tailLines", "must be greater than or equal to 0")
    require(limitBytes, atLeast: 1, "limitBytes", "must be greater than 0")
    if sinceSeconds != nil, sinceTime != nil {
      // The path without a name is what upstream says here.
      errors.append(
        .forbidden(FieldPath("[]"), "at most one of `sinceTime` or `sinceSeconds` may be specified"))
    } else {
      require(sinceSeconds, atLeast: 1, "sinceSeconds", "must be greater than 0")
    }
    // Upstream has a gate for it that is closed.
    if hasStream { errors.append(.forbidden(FieldPath("stream"), "may not be specified")) }
    return errors
  }

  /// What the kubelet is asked.
  var kubeletQuery: [QueryItem] {
    var items: [QueryItem] = []
    if follows { items.append(("follow", "true")) }
    if isPrevious { items.append(("previous", "true")) }
    if hasTimestamps { items.append(("timestamps", "true")) }
    if let sinceSeconds { items.append(("sinceSeconds", String(sinceSeconds))) }
    if let sinceTime { items.append(("sinceTime", sinceTime.text)) }
    if let tailLines { items.append(("tailLines", String(tailLines))) }
    if let limitBytes { items.append(("limitBytes", String(limitBytes))) }
    return items
  }
}
