internal import HTTP
internal import KubeObject
internal import KubeSchema

/// How a list or a watch is asked for, checked.
struct ListOptions: Sendable {
  enum Match: String, Sendable {
    case exact = "Exact"
    case notOlderThan = "NotOlderThan"
  }

  var labels = LabelSelector.everything
  var fields = FieldSelector.everything
  /// 0 is no limit.
  var limit = 0
  var token = ""
  /// As it was sent; empty for the newest.
  var resourceVersion = ""
  var match: Match?
  var isWatch = false
  var sendsBookmarks = false
  var sendsInitialEvents: Bool?
  /// Seconds, of a watch; nil when the client leaves it to the server.
  var timeout: Int?

  /// Throws 400 for what can't be read and 422 for what contradicts itself.
  init(_ query: QueryItems, isWatch asked: Bool = false) throws(APIStatus) {
    labels = try Self.labels(query["labelSelector"])
    fields = try Self.fields(query["fieldSelector"])
    limit = max(0, try Self.integer(query, "limit") ?? 0)
    token = query["continue"] ?? ""
    resourceVersion = query["resourceVersion"] ?? ""
    let watch = try Self.boolean(query, "watch") ?? false
    isWatch = asked || watch
    sendsBookmarks = try Self.boolean(query, "allowWatchBookmarks") ?? false
    sendsInitialEvents = try Self.boolean(query, "sendInitialEvents")
    timeout = try Self.integer(query, "timeoutSeconds")
    let asked = query["resourceVersionMatch"] ?? ""
    match = Match(rawValue: asked)
    let errors = isWatch ? watchErrors(match: asked) : listErrors(match: asked)
    guard errors.isEmpty else {
      throw .invalid(kind: GroupKind(group: "meta.k8s.io", kind: "ListOptions"), name: "", errors: errors)
    }
  }

  init() {}

  private func listErrors(match asked: String) -> [FieldError] {
    var errors: [FieldError] = []
    let path = FieldPath("resourceVersionMatch")
    if !asked.isEmpty {
      if resourceVersion.isEmpty {
        errors.append(
          .forbidden(path, "resourceVersionMatch is forbidden unless resourceVersion is provided"))
      }
      if !token.isEmpty {
        errors.append(.forbidden(path, "resourceVersionMatch is forbidden when continue is provided"))
      }
      if match == nil {
        errors.append(.notSupported(path, .string(asked), ["Exact", "NotOlderThan", ""]))
      }
      if match == .exact, resourceVersion == "0" {
        errors.append(
          .forbidden(path, "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\""))
      }
    }
    if sendsInitialEvents != nil {
      errors.append(.forbidden(FieldPath("sendInitialEvents"), "sendInitialEvents is forbidden for list"))
    }
    return errors
  }

  private func watchErrors(match asked: String) -> [FieldError] {
    var errors: [FieldError] = []
    let path = FieldPath("resourceVersionMatch")
    if sendsInitialEvents != nil, match != .notOlderThan {
      errors.append(
        .forbidden(path, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan"))
    }
    if !asked.isEmpty {
      if sendsInitialEvents == nil {
        errors.append(
          .forbidden(path, "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided")
        )
      }
      if match != .notOlderThan {
        errors.append(.notSupported(path, .string(asked), ["NotOlderThan"]))
      }
      if !token.isEmpty {
        errors.append(.forbidden(path, "resourceVersionMatch is forbidden when continue is provided"))
      }
    }
    return errors
  }

  private static func labels(_ text: String?) throws(APIStatus) -> LabelSelector {
    guard let text, !text.isEmpty else { return .everything }
    do {
      return try LabelSelector.parse(text)
    } catch {
      throw .badRequest(error.message)
    }
  }

  private static func fields(_ text: String?) throws(APIStatus) -> FieldSelector {
    guard let text, !text.isEmpty else { return .everything }
    do {
      return try FieldSelector.parse(text)
    } catch {
      throw .badRequest(error.message)
    }
  }

  static func integer(_ query: QueryItems, _ name: String) throws(APIStatus) -> Int? {
    guard let text = query[name], !text.isEmpty else { return nil }
    guard let value = Int(text) else {
      throw .badRequest("strconv.ParseInt: parsing \"\(text)\": invalid syntax")
    }
    return value
  }

  /// As upstream converts them: present without a value is true, and so is all but "false" and "0".
  static func boolean(_ query: QueryItems, _ name: String) throws(APIStatus) -> Bool? {
    guard let text = query[name] else { return nil }
    return !["false", "0"].contains(text.lowercased())
  }
}
